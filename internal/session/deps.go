package session

import (
	"errors"

	"github.com/causeway-sync/causeway/vclock"
)

// Widen adds the Deps of an op's Base to the op, unless the base was forgotten. The op then differs from what its author encoded.
func Widen(r Reader, op *Op) error {
	if op.Base == 0 {
		return nil
	}
	base, _, err := CoveredOp(r, op.Space, op.Session, vclock.Dot{Origin: op.Dot.Origin, Seq: op.Base})
	if err != nil {
		return err
	}
	if base.Session == op.Session {
		op.Deps = op.Deps.Merge(base.Deps)
	}
	op.Base = 0
	return nil
}

// WideAt is [OutlineAt] with Deps expanded to all that the author had seen.
func WideAt(r Reader, space string, dot vclock.Dot) (Op, error) {
	op, _, err := OutlineAt(r, space, dot)
	if err == nil {
		err = Widen(r, &op)
	}
	if err == nil {
		op.Deps, err = SeenBy(r, &op)
	}
	return op, err
}

// SeenBy returns all that the author of an op without a Base had seen. While the op's checkpoint is not here, it gives only
// what the op lists. So the result may be shown, but must not decide how ops merge.
func SeenBy(r Reader, op *Op) (vclock.Vector, error) {
	seen, err := Version{Checkpoint: op.Checkpoint, Beyond: op.Deps}.Vector(r, op.Space)
	if errors.Is(err, ErrNoCheckpoint) {
		return op.Deps, nil
	}
	return seen, err
}

// VersionOf returns the token of the version that the author had after writing op. The op must have no Base.
func VersionOf(op *Op) string {
	return Version{Checkpoint: op.Checkpoint, Beyond: op.Deps.With(op.Dot)}.String()
}

// Causes returns the ops of its session that the author of a stored op had seen.
func Causes(r Reader, space string, dot vclock.Dot) (vclock.Vector, error) {
	op, err := WideAt(r, space, dot)
	return op.Deps, err
}

// Restrict returns the entries of v for the origins of the dots.
func Restrict(v vclock.Vector, dots []vclock.Dot) vclock.Vector {
	kept := make([]vclock.Dot, len(dots))
	for i, d := range dots {
		kept[i] = vclock.Dot{Origin: d.Origin, Seq: v.At(d.Origin)}
	}
	return vclock.Of(kept...)
}

// DotsOf returns the last dot of each origin in v.
func DotsOf(v vclock.Vector) []vclock.Dot {
	dots := make([]vclock.Dot, 0, v.Len())
	for o, seq := range v.All() {
		dots = append(dots, vclock.Dot{Origin: o, Seq: seq})
	}
	return dots
}
