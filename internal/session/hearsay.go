package session

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
)

// A program may send messages that the node has not witnessed. They are the program's own, or copies of messages that have
// not reached the node yet. The node stores them as hearsay. Package copies settles them after the sync: it removes each
// copy, and names the message that survives in its place.

// hearsayMark begins the random part of the id of hearsay. No other id of the OpenAI endpoint has that digit. The mark is in
// the id because a redaction removes all else.
const hearsayMark = "_cw0"

// IsOfEndpoint reports whether an id has the form of those that the OpenAI endpoint makes.
func IsOfEndpoint(id string) bool { return strings.Contains(id, "_cw") }

// AsHearsay returns an id of the OpenAI endpoint with the mark of hearsay.
func AsHearsay(id string) string {
	kind, random, _ := strings.Cut(id, "_cw")
	return kind + hearsayMark + random[1:]
}

// IsHearsay reports whether an id has the mark of hearsay.
func IsHearsay(id string) bool {
	const randomBytes = 15 // behind the mark
	return strings.HasSuffix(id[:max(len(id)-randomBytes, 0)], hearsayMark)
}

// unansweredMark begins the random part of the id of a question that was stored alone, because no model answered. Such a
// question is hearsay too, since another site may have stored another attempt of its request.
const unansweredMark = hearsayMark + "1"

// AsUnanswered returns an id of the OpenAI endpoint with the mark of a question that was stored without an answer.
func AsUnanswered(id string) string {
	kind, random, _ := strings.Cut(id, "_cw")
	return kind + unansweredMark + random[min(2, len(random)):]
}

// IsUnanswered reports whether an id has the mark of [AsUnanswered]. The mark stays when the question gets its answer.
func IsUnanswered(id string) bool {
	const randomBytes = 14 // behind the mark
	return strings.HasSuffix(id[:max(len(id)-randomBytes, 0)], unansweredMark)
}

// IsResent reports whether an id is that of hearsay from a resent history.
func IsResent(id string) bool { return IsHearsay(id) && !IsUnanswered(id) }

// movedMark begins the random part of the id of a tool result that a core node has stored again, to tie it to the original of
// its call. Such a result is hearsay too, since the site of that call may have stored it.
const movedMark = hearsayMark + "9"

// AsMoved returns the id under which a core node stores the result with this id again. All core nodes choose the same one.
func AsMoved(id string) string {
	return "fc" + movedMark + string(originalTagOf(id)) + string(originalTagOf(id + "\x00"))[:6]
}

// IsMoved reports whether an id is from [AsMoved].
func IsMoved(id string) bool { return strings.HasPrefix(id, "fc"+movedMark) }

// RemovalKind says whether a session has lost anything by its removals.
type RemovalKind uint8

// The kinds of [Removals].
const (
	RemovedByClient RemovalKind = iota // a client or an expiry has removed something
	RemovalOnItsWay                    // not so far, but an emptied op has arrived ahead of its removal
	OnlySettled                        // all removals have [Remove].Settles
)

// Note records a removal, or an op that arrived removed, in a slot.
func (x *Removals) Note(slot uint64, kind RemovalKind) {
	if x.Slot == 0 || x.Kind != RemovedByClient {
		x.Kind = kind
	}
	x.Slot = slot
}

// survivorOf returns the message that a removal has left in the place of one that it lists, or "".
func (x *Remove) survivorOf(id string) string {
	if at := slices.Index(x.Messages, id); at >= 0 && at < len(x.Survivors) {
		return x.Survivors[at]
	}
	return ""
}

// SettlingRemoval returns the removal that has settled the message with an id, or nil.
func (rd *Source) SettlingRemoval(id string) (*Remove, error) {
	if !rd.Head.HasRemovals() || !ValidName(id) {
		return nil, nil
	}
	key := NamedKey(rd.Space, rd.Session, RecTombstone, id)
	b, err := rd.Reader.Get(key)
	if b == nil || err != nil {
		return nil, err
	}
	if _, live, err := LocateMessage(rd.Reader, rd.Space, rd.Session, rd.Head, id); live || err != nil {
		return nil, err
	}
	p := Unpacker{Rest: b}
	by := p.Dot()
	if err := p.End(key); err != nil {
		return nil, err
	}
	op, _, err := OutlineAt(rd.Reader, rd.Space, by)
	if x, _ := op.Body.(Remove); x.Settles {
		return &x, err
	}
	return nil, err
}

// Survivor returns the id of the message that stands for a removed copy. It returns any other id as it is.
func (rd *Source) Survivor(id string) (string, error) {
	for passed := []string(nil); !slices.Contains(passed, id); {
		x, err := rd.SettlingRemoval(id)
		if x == nil {
			return id, err
		}
		passed = append(passed, id)
		id = cmp.Or(x.survivorOf(id), id)
	}
	return id, nil
}

const unsettledPrefix = "H/"

// Unsettled is a note that ops have arrived which may have met their copies or their originals.
type Unsettled struct {
	Space, Session string
	From, To       uint64 // the slots of the first and the last of these ops
}

// Key is the key of the note.
func (n Unsettled) Key() []byte { return []byte(unsettledPrefix + n.Space + "\x00" + n.Session) }

// withValue returns the note with the slots of its stored form. That is empty after a repair, and then stands for the whole log.
func (n Unsettled) withValue(b []byte) Unsettled {
	p := Unpacker{Rest: b}
	n.From, n.To = p.Uint(), p.Uint()
	if p.Err != nil {
		n.From, n.To = 1, 0
	}
	return n
}

// Add stores the note, and includes the slots of an earlier one.
func (n Unsettled) Add(tx Tx) error {
	b, err := tx.Get(n.Key())
	if err != nil {
		return fmt.Errorf("read the note of hearsay: %w", err)
	}
	if b != nil {
		n.From = min(n.From, n.withValue(b).From)
	}
	return tx.Put(n.Key(), binary.AppendUvarint(binary.AppendUvarint(nil, n.From), n.To))
}

// Drop deletes the note, unless further ops have arrived since it was read.
func (n Unsettled) Drop(tx Tx) error {
	b, err := tx.Get(n.Key())
	if err != nil || n.withValue(b) != n {
		return err
	}
	return tx.Delete(n.Key())
}

// UnsettledAt returns the note of a session, or nil.
func UnsettledAt(r Reader, space, id string) (*Unsettled, error) {
	n := Unsettled{Space: space, Session: id}
	b, err := r.Get(n.Key())
	if b == nil || err != nil {
		return nil, err
	}
	return new(n.withValue(b)), nil
}

// UnsettledFrom lists up to limit notes, starting at the key from.
func UnsettledFrom(r Reader, from []byte, limit int) (notes []Unsettled, _ error) {
	for e, err := range r.Scan([]byte(unsettledPrefix), from, false) {
		if err != nil {
			return notes, fmt.Errorf("scan sessions with hearsay: %w", err)
		}
		space, id, _ := bytes.Cut(e.Key[len(unsettledPrefix):], []byte{0})
		notes = append(notes, Unsettled{Space: string(space), Session: string(id)}.withValue(e.Value))
		if len(notes) == limit {
			break
		}
	}
	return notes, nil
}
