package contexts

import (
	"bytes"
	"errors"
	"iter"
	"strings"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
)

// Contested reports for some paths and for their ancestors whether values compete there. Either the path has several
// values, or it has one value and the paths below it have others. [Render] finds a conflict only in a context that has
// such a path.
//
// With an error, the result has all these paths as contested.
func Contested(src *session.Source, paths []string) (map[string]bool, error) {
	contested := map[string]bool{}
	for _, path := range paths {
		contested[path] = false
		for above := range ancestors(path) {
			contested[above] = false
		}
	}
	err := findContested(src, contested)
	if err != nil {
		for path := range contested {
			contested[path] = true
		}
	}
	return contested, err
}

// findContested sets the value of each path in contested.
func findContested(src *session.Source, contested map[string]bool) error {
	var spans []span
	covering := map[string]bool{}
	for _, path := range session.SortedKeys(contested) {
		b, err := branchAt(src, path)
		if err != nil {
			return err
		}
		contested[path] = b.competes()
		if !contested[path] && b.coversMembers() {
			covering[path] = true
			spans = append(spans, below(path))
		}
	}
	if len(spans) == 0 {
		return nil
	}
	t := newToucher(src.Reader, src.Space, src.Session, src.Head)
	if err := t.read(spans); err != nil {
		return err
	}
	for _, paths := range [][]string{livePaths(t.Registers, aliveRegister), livePaths(t.Counters, aliveCounter), livePaths(t.Sets, aliveSet)} {
		for _, path := range paths {
			for above := range ancestors(path) {
				if covering[above] {
					contested[above] = true
				}
			}
		}
	}
	return nil
}

// ancestors yields the paths of the objects around a path, without the whole context.
func ancestors(path string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for end := strings.LastIndexByte(path, '/'); end > 0; end = strings.LastIndexByte(path[:end], '/') {
			if !yield(path[:end]) {
				return
			}
		}
	}
}

func livePaths[T any](leaves map[string]T, alive func(T) bool) (paths []string) {
	for path, leaf := range leaves {
		if alive(leaf) {
			paths = append(paths, path)
		}
	}
	return paths
}

// branchAt reads the records at one path.
func branchAt(src *session.Source, path string) (b branch, _ error) {
	key := func(kind byte) []byte { return session.NamedKey(src.Space, src.Session, kind, path) }
	var errs [3]error
	if src.Head.HasRegisters {
		b.register, _, errs[0] = session.ReadNamed(src.Reader, key(session.RecRegister), conflict.DecodeRegister)
	}
	if src.Head.HasCounters {
		b.counter, _, errs[1] = session.ReadNamed(src.Reader, key(session.RecCounter), conflict.DecodeCounter)
	}
	if src.Head.HasSets {
		b.set, _, errs[2] = session.ReadNamed(src.Reader, key(session.RecSet), conflict.DecodeSet)
	}
	return b, errors.Join(errs[:]...)
}

// competes reports whether a value at b loses against another one at b. It decodes values only if b has several kinds.
func (b *branch) competes() bool {
	if len(b.register.Others()) > 0 {
		return true
	}
	kinds := session.BoolNumber(aliveRegister(b.register)) + session.BoolNumber(aliveCounter(b.counter)) + session.BoolNumber(aliveSet(b.set))
	return kinds > 1 && len(b.lost(b.plain())) > 0
}

// coversMembers reports whether b has a value that is no object, and so would compete with values below b.
func (b *branch) coversMembers() bool {
	v, ok := b.register.Shown()
	return ok && !v.Deleted && !bytes.HasPrefix(v.Data, []byte("{")) || aliveCounter(b.counter) || aliveSet(b.set)
}
