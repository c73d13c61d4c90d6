package texts

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"math"
	"slices"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// The positions of an edit are right only in the text that its author had. Deps names that text by the numbers of ops, but an
// op can be lost, and a memory snapshot can give its number to another op. So each edit also states the tally of that text.

// tally describes a set of events. Tallies of disjoint sets add up.
type tally struct {
	events vclock.Seq
	sum    uint16 // of the checksums of their ops, which tell sets of one size apart
}

func (t tally) plus(u tally) tally  { return tally{t.events + u.events, t.sum + u.sum} }
func (t tally) minus(u tally) tally { return tally{t.events - u.events, t.sum - u.sum} }

// basis returns the tally as [session.TextEdit] states it. The result is never 0.
func (t tally) basis() uint64 { return uint64(t.events+1)<<16 | uint64(t.sum) }

// tallyOfOp returns the tally of the events that an op has made. The checksum covers only the stamp, which stays the same
// when the op is emptied or renumbered, and says nothing about the content.
func tallyOfOp(op *session.Op, events vclock.Seq) tally {
	if events == 0 {
		return tally{}
	}
	hash := sha256.Sum256(session.PackStamp(nil, op.Stamp))
	return tally{events, binary.BigEndian.Uint16(hash[:])}
}

// tallyThrough returns the tally of an agent's first events, which must end with an op. A withdrawal has no checksum.
func (o *openedText) tallyThrough(agent vclock.Origin, events vclock.Seq) tally {
	list := o.counts[agent]
	i, found := slices.BinarySearchFunc(list, events, func(c textCount, n vclock.Seq) int { return cmp.Compare(c.events, n) })
	if !found {
		return tally{events: events}
	}
	return list[i].tally
}

// hasBasis reports whether the events in seen, with all that precedes them, are those on which x was made. parents is their version.
func (o *openedText) hasBasis(x *session.TextEdit, seen vclock.Vector, parents text.Version) (bool, error) {
	if x.Basis == 0 {
		return true, nil
	}
	var listed tally
	for agent, events := range seen.All() {
		listed = listed.plus(o.tallyThrough(agent, events))
	}
	if listed.basis() == x.Basis { // most ops list all origins, and need no walk through the history
		return true, nil
	}
	beyond, err := o.Doc.Beyond(parents)
	if err != nil {
		return false, err
	}
	have := o.whole
	for _, s := range beyond {
		have = have.minus(o.tallyThrough(s.Agent, s.To-1)).plus(o.tallyThrough(s.Agent, s.From-1))
	}
	return have.basis() == x.Basis, nil
}

// editsToEmpty returns the edits that empty the text of a version.
func (o *openedText) editsToEmpty(version text.Version) ([]text.Edit, error) {
	limit := o.Doc.ReplayLimit
	o.Doc.ReplayLimit = math.MaxInt // a later call could not continue this replay
	whole, err := o.Doc.TextAt(version)
	o.Doc.ReplayLimit = limit
	return effective([]text.Edit{{Del: utf8.RuneCountInString(whole)}}), err
}

// listConflicts returns the edits that were not applied, by rank. It leaves out those that a clearing has taken, and the
// retries of a request that is applied or listed.
func (o *openedText) listConflicts(src *session.Source) ([]session.TextConflict, error) {
	var ops []session.Op
	for _, dot := range o.conflicts {
		if o.isSuperseded(dot) {
			continue
		}
		op, _, err := session.OpAt(src.Reader, o.key.Space, dot)
		if err != nil {
			return nil, err
		}
		fate, err := src.FateOf(&op)
		if err != nil {
			return nil, err
		}
		if fate == session.Intact {
			ops = append(ops, op)
		}
	}
	slices.SortFunc(ops, func(a, b session.Op) int { return session.RankOf(&a).Compare(session.RankOf(&b)) })
	var list []session.TextConflict
	for _, op := range ops {
		if x, edits := op.Body.(session.TextEdit); edits {
			list = append(list, session.TextConflict{Dot: op.Dot.String(), Edits: x.Edits, At: op.Made().Time(), Actor: op.Actor})
		}
	}
	return list, nil
}

// isSuperseded reports whether another try of the request of a conflicting op is applied, or has a lower rank.
func (o *openedText) isSuperseded(dot vclock.Dot) bool {
	applied := func(try vclock.Dot) bool {
		_, taken := o.count(try)
		return taken
	}
	return slices.ContainsFunc(o.groups, func(g repeatGroup) bool {
		return slices.Contains(g, dot) && (g[0] != dot || slices.ContainsFunc(g, applied))
	})
}
