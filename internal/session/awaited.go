package session

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/wire"
	"github.com/causeway-sync/causeway/vclock"
)

// A write of a label may arrive long before the op that replaces it. The sender says so in the frame, and the receiver stores
// an [AwaitedRelabel]. An erasure by that label then hides the session, and does not erase it.

// awaitedPrefix begins the key of the record of each session, which goes on with the space and the session.
const awaitedPrefix = "n/relabel/"

// AwaitedRelabel says that another node has an op which replaces a label of a session.
type AwaitedRelabel struct {
	Write vclock.Dot // the op that gave the label
	By    vclock.Dot // the op that replaces it
	Since uint64     // when this node was told, in milliseconds since 1970
}

// AwaitingSession names a session that has an [AwaitedRelabel].
type AwaitingSession struct{ Space, Session string }

func awaitedKey(space, session string) []byte {
	return []byte(awaitedPrefix + space + "\x00" + session)
}

// AwaitingSessions lists the sessions of a space that have a record, or those of all spaces if space is empty.
func AwaitingSessions(r Reader, space string) (list []AwaitingSession, _ error) {
	prefix := []byte(awaitedPrefix)
	if space != "" {
		prefix = awaitedKey(space, "")
	}
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("scan awaited changes of labels: %w", err)
		}
		space, session, _ := bytes.Cut(e.Key[len(awaitedPrefix):], []byte{0})
		list = append(list, AwaitingSession{string(space), string(session)})
	}
	return list, nil
}

// AwaitedRelabels returns the entries of a session's record whose ops are not applied yet. An erased session awaits nothing.
func AwaitedRelabels(r Reader, space, session string) (list []AwaitedRelabel, _ error) {
	key := awaitedKey(space, session)
	b, err := r.Get(key)
	if b == nil || err != nil {
		return nil, err
	}
	m, err := HeadAt(r, space, session)
	if err != nil || m != nil && m.ErasedOnRequest() {
		return nil, err
	}
	p := Unpacker{Rest: b}
	for len(p.Rest) > 0 {
		a := AwaitedRelabel{Write: p.Dot(), By: p.Dot(), Since: p.Uint()}
		if m == nil || !m.Vector.Covers(a.By) {
			list = append(list, a)
		}
	}
	return list, p.End(key)
}

// PutAwaitedRelabels replaces the record of a session. An empty list deletes the record.
func PutAwaitedRelabels(tx Tx, space, session string, list []AwaitedRelabel) error {
	if len(list) == 0 {
		return tx.Delete(awaitedKey(space, session))
	}
	var b []byte
	for _, a := range list {
		b = binary.AppendUvarint(PackDot(PackDot(b, a.Write), a.By), a.Since)
	}
	return tx.Put(awaitedKey(space, session), b)
}

// AwaitedFor returns the missing ops that replace a write by which a session has a label.
func AwaitedFor(r Reader, space, session string, label Digest) (ops []vclock.Dot, _ error) {
	list, err := AwaitedRelabels(r, space, session)
	if len(list) == 0 || err != nil {
		return nil, err
	}
	writes, err := LabelWrites(r, space, session, label)
	for _, a := range list {
		if slices.ContainsFunc(writes, func(op Op) bool { return op.Dot == a.Write }) {
			ops = append(ops, a.By)
		}
	}
	return ops, err
}

// AwaitedNodes names the nodes whose missing ops hold up the erasure of a label in a space.
func AwaitedNodes(r Reader, space string, label Digest) (nodes []string, _ error) {
	sessions, err := AwaitingSessions(r, space)
	if err != nil {
		return nil, err
	}
	for _, s := range sessions {
		due, err := dueFor(r, space, s.Session, label)
		var ops []vclock.Dot
		if due != nil {
			ops, err = AwaitedFor(r, space, s.Session, label)
		}
		if err != nil {
			return nil, err
		}
		for _, op := range ops {
			nodes = append(nodes, op.Origin.Node())
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes), nil
}

// MayWriteLabels reports whether an encoded op is of a kind that writes labels. It does not decode the op.
func MayWriteLabels(op []byte) bool {
	c := wire.Reader(op)
	for c.More() {
		if kind, _ := c.Field(); kind >= fieldBodyMin && kind <= fieldBodyMax {
			return kind == fieldOpen || kind == fieldRelabel
		}
	}
	return false
}
