package session

import (
	"fmt"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/large"
)

// ContextSizes lets [Author] keep contexts within [MaxContextBytes] without reading a whole
// context for each write. It remembers of each session the size that was last measured, plus all
// that was written since, and measures again only when that sum passes the limit.
//
// The zero value is ready. It is not safe for concurrent use.
type ContextSizes struct{ bounds map[[2]string]int }

// maxContextSizes is how many sessions a ContextSizes remembers.
const maxContextSizes = 16384

// admit refuses ops of this node that would make a context grow beyond its limit. A context
// that is larger already, by ops of other nodes, may be changed as long as it does not grow.
func (c *ContextSizes) admit(r Reader, space, session string, m *meta, ops []Op) error {
	added := contextAdded(ops)
	if c == nil || added == 0 {
		return nil
	}
	key := [2]string{space, session}
	size, known := c.bounds[key]
	if !known || size+added > MaxContextBytes {
		replaced, err := contextReplaced(r, space, session, m, ops)
		if err != nil || added <= replaced {
			return err
		}
		if size, err = contextSize(r, space, session, m); err != nil {
			return err
		}
		if after := size - replaced + added; after > MaxContextBytes {
			return &LimitError{Err: ErrTooBig, What: "context", Got: after, Max: MaxContextBytes}
		}
	}
	if c.bounds == nil || !known && len(c.bounds) >= maxContextSizes {
		c.bounds = map[[2]string]int{}
	}
	c.bounds[key] = size + added
	return nil
}

func valueSize(path string, value []byte) int {
	return ContextValueBytes + len(path) + len(value) + large.Size(value)/largeShare
}

// contextAdded returns the size of all values that ops write to a context.
func contextAdded(ops []Op) (size int) {
	for i := range ops {
		set, _ := ops[i].Body.(Set)
		for _, l := range set.Leaves {
			if !l.Deleted {
				size += valueSize(l.Path, l.Value)
			}
		}
		adjust, _ := ops[i].Body.(Adjust)
		for _, c := range adjust.Changes {
			if c.Kind != SetRemove {
				size += valueSize(c.Path, c.Value)
			}
		}
	}
	return size
}

// contextReplaced returns the size of the stored values that ops write over, remove or add to.
func contextReplaced(r Reader, space, session string, m *meta, ops []Op) (size int, err error) {
	seen := map[string]bool{}
	for i := range ops {
		set, _ := ops[i].Body.(Set)
		for _, l := range set.Leaves {
			if !m.registers || seen[l.Path] {
				continue
			}
			seen[l.Path] = true
			reg, _, err := readNamed(r, namedKey(space, session, recRegister, l.Path), conflict.DecodeRegister)
			if err != nil {
				return 0, err
			}
			size += registerSize(l.Path, reg)
		}
		adjust, _ := ops[i].Body.(Adjust)
		for _, c := range adjust.Changes {
			if !m.counters || c.Kind != CounterAdd {
				continue
			}
			counter, _, err := readNamed(r, namedKey(space, session, recCounter, c.Path), conflict.DecodeCounter)
			if err != nil {
				return 0, err
			}
			size += counterSize(c.Path, counter)
		}
	}
	return size, nil
}

// contextSize measures a context. It stops at twice the limit: no write replaces that much.
func contextSize(r Reader, space, session string, m *meta) (size int, err error) {
	if m.registers {
		size, err = addSizes(size, r, namedKey(space, session, recRegister, ""), conflict.DecodeRegister, registerSize)
	}
	if m.counters && err == nil {
		size, err = addSizes(size, r, namedKey(space, session, recCounter, ""), conflict.DecodeCounter, counterSize)
	}
	if m.sets && err == nil {
		size, err = addSizes(size, r, namedKey(space, session, recSet, ""), conflict.DecodeSet, setSize)
	}
	return size, err
}

func addSizes[T any](size int, r Reader, prefix []byte, decode decoder[T], sizeOf func(string, T) int) (int, error) {
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return 0, fmt.Errorf("measure a context: %w", err)
		}
		v, err := decodeAll(e.Key, e.Value, decode)
		if err != nil {
			return 0, err
		}
		if size += sizeOf(string(e.Key[len(prefix):]), v); size > 2*MaxContextBytes {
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

// maxPathsBytes bounds the paths of all members of one patch together. The leaves that fit into
// an op have less.
const maxPathsBytes = 32 * MaxOpBytes

// checkPaths refuses an object whose paths would take far more memory than the object does,
// before any path is made. left is what remains of [maxPathsBytes].
func checkPaths(object map[string]any, prefix int, left *int) error {
	for name, value := range object {
		path := prefix + 1 + len(name)
		if *left -= path; *left < 0 {
			return &LimitError{Err: ErrTooBig, What: "context path", Got: maxPathsBytes + 1, Max: maxPathsBytes}
		}
		if inner, ok := value.(map[string]any); ok {
			if err := checkPaths(inner, path, left); err != nil {
				return err
			}
		}
	}
	return nil
}
