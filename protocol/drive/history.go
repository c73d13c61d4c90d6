package drive

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// staysWhole reports whether a session keeps its contents at every edge: applications need the versions of a
// rollout without the core, however old they are.
func staysWhole(id string) bool { return strings.HasPrefix(id, rollout.Prefix) }

// Outlined gives frames for an edge that leaves history at the core: the messages of sessions that were last
// written to before a time are outlines. It does not change the frames that it is given. What this core node wrote
// itself stays whole until enough stores hold it: the edge may become the only one to have it.
func Outlined(r session.Reader, node string, got Missed, before uint64) (Missed, error) {
	idle := map[string]bool{}
	got.Frames = slices.Clone(got.Frames)
	for i, whole := range got.Frames {
		if whole.Origin.Node() == node {
			released, err := replica.ReleasedOf(r, whole.Feed)
			if _, err := apart(err); err != nil {
				return got, err
			}
			if released < whole.To() {
				continue
			}
		}
		f := *whole
		f.Entries, got.Frames[i] = slices.Clone(f.Entries), &f
		for j := range f.Entries {
			e := &f.Entries[j]
			op, err := session.DecodeOp(e.Bytes)
			if err != nil || e.Hollow || staysWhole(op.Session) {
				continue // the edge judges what cannot be decoded
			}
			if _, known := idle[op.Session]; !known {
				idle[op.Session], err = session.IdleSince(r, f.Space, op.Session, before)
			}
			var outline []byte
			if idle[op.Session] {
				outline, err = session.Outline(r, op)
			}
			damage, err := apart(err)
			if got.Damage = cmp.Or(got.Damage, damage); err != nil {
				return got, fmt.Errorf("outline of op %v of %s: %w", op.Dot, f.Space, err)
			}
			if outline != nil {
				e.Bytes, e.Outline = outline, true
			}
		}
	}
	got.Read.Bytes = opBytes(got.Frames)
	return got, nil
}

// Idling is a session whose contents an edge may leave out.
type Idling struct {
	Space, Session string
	Version        vclock.Vector // the core has all of it
}

// IdleSessions goes through the sessions of a store. The zero value begins.
type IdleSessions struct{ space, session string } // the last one that was looked at

// Next looks at [SweepBatch] sessions, and lists those for [session.LeaveOut]. holds tells what the core has, as
// for [Purgeable]. After the last session it begins again, and says so. A damaged session is passed over.
func (s *IdleSessions) Next(r session.Reader, before uint64, holds func(space string, d vclock.Dot) bool) (
	list []Idling, end bool, damage, err error,
) {
	spaces, err := replica.Spaces(r)
	left := SweepBatch
	for i := 0; i < len(spaces) && err == nil; i++ {
		space := spaces[i]
		if space < s.space {
			continue
		}
		if space > s.space {
			*s = IdleSessions{space: space}
		}
		var names []string
		names, err = session.SessionNames(r, space, s.session, left)
		for _, s.session = range names {
			version, err := session.Outlinable(r, space, s.session, before)
			bad, err := apart(err)
			if err != nil {
				return nil, false, nil, err
			}
			if damage = cmp.Or(damage, bad); !version.IsEmpty() && !staysWhole(s.session) && holdsAll(space, version, holds) {
				list = append(list, Idling{space, s.session, version})
			}
		}
		if left -= len(names); left == 0 {
			return list, false, damage, err
		}
	}
	*s = IdleSessions{}
	return list, true, damage, err
}

// ContentsQuestion gives what to ask a core node for when the op at key is only an outline: with it, the outlines
// near it in its session. It has no ops if that one is whole by now.
func ContentsQuestion(r session.Reader, key []byte) (ask protocol.ContentsAsk, err error) {
	what, err := RepairOf(key)
	if err != nil || what.Op == nil {
		return ask, errors.Join(err, ErrNoRepair)
	}
	ask.Space = what.Op.Space
	ask.Ops, err = session.OutlinesNear(r, ask.Space, vclock.Dot{Origin: what.Op.Origin, Seq: what.Op.Seq}, (protocol.MaxContents-1)/2)
	return ask, err
}

// contentsBytes is how much one answer has. A further op may go beyond it.
const contentsBytes = 128 << 10

// ContentsOf answers a ContentsAsk.
func ContentsOf(r session.Reader, ask protocol.ContentsAsk) (told protocol.Contents, err error) {
	size := 0
	for _, dot := range ask.Ops {
		rec, held, err := session.RecordAt(r, ask.Space, dot)
		if err == nil {
			rec, err = session.Whole(r, ask.Space, rec)
		}
		if err != nil {
			return told, fmt.Errorf("contents of %s: %w", ask.Space, err)
		}
		if !held || rec.Hollow && !standsIn(rec.Bytes) || rec.Outline != nil {
			continue
		}
		told.Ops = append(told.Ops, protocol.Entry{Bytes: rec.Bytes, Hash: rec.Hash, Hollow: rec.Hollow})
		if size += len(rec.Bytes); size >= contentsBytes {
			break
		}
	}
	return told, nil
}

// FillIn takes the encoded answer to a ContentsAsk about a space; now is the time in milliseconds since 1970.
func FillIn(tx session.Tx, space string, answer []byte, now uint64) error {
	m, err := protocol.DecodeMessage(answer)
	told, ok := m.(protocol.Contents)
	if err != nil || !ok {
		return errors.Join(err, protocol.ErrUnexpected)
	}
	for _, e := range told.Ops {
		if e.Hollow {
			err = replica.LoseContent(tx, space, e)
		} else {
			err = session.FillIn(tx, space, e.Bytes, now)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
