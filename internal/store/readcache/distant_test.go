package readcache_test

import (
	"reflect"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/readcache"
)

// sayAt appends messages at a time, in milliseconds after the site's start. The first one replies to parent, unless that is empty.
func (s *site) sayAt(ms uint64, parent string, lines ...string) {
	s.t.Helper()
	var do session.Append
	for _, line := range lines {
		do.Messages = append(do.Messages, draftOf(line))
	}
	if parent != "" {
		do.Messages[0].Parent = &parent
	}
	if s.now.Wall = start + ms; s.try(do) == nil {
		s.t.Fatalf("refused: %s", lines)
	}
}

// An op may change how a message is shown without a write to the records of that message. Drawn histories seldom have these cases.
func TestChangesFromADistance(t *testing.T) {
	t.Parallel()
	const (
		user      = `{"role":"user","content":"Here."}`
		assistant = `{"role":"assistant","content":"There."}`
		calls     = `"role":"assistant","tool_calls":[{"id":"c","type":"function","function":{"name":"find","arguments":"{}"}}]}`
		result    = `{"role":"tool","tool_call_id":"c","content":"shelf 3"}`
	)
	// Each case prepares site a, and returns the change. Sites a and b have the question "q", and c has nothing.
	for name, prepare := range map[string]func(a, b, c *site) func(){
		"the owner had moved earlier": func(a, b, c *site) func() {
			c.pull(a, 100)
			c.sayAt(100, "", user)
			a.sayAt(200, "", assistant, assistant, assistant)
			b.sayAt(300, "", user)
			a.pull(b, 100)
			return func() { a.pull(c, 100) }
		},
		"the session was opened as a chat": func(a, b, c *site) func() {
			c.try(session.OpenSession{Order: session.Chat})
			b.sayAt(100, "", user)
			a.sayAt(200, "", assistant)
			a.pull(b, 100)
			return func() { a.pull(c, 100) }
		},
		"an earlier call has the id": func(a, b, _ *site) func() {
			b.sayAt(100, "", "{"+calls)
			a.sayAt(200, "", "{"+calls, result, "{"+calls, result)
			return func() { a.pull(b, 100) }
		},
		"a replaced answer is finished": func(a, _, _ *site) func() {
			a.sayAt(100, "", "{"+calls, `{"id":"result",`+result[1:])
			a.sayAt(200, "q", assistant)
			return func() { a.sayAt(300, "result", assistant) }
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a, b, c := newSite(t, "a", newMemDisk(1<<20)), newSite(t, "b", newMemDisk(0)), newSite(t, "c", newMemDisk(0))
			a.now.Wall++ // c would have opened the session first
			a.try(session.OpenSession{})
			a.sayAt(10, "", `{"id":"q","role":"user","content":"Where?"}`)
			b.pull(a, 100)
			read := func() (got answer) {
				must(t, a.CachedView(func(v *readcache.View) (err error) {
					got, err = query{session: "s", Model: true, Repair: true}.compare(v)
					return err
				}))
				return got
			}
			change := prepare(a, b, c)
			before := read()
			if change(); reflect.DeepEqual(read(), before) {
				t.Errorf("nothing has changed: %+v", before)
			}
		})
	}
}
