package e2etest

import (
	"cmp"
	"fmt"
	"net/http"
	"os"
	"testing"

	"github.com/causeway-sync/causeway/internal/store"
)

// Book keeps what a test was told is stored, to look for it everywhere later.
type Book struct {
	t    testing.TB
	said map[string][]saidMessage // by session
	open map[string]bool
	n    int
	By   string // who speaks, when the order beside what others said is open
}

// NewBook gives an empty book.
func NewBook(t testing.TB) *Book {
	return &Book{t: t, said: map[string][]saidMessage{}, open: map[string]bool{}}
}

// Write says n things at a node, in a session that is opened there first if
// need be; some have a key and some are named by their dot.
func (b *Book) Write(node, session string, n int) {
	b.t.Helper()
	if !b.open[session] {
		Call(b.t, "POST", node+Sessions, map[string]any{"id": session}, http.StatusCreated, nil)
		b.open[session] = true
	}
	for range n {
		b.n++
		text := fmt.Sprintf("%s/%06d", cmp.Or(b.By, session), b.n)
		var headers []string
		if b.n%2 == 0 {
			headers = []string{"Idempotency-Key", text}
		}
		m := Say(b.t, node, session, "user", text, headers...)
		b.said[session] = append(b.said[session], saidMessage{session, m.ID, string(m.Content)})
	}
}

// Check looks for everything at every node: once, and nothing else.
func (b *Book) Check(urls ...string) {
	b.t.Helper()
	for session, said := range b.said {
		for _, u := range urls {
			checkSession(b.t, u, session, said)
		}
	}
}

// CheckContents is Check without names: for messages that were named by their
// dot and got another one.
func (b *Book) CheckContents(urls ...string) {
	b.t.Helper()
	for session, said := range b.said {
		for _, u := range urls {
			count := map[string]int{}
			for _, m := range Messages(b.t, u, "default", session) {
				count[string(m.Content)]++
			}
			for _, m := range said {
				if count[m.content] != 1 {
					b.t.Errorf("%s, session %s: %s is there %d times, want once", u, session, m.content, count[m.content])
				}
				delete(count, m.content)
			}
			if len(count) > 0 {
				b.t.Errorf("%s, session %s: nobody wrote %v", u, session, count)
			}
		}
	}
}

// Remove deletes a directory with what is in it.
func Remove(t testing.TB, path string) {
	t.Helper()
	if err := os.RemoveAll(path); err != nil {
		t.Fatal(err)
	}
}

// CopyTo copies a directory.
func CopyTo(t testing.TB, to, from string) {
	t.Helper()
	if err := os.CopyFS(to, os.DirFS(from)); err != nil {
		t.Fatal(err)
	}
}

// LooksTheSame makes a restored store look like the original one, as a snapshot
// below the file system does. The nodes' origin lies in the store and stays.
func LooksTheSame(t testing.TB, dir string) {
	t.Helper()
	s, err := store.Open(store.DefaultOptions(dir))
	if err != nil {
		t.Fatal(err)
	}
	if err := s.AdoptIdentity(); err != nil {
		t.Error(err)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}
