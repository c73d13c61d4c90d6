package session

import (
	"fmt"
	"strings"

	"github.com/causeway-sync/causeway/vclock"
)

// KeyedCommand records one command under an idempotency key: Count consecutive ops of one origin, starting at First.
type KeyedCommand struct {
	Request Digest
	First   vclock.Dot
	Count   uint64
}

// ContinuedBy reports whether op is the next op of the command.
func (c *KeyedCommand) ContinuedBy(op *Op) bool {
	return c.Request == op.Request && c.First.Origin == op.Dot.Origin &&
		op.Dot.Seq == c.First.Seq+vclock.Seq(c.Count) && uint64(op.KeyIndex) == c.Count
}

// DotAt returns the dot of the op with an index under the command's key.
func (c *KeyedCommand) DotAt(index uint64) vclock.Dot {
	return vclock.Dot{Origin: c.First.Origin, Seq: c.First.Seq + vclock.Seq(index)}
}

// InStub reports whether the command is in a [Stub]. Its request is then unknown, and First is some op of that stub.
func (c *KeyedCommand) InStub() bool { return c.Count == 0 }

// findKey returns the commands under a key, or else the stub that has taken their place. Every question about a key comes
// here, so none misses a stub. m may be nil.
func (m *Head) findKey(r Reader, space, session, key string) ([]KeyedCommand, *Stub, error) {
	known, err := KeyRecordAt(r, space, session, key)
	if len(known) > 0 || err != nil || m == nil || !m.HasStubs {
		return known, nil, err
	}
	if strings.HasPrefix(key, reusedPrefix) { // a session gets no stubs once it is cleared
		return nil, nil, nil
	}
	s, _, err := stubNamed(r, space, session, KeyHash(session, key))
	return nil, s, err
}

// CommandsAt lists what was written under a key, in the order of arrival here. For a key in a stub it returns an error that
// has the node fetch the stub's ops. m may be nil.
func (m *Head) CommandsAt(r Reader, space, session, key string) ([]KeyedCommand, error) {
	known, s, err := m.findKey(r, space, session, key)
	if s != nil {
		return nil, s.lack(r, space, session)
	}
	return known, err
}

// HasKey reports whether anything was written under a key. It does not need the ops of a stub. m may be nil.
func (m *Head) HasKey(r Reader, space, session, key string) (bool, error) {
	known, s, err := m.findKey(r, space, session, key)
	return len(known) > 0 || s != nil, err
}

// KeyRecordAt reads the record of a key, for code that has an op under that key at hand.
//
// HAZARD: a key in a [Stub] has no record. Use [Head.CommandsAt] or [Head.HasKey] to learn whether a key was used.
func KeyRecordAt(r Reader, space, session, key string) ([]KeyedCommand, error) {
	at := NamedKey(space, session, RecKey, key)
	b, err := r.Get(at)
	if err != nil {
		return nil, fmt.Errorf("read idempotency key: %w", err)
	}
	return DecodeCommands(at, b)
}

func DecodeCommands(key, b []byte) ([]KeyedCommand, error) {
	p := Unpacker{Rest: b}
	var known []KeyedCommand
	for len(p.Rest) > 0 {
		var c KeyedCommand
		copy(c.Request[:], p.Take(uint64(len(c.Request))))
		c.First, c.Count = p.Dot(), p.Uint()
		known = append(known, c)
	}
	return known, p.End(key)
}
