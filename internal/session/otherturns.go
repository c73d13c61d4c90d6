package session

import (
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/vclock"
)

// A node that has seen only one asker in a session erases that session whole, with its context, labels and texts. But
// somebody else may have asked there at a site that was cut off. Nobody has asked to erase that person. So before a node
// purges such a session, it copies her turns and her names to the next session of the name.
//
// merge/erasure.go leaves an [OtherTurns] note, this file selects the turns, and author/otherturns.go copies them.

// askerTagBytes is the length of an [AskerTag].
const askerTagBytes = 12

// OtherTurns is the note that an erased session may have turns to keep. The session is not purged while it has the note.
type OtherTurns struct {
	Seen   vclock.Vector // by the node that erased the session
	Askers string        // see [Erase.Askers]
}

// OtherTurnsKey is the key of a session's [OtherTurns].
func OtherTurnsKey(space, session string) []byte { return NamedKey(space, session, recOtherTurns, "") }

// AppendBinary appends the stored form of the note to b.
func (n *OtherTurns) AppendBinary(b []byte) []byte {
	return PackText(n.Seen.AppendBinary(b), n.Askers)
}

// OtherTurnsAt reads the note of a session. An absent one gives nil.
func OtherTurnsAt(r Reader, space, session string) (*OtherTurns, error) {
	key := OtherTurnsKey(space, session)
	b, err := r.Get(key)
	if b == nil || err != nil {
		return nil, err
	}
	p := Unpacker{Rest: b}
	note := &OtherTurns{Seen: p.Vector(), Askers: p.Text()}
	return note, p.End(key)
}

// AskersErasedBy returns [Erase.Askers] for the erasure of a whole session by a label. The result is empty if the label is no
// asker's name, or if the application has named that person the owner.
func (m *Head) AskersErasedBy(r Reader, space, session string, label Digest) (string, error) {
	values := m.labelValues()
	writeOf := func(dot vclock.Dot) (Op, error) {
		write, _, err := OutlineAt(r, space, dot)
		return write, err
	}
	if m.Forgotten {
		late, err := LateOps(r, space, session)
		if err != nil {
			return "", err
		}
		values = namesLeftBy(late)
		writeOf = func(dot vclock.Dot) (Op, error) { return *opWithDot(late, dot), nil }
	}
	tags := askersNamed(values, label)
	for _, v := range values {
		if v.Key != UserLabel || !slices.Contains(tags, tagOf(v, values)) {
			continue
		}
		write, err := writeOf(v.Dot)
		if err != nil || !strings.HasPrefix(write.Key, InferredKey) {
			return "", err
		}
	}
	// An application may write keys of any form under [AskerPrefix]. No turn has such a tag.
	tags = slices.DeleteFunc(tags, func(tag string) bool { return len(tag) != askerTagBytes })
	return strings.Join(tags[:min(len(tags), MaxLabels)], " "), nil
}

func opWithDot(ops []*Op, dot vclock.Dot) *Op {
	return ops[slices.IndexFunc(ops, func(op *Op) bool { return op.Dot == dot })]
}

// namesLeftBy returns the names of people that some ops write, and that none of these ops replaces.
func namesLeftBy(ops []*Op) (values []LabelValue) {
	replaced := map[string]vclock.Vector{} // by key
	for _, op := range ops {
		change, _ := op.Body.(Relabel)
		for _, key := range RelabelledKeys(change) {
			replaced[key] = replaced[key].Merge(op.Deps)
		}
	}
	for _, op := range ops {
		labels, _, _ := LabelsOf(op.Body)
		for _, key := range SortedKeys(labels) {
			if MainKey(key) == UserLabel && !replaced[key].Covers(op.Dot) {
				values = append(values, LabelValue{Label{key, labels[key]}, op.Dot, op.Stamp})
			}
		}
	}
	return values
}

// KeptTurns is what outlasts the erasure of a session that had only one known asker.
type KeptTurns struct {
	Ops   []*Op                // all that this node has of the session, with their whole dependencies
	Turns []*Op                // the puts among Ops that are kept
	Names map[string][]Relabel // by the tag of an asker: the changes that write her names again
}

// Read selects the turns to keep. Those are the messages of each asker whom the labels name, and whom neither the
// session's erasure nor another request covers. Read leaves out a message if the erasing node had seen it and a name of its
// asker, because somebody had then removed that name. It reads the session's whole log.
func (n *OtherTurns) Read(src *Source) (kept KeptTurns, err error) {
	if kept.Ops, err = LateOps(src.Reader, src.Space, src.Session); err != nil {
		return kept, err
	}
	for slot := src.Head.Purged + 1; slot <= src.Head.Slots; slot++ {
		op, err := src.OpInSlot(slot)
		if err == nil {
			err = Widen(src.Reader, &op)
		}
		if err != nil {
			return kept, fmt.Errorf("read turns of erased session %s: %w", src.Session, err)
		}
		kept.Ops = append(kept.Ops, &op)
	}
	if kept.Names, err = n.namesOfOthers(src, kept.Ops); err != nil {
		return kept, err
	}
	known := map[string]bool{} // by tag
	for _, op := range kept.Ops {
		if n.Seen.Covers(op.Dot) {
			written := namesLeftBy([]*Op{op})
			for _, v := range written {
				known[tagOf(v, written)] = true
			}
		}
	}
	for _, op := range kept.Ops {
		put, _ := op.Body.(Put)
		tag := AskerOf(put.Metadata)
		if kept.Names[tag] == nil || known[tag] && n.Seen.Covers(op.Dot) {
			continue
		}
		rec, _, err := RecordAt(src.Reader, src.Space, op.Dot)
		if err != nil {
			return kept, err
		}
		if rec.Outline == nil { // otherwise only the core has the content, and keeps the turn
			kept.Turns = append(kept.Turns, op)
		}
	}
	return kept, nil
}

// namesOfOthers returns [KeptTurns.Names].
func (n *OtherTurns) namesOfOthers(src *Source, ops []*Op) (map[string][]Relabel, error) {
	names, erased := map[string][]Relabel{}, strings.Fields(n.Askers)
	values := namesLeftBy(ops)
	for _, v := range values {
		tag, write := tagOf(v, values), opWithDot(ops, v.Dot)
		requests, err := ErasureRequestsFor(src.Reader, src.Space, LabelHash(UserLabel+"="+v.Value))
		if err != nil {
			return nil, err
		}
		for i := range requests {
			covered, err := requests[i].coversAll(src.Reader, []Op{*write})
			if err != nil {
				return nil, err
			}
			if covered {
				erased = append(erased, tag)
			}
		}
		names[tag] = append(names[tag], nameAgain(write, tag, v.Value))
	}
	for _, tag := range append(erased, "") {
		delete(names, tag)
	}
	return names, nil
}
