package session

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
	"github.com/causeway-sync/causeway/vclock"
)

// StateDigest hashes the state of a session: what it shows, its conflicts, and
// its version, independent of the order in which ops arrived. Two replicas
// have equal digests if and only if they hold equal state. An erased session
// has a digest as well; an unknown one gives ErrNoSession. It reads the whole
// session.
func StateDigest(r Reader, space, session string) ([sha256.Size]byte, error) {
	m, err := metaAt(r, space, session)
	if err != nil {
		return [sha256.Size]byte{}, err
	}
	if m == nil {
		return [sha256.Size]byte{}, ErrNoSession
	}
	d := digester{h: sha256.New(), reading: reading{r: r, space: space, session: session, m: m}}
	d.part('v', m.vector.AppendBinary(nil))
	if m.erased {
		d.part('x')
		return d.sum(), nil
	}
	for i := range m.opens {
		d.part('o', m.opens[i].append(nil))
	}
	d.part('l', m.life.AppendBinary(nil), packStamp(nil, m.updated), binary.AppendUvarint(nil, m.messages))
	if m.relabelled() {
		d.part('L', m.appendRelabels(nil))
	}
	if m.expired() {
		d.part('X')
	}
	if m.owner.epoch != 0 {
		d.part('w', m.owner.append(nil))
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
	reading
	h   hash.Hash
	buf []byte
}

func (d *digester) part(kind byte, pieces ...[]byte) {
	d.buf = append(d.buf[:0], kind, byte(len(pieces)))
	for _, p := range pieces {
		d.buf = packText(d.buf, p)
	}
	d.h.Write(d.buf)
}

func (d *digester) sum() [sha256.Size]byte { return [sha256.Size]byte(d.h.Sum(nil)) }

// context hashes what is stored of the context. Counters and sets without
// anything in them count as absent.
func (d *digester) context() error {
	for _, kind := range []byte{recRegister, recCounter, recSet} {
		prefix := namedKey(d.space, d.session, kind, "")
		for e, err := range d.r.Scan(prefix, nil, false) {
			if err != nil {
				return fmt.Errorf("scan session %s: %w", d.session, err)
			}
			if kind != recRegister && bytes.Equal(e.Value, emptyBag) {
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
	for at, err := range d.from(0, false) {
		if err != nil {
			return err
		}
		if err := d.message(at.slot); err != nil {
			return err
		}
	}
	return nil
}

func (d *digester) message(slot uint64) error {
	e, err := entryAt(d.r, d.space, d.session, slot)
	if err != nil || !e.message {
		return err
	}
	op, _, err := opAt(d.r, d.space, e.shown)
	if err != nil {
		return err
	}
	put, ok := op.Body.(Put)
	if !ok { // emptied before the erasure itself arrived
		d.part('e', packDot(nil, op.Dot))
		return nil
	}
	id := MessageID(&op)
	var done []byte
	if e.edited {
		key := namedKey(d.space, d.session, recEdits, id)
		if done, err = d.r.Get(key); err != nil {
			return fmt.Errorf("read edits of message %s: %w", id, err)
		}
		if edits, err := decodeEdits(key, done); err != nil || edits.redacted {
			if err != nil {
				return err
			}
			put.Content, put.ToolCalls, put.Metadata = nil, nil, nil
		}
	}
	if e.root {
		put.Parent = ""
	}
	puts, err := d.r.Get(namedKey(d.space, d.session, recPuts, id))
	if err != nil {
		return fmt.Errorf("read puts of message %s: %w", id, err)
	}
	put.More = nil // nodes that do not know it have the same digest; the dot says which op it is
	c := wire.Writer(nil)
	put.fields(&c)
	said, err := c.Written()
	if err != nil {
		return err
	}
	d.part('m', []byte(id), packDot(packStamp(nil, op.Stamp), op.Dot), []byte(op.Actor), said, done, puts)
	return nil
}

// Digested is a session with the digest of its state.
type Digested struct {
	Session  string
	Version  vclock.Vector
	Messages uint64
	Sum      [sha256.Size]byte // see [StateDigest]
}

// Append appends what digests of several sessions are made of.
func (d *Digested) Append(b []byte) []byte { return append(packText(b, d.Session), d.Sum[:]...) }

// Digests yields the sessions of a space with their digests, erased and expired
// ones too, by name: those behind the one named after, up to the one named
// through; both may be empty. Where a session cannot be read, it yields its name
// and the error; the reader may go on.
func Digests(r Reader, space, after, through string) iter.Seq2[Digested, error] {
	return func(yield func(Digested, error) bool) {
		var from []byte
		if after != "" {
			from = behind(space, after)
		}
		for {
			name, err := sessionFrom(r, space, from)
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
			from = behind(space, name)
		}
	}
}

// behind is a key behind all records of a session.
func behind(space, name string) []byte { return append(Prefix(space, name), 0xff) }

func digested(r Reader, space, name string) (Digested, error) {
	d := Digested{Session: name}
	m, err := metaAt(r, space, name)
	if err == nil && m != nil {
		d.Version, d.Messages = m.vector, m.messages
	}
	if err == nil {
		d.Sum, err = StateDigest(r, space, name)
	}
	return d, err
}

// SpaceDigest combines the digests of all sessions of a space, erased ones
// too, and counts them. It reads everything in the space.
func SpaceDigest(r Reader, space string) (sum [sha256.Size]byte, sessions int, err error) {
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

// sessionFrom names the session of the first record from a key on, also with the
// error that this record is damaged.
func sessionFrom(r Reader, space string, from []byte) (string, error) {
	prefix := spacePrefix(space)
	for e, err := range r.Scan(prefix, from, false) {
		if bad, ok := errors.AsType[*CorruptError](err); ok {
			rest, _ := bytes.CutPrefix(bad.Key, prefix)
			name, _, _ := bytes.Cut(rest, []byte{0})
			return string(name), err
		}
		if err != nil {
			return "", fmt.Errorf("scan space %s: %w", space, err)
		}
		name, _, ok := bytes.Cut(e.Key[len(prefix):], []byte{0})
		if !ok {
			return "", &CorruptError{Key: e.Key, Err: errPacked, Hint: repairHint}
		}
		return string(name), nil
	}
	return "", nil
}

// SessionNames lists the sessions of a space of which anything is known,
// erased and expired ones too, by name: up to limit (0 or less: all) behind
// the one named after.
func SessionNames(r Reader, space, after string, limit int) ([]string, error) {
	var names []string
	var from []byte
	if after != "" {
		from = behind(space, after)
	}
	for limit <= 0 || len(names) < limit {
		name, err := sessionFrom(r, space, from)
		if err != nil {
			return nil, err
		}
		if name == "" {
			break
		}
		names = append(names, name)
		from = behind(space, name)
	}
	return names, nil
}
