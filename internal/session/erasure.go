package session

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/vclock"
)

// A request to erase all sessions with a label is an op, so it reaches every node and outlives the node that took it. This file stores
// the requests. erasurerule.go decides which sessions they cover, and package erase erases those.

// ErasureSession holds the requests to erase by label. It is never opened, and takes only [EraseLabel] and [EraseDue].
const ErasureSession = "causeway~erasures"

// EraseLabel erases all sessions of the space that have a label, including those that arrive later from nodes that
// did not know of the request. The first op that it writes is a [LabelErasure]. It erases one batch of sessions, and
// leaves the rest to [EraseDue].
type EraseLabel struct {
	Label string // "key=value"
	// AtMost, unless nil, refuses the request with [erase.ErrTooManySessions] if more sessions have the label at this node.
	AtMost *uint64
	// Later leaves all sessions to [EraseDue.Arrived], because this node may lack a change of their labels.
	Later bool
}

func (EraseLabel) isAction() {}

// LabelErasure is the request to erase all sessions with a label. It changes no session: nodes carry it out by [Erase] ops.
type LabelErasure struct {
	ID       ErasureID
	Key      string          // of the label; the value is not stored
	Label    Digest          // see [LabelHash]
	At       clocksync.Stamp // the author's time; the op's stamp may be later, since it follows those of all requests
	Sessions uint64          // how many sessions the author had to erase
	Follows  []ErasureID     // earlier requests for the label, which this one replaces
	// Held covers the writes of the label that the author had, and that the request would not cover otherwise.
	// In a receipt it has the op that ended the departure; see [Receipts].
	Held vclock.Vector
	// Shared is how many of the Sessions lose only the turns of one asker.
	Shared uint64

	// Departed is empty in a request. In a receipt it is the session that has lost the turns of an asker, for the request Cause.
	Departed string
	Cause    ErasureID
}

// ErasureID names a request in other ops. Unlike the dot, it stays the same when a fork is healed. The first half is
// that of the label's hash.
type ErasureID [16]byte

func (id ErasureID) isFor(label Digest) bool { return bytes.HasPrefix(label[:], id[:len(id)/2]) }

// RequestIsFor reports whether a request is one for a label.
func RequestIsFor(id ErasureID, label Digest) bool { return id.isFor(label) }

// maxErasureIDs bounds the requests that one op names. A label has several only if they were concurrent.
const maxErasureIDs = 4096

func (do EraseLabel) check() error {
	key, value, ok := strings.Cut(do.Label, "=")
	if !ok {
		return fmt.Errorf("label is not key=value: %w", ErrInvalid)
	}
	return (&OpenSession{Labels: map[string]string{key: value}}).check()
}

func (x LabelErasure) validate() error {
	if x.Key == "" || !validText(x.Key, MaxLabelBytes) || !x.ID.isFor(x.Label) || len(x.Follows) > maxErasureIDs ||
		x.At.Wall > clocksync.MaxWall || x.At.Trust > clocksync.Synced {
		return errors.New("erasure by label with a wrong key, id or time, or behind too many others")
	}
	if x.Departed != "" && !ValidName(x.Departed) {
		return errors.New("receipt of an erasure with a wrong session")
	}
	return nil
}

// KnownErasureKey is the key of the mark that a request is known.
func KnownErasureKey(space string, id ErasureID) []byte {
	return NamedKey(space, ErasureSession, recErasure, string(id[:]))
}

// InForceKey is the key of the list that [InForceAt] returns.
func InForceKey(space string, label Digest) []byte {
	return NamedKey(space, ErasureSession, recInForce, string(label[:]))
}

// InForce is a request that no later request for its label has replaced.
type InForce struct {
	ID  ErasureID
	Dot vclock.Dot
}

// InForceAt lists the requests in force for a label.
func InForceAt(r Reader, space string, label Digest) (list []InForce, err error) {
	key := InForceKey(space, label)
	b, err := r.Get(key)
	if err != nil {
		return nil, fmt.Errorf("read erasures of a label: %w", err)
	}
	p := Unpacker{Rest: b}
	for len(p.Rest) > 0 {
		var e InForce
		copy(e.ID[:], p.Take(uint64(len(e.ID))))
		e.Dot = p.Dot()
		list = append(list, e)
	}
	return list, p.End(key)
}

// ErasedAt reports whether a session is erased, and if so the time of its last op, in milliseconds since 1970. forgotten
// says that nobody asked for the erasure; see [Erase.Forget].
func ErasedAt(r Reader, space, session string) (at uint64, erased, forgotten bool, err error) {
	m, err := HeadAt(r, space, session)
	if err != nil || m == nil || !m.Erased {
		return 0, false, false, err
	}
	return m.Latest.Wall, true, m.Forgotten, nil
}

// SessionsIn returns the sessions that have erasable data in an op record or a pack. A record that cannot be decoded has none.
func SessionsIn(key, value []byte) (sessions []string) {
	var ops []PackedOp
	if bytes.HasPrefix(key, []byte(packPrefixAll)) {
		ops, _ = DecodePack(key, value, packNumber(key))
	} else if rec, err := ParseRecord(key, value); err == nil {
		ops = []PackedOp{{Rec: rec}}
	}
	for i := range ops {
		if op, err := DecodeStoredOp(ops[i].Rec.Known()); err == nil && (!ops[i].Rec.Hollow || op.Key != "" || op.Fate != Intact) {
			sessions = append(sessions, op.Session)
		}
	}
	return sessions
}
