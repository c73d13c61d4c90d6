package session

import (
	"fmt"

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

// CommandsAt lists what was written under a key, in the order of arrival here.
func CommandsAt(r Reader, space, session, key string) ([]KeyedCommand, error) {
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
