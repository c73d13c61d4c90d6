package node_test

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/vclock"
)

// Writes that a client sends without waiting for answers are made in their order, also to a session
// that is ahead of its space, and whichever comes first to the node.
func TestPipelinedWritesAhead(t *testing.T) {
	t.Parallel()
	_, edge := withAhead(t)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	var line lifecycle.Line
	want := []string{`"hello"`}
	places := make([]*lifecycle.Place, 64)
	for i := range places {
		places[i] = line.Join(ctx)
		want = append(want, fmt.Sprintf(`"%d"`, i))
	}
	var all sync.WaitGroup
	for i, place := range slices.Backward(places) {
		all.Go(func() {
			defer place.Leave()
			cmd := session.Command{Space: "default", Session: "s", Do: say(fmt.Sprint(i))}
			if _, err := edge.Write(place, cmd, service.Local); err != nil {
				t.Errorf("write %d: %v", i, err)
			}
		})
	}
	all.Wait()
	if got := texts(t, edge, "s"); !slices.Equal(got, want) {
		t.Errorf("the edge shows %s, want %s", got, want)
	}
}

// Writers at one session that is ahead of its space are not refused because of each other, and read what they wrote.
func TestWritersSideBySideAhead(t *testing.T) {
	t.Parallel()
	_, edge := withAhead(t)
	var all sync.WaitGroup
	for writer := range 8 {
		all.Go(func() {
			for i := range 50 {
				_, leave, err := edge.Visit(t.Context(), "default", "s")
				if err != nil {
					t.Error(err)
					return
				}
				id := fmt.Sprint("m", writer, "-", i)
				do := session.Append{Messages: []session.Draft{{ID: id, Role: "user", Content: []byte(`"x"`)}}}
				_, err = edge.Write(t.Context(), session.Command{Space: "default", Session: "s", Do: do}, service.Local)
				if has, bad := edge.HasMessage("default", "s", id); !has {
					t.Errorf("message %s is not shown: %v, %v", id, err, bad)
				}
				leave()
			}
		})
	}
	all.Wait()
}

// partOf is an edge that has the beginning of a session, which then came ahead of its space.
func partOf(t *testing.T, core *node.Node, dir string) (edge *node.Node, stop func()) {
	t.Helper()
	edge, link, stop := newEdge(t, core, 2*uplink.AheadOps, dir)
	if _, refused, err := edge.Ingest(t.Context(), framesOf(t, core, 2)[:1], nil); errors.Join(append(refused, err)...) != nil {
		t.Fatal(refused, err)
	}
	bringAhead(t, edge, link)
	return edge, stop
}

// After a restart without a core an edge does not show an old part of a session without what was written here since.
func TestPartAheadThenOffline(t *testing.T) {
	t.Parallel()
	dir, core := t.TempDir(), withSession(t)
	edge, stop := partOf(t, core, dir)
	write(t, edge, "s", say("from the edge"))
	stop()
	edge, link, _ := newEdge(t, core, 2*uplink.AheadOps, dir)
	if _, _, err := edge.Visit(t.Context(), "default", "s"); !errors.Is(err, refusal.ErrSessionAway) {
		t.Errorf("without a core the edge says %v, want that the session is away", err)
	}
	for id, want := range map[string]error{"s": refusal.ErrSessionAway, "unknown": session.ErrNoSession} {
		if err := edge.LookByRedis(t.Context(), "default", func(r session.Reader) error {
			_, _, err := views.Messages(r, "default", id, session.Query{Limit: 10})
			return err
		}); !errors.Is(err, want) {
			t.Errorf("a client of Redis reads %s: %v, want %v", id, err, want)
		}
	}
	batch := []session.Command{{Space: "default", Session: "s", Do: say("upon the old part")}}
	if _, err := edge.WriteAll(t.Context(), batch, service.Local); !errors.Is(err, refusal.ErrSessionAway) {
		t.Errorf("a batch, or a client of Redis, writes to it: %v, want that the session is away", err)
	}
	bringAhead(t, edge, link)
	if got, want := texts(t, edge, "s"), []string{`"hello"`, `"from the edge"`}; !slices.Equal(got, want) {
		t.Errorf("the edge shows %s, want %s", got, want)
	}
}

// A file is kept that is named by a message which waits for the rest of its session.
func TestFileOfSessionAhead(t *testing.T) {
	t.Parallel()
	dir, core := t.TempDir(), withSession(t)
	edge, _ := partOf(t, core, dir)
	f, err := edge.Files().PutFile(t.Context(), "default", "s", strings.NewReader("a photo"), "")
	if err != nil {
		t.Fatal(err)
	}
	content := fmt.Appendf(nil, `[{"type":"file","file":{"file_id":%q}}]`, f.ID)
	write(t, edge, "s", session.Append{Messages: []session.Draft{{Role: "user", Content: content}}})
	stored, err := filepath.Glob(filepath.Join(dir, "files", "*", "sha256-*"))
	if err != nil || len(stored) == 0 {
		t.Fatalf("files %v, %v", stored, err)
	}
	for _, path := range stored {
		if old := time.Now().Add(-48 * time.Hour); os.Chtimes(path, old, old) != nil {
			t.Fatalf("%s keeps its time", path)
		}
	}
	if left, err := edge.TidyFiles("default", "s"); left != 1 || err != nil {
		t.Errorf("%d files are left, %v, want one", left, err)
	}
}

// The upload has seen the redaction, although the store of the edge has not.
func TestUploadToSessionAheadWaitsForItsMessage(t *testing.T) {
	t.Parallel()
	core := withSession(t)
	write(t, core, "s", session.Append{Messages: []session.Draft{{ID: "pin", Role: "user", Content: []byte(`"1234"`)}}})
	write(t, core, "s", session.RedactMessage{ID: "pin"})
	err := core.Update(t.Context(), func(tx session.Tx) error {
		version, err := session.Vector(tx, "default", "s")
		if err == nil {
			_, err = retention.Scrub(tx, "default", "s", version, 100)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	edge, link, _ := newEdge(t, core, 2*uplink.AheadOps, t.TempDir())
	bringAhead(t, edge, link)
	if _, err := edge.Files().PutFile(t.Context(), "default", "s", strings.NewReader("a photo"), ""); err != nil {
		t.Fatal(err)
	}
	exchange(t, edge, core)
	if list, err := edge.Files().Files(t.Context(), "default", "s"); len(list) != 1 || err != nil {
		t.Errorf("the edge lists %v, %v, want the upload", list, err)
	}
}

// However much is written at an edge to a session that is ahead of its space, what others write to it comes too.
func TestMuchWrittenAhead(t *testing.T) {
	t.Parallel()
	core, edge := withAhead(t)
	long := strings.Repeat("x", 200_000)
	for range 25 {
		write(t, edge, "s", say(long))
	}
	write(t, core, "s", say("later"))
	await(t, edge, "s", "the edge shows what was written at the core since", func() bool { return slices.Contains(texts(t, edge, "s"), `"later"`) })
}

// Those who follow a space hear at once of all that is written at the edge, and clients of Redis see it.
func TestFollowersAhead(t *testing.T) {
	t.Parallel()
	_, edge := withAhead(t)
	write(t, edge, "s", say("from the edge"))
	write(t, edge, "new", session.OpenSession{})
	changes, _, err := edge.Changes(t.Context(), "default", "", vclock.Vector{}, 100, 0)
	if err != nil || len(changes) != 2 {
		t.Errorf("followers are told %d changes, %v; want 2", len(changes), err)
	}
	err = edge.LookByRedis(t.Context(), "default", func(r session.Reader) error {
		found, _, err := views.Messages(r, "default", "s", session.Query{Limit: 10})
		if len(found) != 2 {
			t.Errorf("clients of Redis see %d messages, want 2", len(found))
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

// Each run writes under a new origin. All their messages are shown, however these origins sort.
func TestWritesAheadOfManyRuns(t *testing.T) {
	t.Parallel()
	dir, core := t.TempDir(), withSession(t)
	want := []string{`"hello"`}
	for run := range 7 {
		edge, link, stop := newEdge(t, core, 2*uplink.AheadOps, dir)
		bringAhead(t, edge, link)
		if got := texts(t, edge, "s"); !slices.Equal(got, want) {
			t.Fatalf("run %d shows %s, want %s", run, got, want)
		}
		write(t, edge, "s", say(fmt.Sprint(run)))
		want = append(want, fmt.Sprintf(`"%d"`, run))
		stop()
	}
}

// An opening that waits for the core's answer does not count as a write in progress.
func TestOpeningAheadKeepsNobodyOut(t *testing.T) {
	t.Parallel()
	core, edge := withAhead(t)
	inside := make(chan int, 1)
	edge.AskThrough(func(ctx context.Context, _ string, data []byte) (answer []byte, err error) {
		if strings.Contains(string(data), "brand-new") {
			status, err := edge.Status(ctx)
			if err != nil {
				t.Error(err)
			}
			inside <- status.Intake.Inside
		}
		core.AnswerSession(data, "inbox", func(_ string, data []byte) error {
			answer = data
			return nil
		})
		return answer, nil
	})
	r := httptest.NewRequest("POST", "http://127.0.0.1/v1/spaces/default/sessions", strings.NewReader(`{"id":"brand-new"}`))
	r.RemoteAddr = "127.0.0.1:5"
	r.Header.Set("Content-Type", "application/json")
	w := httptest.NewRecorder()
	httpapi.Handler(edge, nil).ServeHTTP(w, r)
	if w.Code != 201 || len(inside) == 0 {
		t.Fatalf("status %d after %d questions to the core: %s", w.Code, len(inside), w.Body)
	}
	if got := <-inside; got != 0 {
		t.Errorf("%d writes were in progress while the core was asked", got)
	}
}
