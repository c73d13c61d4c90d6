package contexts

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
)

// Touched reads only the leaves that matter to a merge patch: those where it writes, their ancestors, and one remaining member of each
// object that loses members. Reading a whole context would hold up all writes of the node.
//
// Below one path it reads at most MaxLeaves+1 live leaves, because a write that replaces that many is refused.
func Touched(r session.Reader, space, sessionID string, m *session.Head, patch session.JSONObject) (session.ContextLeaves, error) {
	t := newToucher(r, space, sessionID, m)
	t.spans = make([]span, 0, 4)
	t.mark("", patch)
	if err := t.read(t.spans); err != nil {
		return session.ContextLeaves{}, err
	}
	t.spans = nil
	for _, o := range t.objects {
		switch leavesAtPath(&t.ContextLeaves, o.path).plain().value.(type) {
		case nil:
			if !o.onlyTakes() {
				continue
			}
		case map[string]any: // an empty one: it is shown if nothing is below
		default: // a value competes with all leaves below it
			t.spans = append(t.spans, below(o.path))
			continue
		}
		if err := t.findOther(&o); err != nil {
			return session.ContextLeaves{}, err
		}
	}
	return t.ContextLeaves, t.read(t.spans)
}

// toucher holds the state of one call of [Touched].
type toucher struct {
	r              session.Reader
	space, session string
	m              *session.Head
	session.ContextLeaves
	spans   []span
	objects []patched
}

func newToucher(r session.Reader, space, sessionID string, m *session.Head) toucher {
	return toucher{r: r, space: space, session: sessionID, m: m,
		Registers: map[string]conflict.Register{}, Counters: map[string]conflict.Counter{}, Sets: map[string]conflict.Set{}}
}

// patched is an object in a patch that has members.
type patched struct {
	path  string
	patch map[string]any
}

// onlyTakes reports whether the patch only removes members of the object.
func (o *patched) onlyTakes() bool {
	for _, v := range o.patch {
		if v != nil {
			return false
		}
	}
	return true
}

// span is a half-open range of paths in byte order.
type span struct{ from, to string }

func exactly(path string) span { return span{path, path + "\x00"} }

func below(path string) span { return span{path + "/", path + string(rune('/'+1))} }

// mark lists what is to be read for the members that the patch names.
func (t *toucher) mark(path string, patch session.JSONObject) {
	names := slices.AppendSeq(make([]string, 0, 8), maps.Keys(patch))
	slices.Sort(names)
	for _, name := range names {
		at := session.PointerTo(path, name)
		t.spans = append(t.spans, exactly(at))
		if inner, ok := patch[name].(map[string]any); ok && len(inner) > 0 {
			t.objects = append(t.objects, patched{at, inner})
			t.mark(at, inner)
			continue
		}
		t.spans = append(t.spans, below(at))
	}
}

func leavesAtPath(l *session.ContextLeaves, path string) *branch {
	return &branch{path: path, register: l.Registers[path], counter: l.Counters[path], set: l.Sets[path]}
}

func (t *toucher) read(spans []span) error {
	if len(spans) == 0 {
		return nil
	}
	slices.SortFunc(spans, func(a, b span) int { return strings.Compare(a.from, b.from) })
	if t.m.HasRegisters {
		if err := readSpans(t, session.RecRegister, spans, t.Registers, conflict.DecodeRegister, aliveRegister); err != nil {
			return err
		}
	}
	if t.m.HasCounters {
		if err := readSpans(t, session.RecCounter, spans, t.Counters, conflict.DecodeCounter, aliveCounter); err != nil {
			return err
		}
	}
	if t.m.HasSets {
		return readSpans(t, session.RecSet, spans, t.Sets, conflict.DecodeSet, aliveSet)
	}
	return nil
}

func aliveRegister(r conflict.Register) bool {
	return slices.ContainsFunc(r.Values, func(v conflict.Value) bool { return !v.Deleted })
}

// showsValue reports whether a register's winning write is a value, and not a deletion.
func showsValue(r conflict.Register) bool {
	v, ok := r.Shown()
	return ok && !v.Deleted
}

func aliveCounter(c conflict.Counter) bool { return len(c.Additions) > 0 }

func aliveSet(s conflict.Set) bool { return len(s.Elements) > 0 }

// maxStepsOver is how many records a scan skips before it seeks instead.
const maxStepsOver = 16

// readSpans reads the records of one kind that lie in spans, which are in order.
func readSpans[T any](t *toucher, kind byte, spans []span, into map[string]T, decode session.RecordDecoder[T], alive func(T) bool) error {
	prefix := session.NamedKey(t.space, t.session, kind, "")
	for len(spans) > 0 {
		start, over, held := prefix, 0, 0
		start = append(slices.Clip(start), spans[0].from...)
		ended := true
		for e, err := range t.r.Scan(prefix, start, false) {
			if err != nil {
				return fmt.Errorf("scan session %s: %w", t.session, err)
			}
			path := string(e.Key[len(prefix):])
			for len(spans) > 0 && (path >= spans[0].to || held > session.MaxLeaves) {
				spans, held = spans[1:], 0
			}
			if len(spans) == 0 {
				return nil
			}
			if path < spans[0].from {
				over++
				if over > maxStepsOver {
					ended = false
					break
				}
				continue
			}
			over = 0
			v, err := session.DecodeAll(e.Key, e.Value, decode)
			if err != nil {
				return err
			}
			into[path] = v
			if alive(v) {
				held++
			}
		}
		if ended {
			return nil
		}
	}
	return nil
}

// findOther reads one live leaf below an object that the patch does not name. That leaf keeps the object alive when the patch removes
// other members.
func (t *toucher) findOther(o *patched) error {
	found := false
	var err error
	if t.m.HasRegisters {
		found, err = findAlive(t, session.RecRegister, o, t.Registers, conflict.DecodeRegister, showsValue)
	}
	if t.m.HasCounters && !found && err == nil {
		found, err = findAlive(t, session.RecCounter, o, t.Counters, conflict.DecodeCounter, aliveCounter)
	}
	if t.m.HasSets && !found && err == nil {
		_, err = findAlive(t, session.RecSet, o, t.Sets, conflict.DecodeSet, aliveSet)
	}
	return err
}

// maxLooks bounds the records that findAlive examines, so that removed members do not slow a patch down. If it finds no live leaf, the
// patch writes an empty object, which any remaining members override.
const maxLooks = 32

func findAlive[T any](
	t *toucher, kind byte, o *patched, into map[string]T, decode session.RecordDecoder[T], alive func(T) bool,
) (bool, error) {
	prefix := session.NamedKey(t.space, t.session, kind, o.path+"/")
	looks := 0
	for e, err := range t.r.Scan(prefix, nil, false) {
		if err != nil {
			return false, fmt.Errorf("scan session %s: %w", t.session, err)
		}
		inside := string(e.Key[len(prefix):])
		member, _, _ := strings.Cut(inside, "/")
		if _, named := o.patch[session.PointerUnescaper.Replace(member)]; named {
			continue
		}
		looks++
		if looks > maxLooks {
			return false, nil
		}
		v, err := session.DecodeAll(e.Key, e.Value, decode)
		if err != nil {
			return false, err
		}
		if alive(v) {
			into[o.path+"/"+inside] = v
			return true, nil
		}
	}
	return false, nil
}
