package openaiapi_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

// records is the node's own part of a store. It reports each commit.
type records struct {
	mu      sync.Mutex
	store   *enginetest.Store
	commits chan struct{}
}

func newRecords() *records {
	return &records{store: enginetest.NewStore(), commits: make(chan struct{}, 10)}
}

func (r *records) View(read func(session.Reader) error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return read(r.store)
}

func (r *records) Update(_ context.Context, change func(session.Tx) error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.commits <- struct{}{}
	return change(r.store)
}

// snapshot returns what a power cut would leave.
func (r *records) snapshot(f *fixture) map[string][]byte {
	all := map[string][]byte{}
	f.check(r.View(func(store session.Reader) error {
		for entry, err := range store.Scan(nil, nil, false) {
			f.check(err)
			all[string(entry.Key)] = entry.Value
		}
		return nil
	}))
	return all
}

func TestSlowQuestionSurvivesAPowerCut(t *testing.T) {
	t.Parallel()
	for ending, want := range map[string]string{"power cut": "one A brakes", "answered": "one A brakes A", "erased": ""} {
		t.Run(ending, func(t *testing.T) {
			f, own := newFixture(t), newRecords()
			f.options.Records = own
			f.start()
			f.ask("one", nil, "Causeway-Session", "s").is(200)
			if len(own.commits) > 0 {
				t.Fatal("a fast turn has a second commit")
			}
			resume, ended := f.pause(), make(chan struct{})
			ctx, leave := context.WithCancel(t.Context())
			defer leave()
			go func() {
				defer close(ended)
				f.send(ctx, "POST", "/chat/completions", object{"model": "chat", "stream": true, "messages": []object{says("user", "brakes")}}, "Causeway-Session", "s")
			}()
			<-own.commits
			onDisk := own.snapshot(f)
			f.shows("s", "one A")
			if ending == "answered" {
				resume()
			} else {
				leave()
				f.check(f.server.HTTP.Shutdown(t.Context()))
			}
			<-ended
			if ending == "answered" {
				<-own.commits
				if left := own.snapshot(f); len(left) > 0 {
					t.Fatalf("the turn has left %q", left)
				}
			}
			next := newRecords()
			for key, value := range onDisk {
				f.check(next.store.Put([]byte(key), value))
			}
			f.options.Records = next
			f.start()
			if ending == "erased" {
				f.do("DELETE", "sessions/s", nil).is(200)
			}
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			f.server.RecoverQuestions(ctx)
			if left := next.snapshot(f); len(left) > 0 {
				t.Fatalf("the start has left %q", left)
			}
			if ending == "erased" {
				f.get("sessions/s").is(410)
				return
			}
			f.shows("s", want)
			if ending == "power cut" {
				f.get("sessions/s").is(200, `"waiting.failed":"yes"`)
			}
		})
	}
}
