package views

import (
	"bytes"
	"cmp"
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

// OrderDigest hashes the order in which a session lists its messages. [StateDigest] has the order of the tree, from which the
// listing follows. But each node keeps its listing up to date step by step, so only this digest shows that two nodes agree on it.
// An unknown session gives ErrNoSession.
func OrderDigest(r session.Reader, space, sessionID string) (sum [sha256.Size]byte, _ error) {
	m, err := session.HeadAt(r, space, sessionID)
	if err != nil || m == nil {
		return sum, cmp.Or(err, session.ErrNoSession)
	}
	d := digester{h: sha256.New(), Reading: Read(r, space, sessionID, m)}
	if m.Erased {
		return d.sum(), nil
	}
	for at, err := range d.From(0, false) {
		if err != nil {
			return sum, err
		}
		e, err := session.LogEntryAt(r, space, sessionID, at.Slot)
		if err != nil {
			return sum, err
		}
		if e.Message {
			d.part('m', session.PackDot(nil, e.Shown))
		}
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
	d.tree = d.Head.Order() == session.Turns // the listing has a digest of its own, so that this one is the same in all releases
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
	Order    [sha256.Size]byte // see [OrderDigest]
}

// Combined hashes the digests of several sessions.
type Combined struct {
	Sessions int
	state    hash.Hash
	order    hash.Hash
}

// NewCombined returns the combination of no sessions.
func NewCombined() *Combined { return &Combined{state: sha256.New(), order: sha256.New()} }

// Add adds a session. The sessions must come in the order of their names.
func (c *Combined) Add(d *Digested) {
	c.state.Write(append(session.PackText(nil, d.Session), d.Sum[:]...))
	c.order.Write(append(session.PackText(nil, d.Session), d.Order[:]...))
	c.Sessions++
}

// Sum combines the results of [StateDigest].
func (c *Combined) Sum() [sha256.Size]byte { return [sha256.Size]byte(c.state.Sum(nil)) }

// Order combines the results of [OrderDigest].
func (c *Combined) Order() [sha256.Size]byte { return [sha256.Size]byte(c.order.Sum(nil)) }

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
				d, err = DigestsOf(r, space, name)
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

// DigestsOf returns both digests of a session. An unknown session gives ErrNoSession.
func DigestsOf(r session.Reader, space, name string) (Digested, error) {
	d := Digested{Session: name}
	m, err := session.HeadAt(r, space, name)
	if err == nil && m != nil {
		d.Version, d.Messages = m.Vector, m.Messages
	}
	if err == nil {
		d.Sum, err = StateDigest(r, space, name)
	}
	if err == nil {
		d.Order, err = OrderDigest(r, space, name)
	}
	return d, err
}

// SpaceDigests combines the digests of all sessions of a space, erased ones too. It reads everything in the space.
func SpaceDigests(r session.Reader, space string) (*Combined, error) {
	all := NewCombined()
	for d, err := range Digests(r, space, "", "") {
		if err != nil {
			return nil, err
		}
		all.Add(&d)
	}
	return all, nil
}

// SpaceDigest returns one hash of both results of [SpaceDigests], and the number of sessions.
func SpaceDigest(r session.Reader, space string) (sum [sha256.Size]byte, sessions int, err error) {
	all, err := SpaceDigests(r, space)
	if err != nil {
		return sum, 0, err
	}
	return sha256.Sum256(all.order.Sum(all.state.Sum(nil))), all.Sessions, nil
}
