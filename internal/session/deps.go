package session

import (
	"errors"

	"github.com/causeway-sync/causeway/vclock"
)

// In a session that has a checkpoint, a message lists only what its author saw beyond an earlier op of its own: see
// [Op.Base]. That op precedes it in its feed, so it is applied first, and no fork separates the two. The short list has
// all that [Apply] looks up, so the message merges as it would with the whole one, also at nodes that do not know Base.

// maxShortDeps is how many origins may have written since a base. The message after that lists all, and is the next base.
const maxShortDeps = WideVersion / 2

// shortened gives the op with short Deps, or as it is if it cannot have them.
func shortened(r Reader, op Op) (Op, error) {
	short, err := withBase(r, op)
	if errors.Is(err, ErrCorrupt) { // the write does not need that record; whoever reads it has it repaired
		return op, nil
	}
	return short, err
}

func withBase(r Reader, op Op) (Op, error) {
	put, isPut := op.Body.(Put)
	last := vclock.Dot{Origin: op.Dot.Origin, Seq: op.Deps.At(op.Dot.Origin)}
	if !isPut || last.Seq == 0 || op.Deps.Len() < 3 { // else nothing is saved
		return op, nil
	}
	if has, err := hasCheckpoint(r, op.Space, op.Session); !has || err != nil {
		return op, err
	}
	base, _, err := coveredOp(r, op.Space, op.Session, last)
	if err == nil && base.Base != 0 {
		base, _, err = coveredOp(r, op.Space, op.Session, vclock.Dot{Origin: last.Origin, Seq: base.Base})
	}
	if err != nil || base.Session != op.Session || base.Base != 0 || base.Checkpoint != op.Checkpoint {
		return op, err
	}
	m, err := metaAt(r, op.Space, op.Session)
	if err != nil || m.holes { // the full list tells other nodes which causes the author did without
		return op, err
	}
	seen := op.Deps
	if op.Checkpoint != (CheckpointID{}) { // the author has seen more than Deps lists
		seen = m.vector
	}
	if !seen.Includes(base.Deps) {
		return op, nil
	}
	deps := op.Deps.Beyond(base.Deps)
	if deps.Len() > maxShortDeps {
		return op, nil
	}
	for _, id := range []string{put.Parent, put.CallOf} {
		if id == "" {
			continue
		}
		at, _, err := locate(r, op.Space, op.Session, m, id)
		if err != nil {
			return op, err
		}
		for _, dot := range at.puts {
			deps = deps.With(vclock.Dot{Origin: dot.Origin, Seq: op.Deps.At(dot.Origin)})
		}
	}
	if deps.Len() < op.Deps.Len() {
		op.Deps, op.Base = deps, base.Dot.Seq
	}
	return op, nil
}

// Widen gives an op with a Base the Deps of that base too. Those of a base that was forgotten are left out. The op is
// not what its author encoded then.
func Widen(r Reader, op *Op) error {
	if op.Base == 0 {
		return nil
	}
	base, _, err := coveredOp(r, op.Space, op.Session, vclock.Dot{Origin: op.Dot.Origin, Seq: op.Base})
	if err != nil {
		return err
	}
	if base.Session == op.Session {
		op.Deps = op.Deps.Merge(base.Deps)
	}
	op.Base = 0
	return nil
}

// wideAt is outlineAt with all that the author had seen as Deps.
func wideAt(r Reader, space string, dot vclock.Dot) (Op, error) {
	op, _, err := outlineAt(r, space, dot)
	if err == nil {
		err = Widen(r, &op)
	}
	if err == nil {
		op.Deps, err = seenBy(r, &op)
	}
	return op, err
}

// seenBy gives all that the author of an op without a Base had seen. While the op's checkpoint is not here, it gives only
// what the op lists. So the result may be shown, but must not decide how ops merge.
func seenBy(r Reader, op *Op) (vclock.Vector, error) {
	seen, err := Version{Checkpoint: op.Checkpoint, Beyond: op.Deps}.Vector(r, op.Space)
	if errors.Is(err, ErrNoCheckpoint) {
		return op.Deps, nil
	}
	return seen, err
}

// versionOf gives the token of the session's version that an op without a Base made at its author.
func versionOf(op *Op) string {
	return Version{Checkpoint: op.Checkpoint, Beyond: op.Deps.With(op.Dot)}.String()
}

// Causes returns the ops of its session that the author of a stored op had seen.
func Causes(r Reader, space string, dot vclock.Dot) (vclock.Vector, error) {
	op, err := wideAt(r, space, dot)
	return op.Deps, err
}
