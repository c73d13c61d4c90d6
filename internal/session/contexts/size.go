package contexts

import (
	"fmt"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
)

// ContextSizes lets [author.Run] keep contexts within [session.MaxContextBytes] without reading a whole
// context for each write. It remembers of each session the size that was last measured, plus all
// that was written since, and measures again only when that sum passes the limit.
//
// The zero value is ready. It is not safe for concurrent use.
type ContextSizes struct{ bounds map[[2]string]int }

// maxContextSizes is how many sessions a ContextSizes remembers.
const maxContextSizes = 16384

// Admit refuses ops of this node that would make a context grow beyond its limit. A context
// that is larger already, by ops of other nodes, may be changed as long as it does not grow.
func (c *ContextSizes) Admit(r session.Reader, space, sessionID string, m *session.Head, ops []session.Op) error {
	added := contextAdded(ops)
	if c == nil || added == 0 {
		return nil
	}
	key := [2]string{space, sessionID}
	size, known := c.bounds[key]
	if !known || size+added > session.MaxContextBytes {
		replaced, err := contextReplaced(r, space, sessionID, m, ops)
		if err != nil || added <= replaced {
			return err
		}
		if size, err = contextSize(r, space, sessionID, m); err != nil {
			return err
		}
		if after := size - replaced + added; after > session.MaxContextBytes {
			return &session.LimitError{Err: session.ErrTooBig, What: "context", Got: after, Max: session.MaxContextBytes}
		}
	}
	if c.bounds == nil || !known && len(c.bounds) >= maxContextSizes {
		c.bounds = map[[2]string]int{}
	}
	c.bounds[key] = size + added
	return nil
}

// largeShare is how many bytes of a value in a file count as one byte of a context.
const largeShare = 16

func valueSize(path string, value []byte) int {
	return session.ContextValueBytes + len(path) + len(value) + large.Size(value)/largeShare
}

// contextAdded returns the size of all values that ops write to a context.
func contextAdded(ops []session.Op) (size int) {
	for i := range ops {
		set, _ := ops[i].Body.(session.Set)
		for _, l := range set.Leaves {
			if !l.Deleted {
				size += valueSize(l.Path, l.Value)
			}
		}
		adjust, _ := ops[i].Body.(session.Adjust)
		for _, c := range adjust.Changes {
			if c.Kind != session.SetRemove {
				size += valueSize(c.Path, c.Value)
			}
		}
	}
	return size
}

// contextReplaced returns the size of the stored values that ops write over, remove or add to.
func contextReplaced(r session.Reader, space, sessionID string, m *session.Head, ops []session.Op) (size int, err error) {
	seen := map[string]bool{}
	for i := range ops {
		set, _ := ops[i].Body.(session.Set)
		for _, l := range set.Leaves {
			if !m.HasRegisters || seen[l.Path] {
				continue
			}
			seen[l.Path] = true
			reg, _, err := session.ReadNamed(r, session.NamedKey(space, sessionID, session.RecRegister, l.Path), conflict.DecodeRegister)
			if err != nil {
				return 0, err
			}
			size += registerSize(l.Path, reg)
		}
		adjust, _ := ops[i].Body.(session.Adjust)
		for _, c := range adjust.Changes {
			if !m.HasCounters || c.Kind != session.CounterAdd {
				continue
			}
			counter, _, err := session.ReadNamed(r, session.NamedKey(space, sessionID, session.RecCounter, c.Path), conflict.DecodeCounter)
			if err != nil {
				return 0, err
			}
			size += counterSize(c.Path, counter)
		}
	}
	return size, nil
}

// contextSize measures a context. It stops at twice the limit: no write replaces that much.
func contextSize(r session.Reader, space, sessionID string, m *session.Head) (size int, err error) {
	if m.HasRegisters {
		size, err = addSizes(size, r, session.NamedKey(space, sessionID, session.RecRegister, ""), conflict.DecodeRegister, registerSize)
	}
	if m.HasCounters && err == nil {
		size, err = addSizes(size, r, session.NamedKey(space, sessionID, session.RecCounter, ""), conflict.DecodeCounter, counterSize)
	}
	if m.HasSets && err == nil {
		size, err = addSizes(size, r, session.NamedKey(space, sessionID, session.RecSet, ""), conflict.DecodeSet, setSize)
	}
	return size, err
}

func addSizes[T any](size int, r session.Reader, prefix []byte, decode session.RecordDecoder[T], sizeOf func(string, T) int) (int, error) {
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return 0, fmt.Errorf("measure a context: %w", err)
		}
		v, err := session.DecodeAll(e.Key, e.Value, decode)
		if err != nil {
			return 0, err
		}
		if size += sizeOf(string(e.Key[len(prefix):]), v); size > 2*session.MaxContextBytes {
			break
		}
	}
	return size, nil
}

func registerSize(path string, reg conflict.Register) (size int) {
	for i := range reg.Values {
		if v := &reg.Values[i]; !v.Deleted {
			size += valueSize(path, v.Data)
		}
	}
	return size
}

func counterSize(path string, c conflict.Counter) int {
	if !aliveCounter(c) {
		return 0
	}
	return valueSize(path, nil)
}

func setSize(path string, s conflict.Set) (size int) {
	for i := range s.Elements {
		size += valueSize(path, s.Elements[i].Value)
	}
	return size
}
