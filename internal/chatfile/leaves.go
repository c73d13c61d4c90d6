package chatfile

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
)

// leaves are the values of a context by JSON pointer (RFC 6901): all but objects with
// members.
type leaves map[string]json.RawMessage

var pointer = strings.NewReplacer("~", "~0", "/", "~1")

// pathTo returns the path of a member. It refuses members below a path that no node takes: each
// would repeat that path.
func pathTo(parent, name string) (string, error) {
	if len(parent) > session.MaxPathBytes {
		return "", fmt.Errorf("context%.80s: a path may take %d bytes", parent, session.MaxPathBytes)
	}
	return parent + "/" + pointer.Replace(name), nil
}

// leavesOf takes an object apart.
func leavesOf(object json.RawMessage) (leaves, error) {
	l := leaves{}
	if object == nil {
		return l, nil
	}
	return l, l.add("", object)
}

func (l leaves) add(path string, object json.RawMessage) error {
	list, err := membersOf(object)
	if err != nil {
		return fmt.Errorf("context%s: %w", path, err)
	}
	for _, m := range list {
		at, err := pathTo(path, m.name)
		if err != nil {
			return err
		}
		if isObject(m.value) && !emptyObject(m.value) {
			if err := l.add(at, m.value); err != nil {
				return err
			}
			continue
		}
		var b bytes.Buffer
		if err := json.Compact(&b, m.value); err != nil {
			return fmt.Errorf("context%s: %w", at, err)
		}
		l[at] = b.Bytes()
	}
	return nil
}

func emptyObject(b json.RawMessage) bool {
	inner := bytes.TrimSpace(b)
	return len(bytes.TrimSpace(inner[1:len(inner)-1])) == 0
}

// patched follows a context through merge patches and remembers which turn wrote, or
// took away, what is there at the end.
type patched struct {
	values leaves
	by     map[string]int             // path to turn, also of what was taken away
	inside map[string]map[string]bool // path of an object to the paths of its members that hold something
}

// patch applies a merge patch (RFC 7396) of a turn.
func (p *patched) patch(turn int, path string, patch json.RawMessage) error {
	list, err := membersOf(patch)
	if err != nil {
		return fmt.Errorf("context_set%s: %w", path, err)
	}
	for _, m := range list {
		at, err := pathTo(path, m.name)
		if err != nil {
			return err
		}
		switch {
		case string(m.value) == "null":
			p.clear(turn, at, true)
		case !isObject(m.value):
			p.clear(turn, at, true)
			p.set(turn, at, m.value)
		case emptyObject(m.value):
			if !p.holds(at) {
				p.clear(turn, at, true)
				p.set(turn, at, m.value)
			}
		default:
			p.clear(turn, at, false)
			if err := p.patch(turn, at, m.value); err != nil {
				return err
			}
		}
	}
	return nil
}

// holds reports whether there is an object at a path.
func (p *patched) holds(path string) bool { return isObject(p.values[path]) || len(p.inside[path]) > 0 }

// clear takes away what is at a path, and with deep what is below it.
func (p *patched) clear(turn int, path string, deep bool) {
	if deep {
		for at := range p.inside[path] {
			p.clear(turn, at, true)
		}
	}
	if _, ok := p.values[path]; !ok {
		return
	}
	delete(p.values, path)
	p.by[path] = turn
	for at := path; at != "" && len(p.inside[at]) == 0; at = parentOf(at) {
		delete(p.inside[parentOf(at)], at)
	}
}

func (p *patched) set(turn int, path string, value json.RawMessage) {
	p.values[path], p.by[path] = value, turn
	for at := path; at != ""; at = parentOf(at) {
		parent := parentOf(at)
		if p.inside[parent] == nil {
			p.inside[parent] = map[string]bool{}
		}
		p.inside[parent][at] = true
		if _, ok := p.values[parent]; ok { // an empty object, which has a member now
			delete(p.values, parent)
			p.by[parent] = turn
		}
	}
}

func parentOf(path string) string { return path[:strings.LastIndexByte(path, '/')] }

func sorted[T any](m map[string]T) []string { return slices.Sorted(maps.Keys(m)) }
