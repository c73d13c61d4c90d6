package views

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"iter"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/wire"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/vclock"
)

// StateDigest hashes the state of a session: what it shows, its conflicts, and
// its version, independent of the order in which ops arrived. Two replicas
// have equal digests if and only if they hold equal state. An erased session
// has a digest as well; an unknown one gives ErrNoSession. It reads the whole
// session.
func StateDigest(r session.Reader, space, sessionID string) ([sha256.Size]byte, error) {
	m, err := session.HeadAt(r, space, sessionID)
	if err != nil {
		return [sha256.Size]byte{}, err
	}
	if m == nil {
		return [sha256.Size]byte{}, session.ErrNoSession
	}
	d := digester{h: sha256.New(), Reading: Read(r, space, sessionID, m)}
	d.part('v', m.Vector.AppendBinary(nil))
	if m.Erased {
		d.part('x')
		return d.sum(), nil
	}
	for i := range m.Opens {
		d.part('o', m.Opens[i].Append(nil))
	}
	d.part('l', m.Life.AppendBinary(nil), session.PackStamp(nil, m.Updated), binary.AppendUvarint(nil, m.Messages))
	if m.Relabelled() {
		d.part('L', m.AppendRelabels(nil))
	}
	if m.Expired() {
		d.part('X')
	}
	if m.Owner.Epoch != 0 {
		d.part('w', m.Owner.Append(nil))
	}
	if err := d.context(); err != nil {
		return [sha256.Size]byte{}, err
	}
	if err := d.messages(); err != nil {
		return [sha256.Size]byte{}, err
	}
	if err := d.texts(); err != nil {
		return [sha256.Size]byte{}, err
	}
	if err := d.tools(); err != nil {
		return [sha256.Size]byte{}, err
	}
	return d.sum(), nil
}

// digester hashes parts, each with its kind and the lengths of its pieces.
type digester struct {
	Reading
	h   hash.Hash
	buf []byte
}

func (d *digester) part(kind byte, pieces ...[]byte) {
	d.buf = append(d.buf[:0], kind, byte(len(pieces)))
	for _, p := range pieces {
		d.buf = session.PackText(d.buf, p)
	}
	d.h.Write(d.buf)
}

func (d *digester) sum() [sha256.Size]byte { return [sha256.Size]byte(d.h.Sum(nil)) }

// context hashes what is stored of the context. Counters and sets without
// anything in them count as absent.
func (d *digester) context() error {
	for _, kind := range []byte{session.RecRegister, session.RecCounter, session.RecSet} {
		prefix := session.NamedKey(d.Space, d.Session, kind, "")
		for e, err := range d.Reader.Scan(prefix, nil, false) {
			if err != nil {
				return fmt.Errorf("scan session %s: %w", d.Session, err)
			}
			if kind != session.RecRegister && bytes.Equal(e.Value, emptyBag) {
				continue
			}
			d.part(kind, e.Key[len(prefix):], e.Value)
		}
	}
	return nil
}

// emptyBag is the stored form of an empty counter and of an empty set.
var emptyBag = conflict.Counter{}.AppendBinary(nil)

func (d *digester) messages() error {
	d.tree = d.Head.Order() == session.Turns // release 0.7.0 has no listing, and must have the same digest
	for at, err := range d.From(0, false) {
		if err != nil {
			return err
		}
		if err := d.message(at.Slot); err != nil {
			return err
		}
	}
	return nil
}

func (d *digester) message(slot uint64) error {
	e, err := session.LogEntryAt(d.Reader, d.Space, d.Session, slot)
	if err != nil || !e.Message {
		return err
	}
	op, _, err := session.OpAt(d.Reader, d.Space, e.Shown)
	if err != nil {
		return err
	}
	put, ok := op.Body.(session.Put)
	if !ok { // emptied before the erasure itself arrived
		d.part('e', session.PackDot(nil, op.Dot))
		return nil
	}
	id := session.MessageID(&op)
	var done []byte
	if e.Edited {
		key := session.NamedKey(d.Space, d.Session, session.RecEdits, id)
		if done, err = d.Reader.Get(key); err != nil {
			return fmt.Errorf("read edits of message %s: %w", id, err)
		}
		if edits, err := session.DecodeEdits(key, done); err != nil || edits.Redacted {
			if err != nil {
				return err
			}
			put.Content, put.ToolCalls, put.Metadata = nil, nil, nil
		}
	}
	if e.Root {
		put.Parent = e.Under
	}
	puts, err := d.Reader.Get(session.NamedKey(d.Space, d.Session, session.RecPuts, id))
	if err != nil {
		return fmt.Errorf("read puts of message %s: %w", id, err)
	}
	put.More, put.Beside, put.Stays = nil, false, false // nodes that do not know these have the same digest; the dot says which op it is
	c := wire.Writer(nil)
	session.PutFields(&put, &c)
	said, err := c.Written()
	if err != nil {
		return err
	}
	d.part('m', []byte(id), session.PackDot(session.PackStamp(nil, op.Stamp), op.Dot), []byte(op.Actor), said, done, puts)
	return nil
}

// texts hashes the texts. A text that is too big to show is too big at every node.
func (d *digester) texts() error {
	if !d.Head.HasTexts {
		return nil
	}
	names, err := texts.Names(d.Reader, d.Space, d.Session)
	if err != nil {
		return err
	}
	for _, name := range names {
		shown, err := texts.Current(&d.Source, name)
		switch {
		case errors.Is(err, session.ErrTextFull):
			d.part('T', []byte(name))
		case err != nil:
			return err
		default:
			d.part('t', []byte(name), []byte(shown.Text))
		}
	}
	return nil
}

// tools hashes the ledgers.
func (d *digester) tools() error {
	if !d.Head.HasTools {
		return nil
	}
	prefix := session.NamedKey(d.Space, d.Session, session.RecTool, "")
	for e, err := range d.Reader.Scan(prefix, nil, false) {
		if err != nil {
			return fmt.Errorf("scan session %s: %w", d.Session, err)
		}
		d.part(session.RecTool, e.Key[len(prefix):], e.Value)
	}
	return nil
}

// Digested is a session with the digest of its state.
type Digested struct {
	Session  string
	Version  vclock.Vector
	Messages uint64
	Sum      [sha256.Size]byte // see [StateDigest]
}

// Append appends the session's input to a digest of several sessions.
func (d *Digested) Append(b []byte) []byte {
	return append(session.PackText(b, d.Session), d.Sum[:]...)
}

// Digests yields the digests of a space's sessions by name, including erased and expired ones. The range excludes after and includes
// through; either may be empty. For an unreadable session it yields the name and an error, and the caller may continue.
func Digests(r session.Reader, space, after, through string) iter.Seq2[Digested, error] {
	return func(yield func(Digested, error) bool) {
		var from []byte
		if after != "" {
			from = session.KeyAfter(space, after)
		}
		for {
			name, err := session.SessionFrom(r, space, from)
			if name == "" && err != nil {
				yield(Digested{}, err)
				return
			}
			if name == "" || through != "" && name > through {
				return
			}
			d := Digested{Session: name}
			if err == nil {
				d, err = digested(r, space, name)
			}
			if err != nil {
				err = fmt.Errorf("digest of session %s: %w", name, err)
			}
			if !yield(d, err) {
				return
			}
			from = session.KeyAfter(space, name)
		}
	}
}

func digested(r session.Reader, space, name string) (Digested, error) {
	d := Digested{Session: name}
	m, err := session.HeadAt(r, space, name)
	if err == nil && m != nil {
		d.Version, d.Messages = m.Vector, m.Messages
	}
	if err == nil {
		d.Sum, err = StateDigest(r, space, name)
	}
	return d, err
}

// SpaceDigest combines the digests of all sessions of a space, erased ones
// too, and counts them. It reads everything in the space.
func SpaceDigest(r session.Reader, space string) (sum [sha256.Size]byte, sessions int, err error) {
	h := sha256.New()
	for d, err := range Digests(r, space, "", "") {
		if err != nil {
			return sum, 0, err
		}
		h.Write(d.Append(nil))
		sessions++
	}
	return [sha256.Size]byte(h.Sum(nil)), sessions, nil
}
