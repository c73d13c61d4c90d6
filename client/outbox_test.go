package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
)

// runOutbox sends until want messages were told of.
func runOutbox(t testing.TB, o *Outbox, want int) (sent []Sent) {
	t.Helper()
	ctx, enough := context.WithCancel(t.Context())
	defer enough()
	err := o.Run(ctx, func(s Sent) {
		sent = append(sent, s)
		if len(sent) == want {
			enough()
		}
	})
	if !errors.Is(err, context.Canceled) {
		t.Fatalf("Run = %v", err)
	}
	return sent
}

func openOutbox(t testing.TB, c *Client, dir string) *Outbox {
	t.Helper()
	o, err := OpenOutbox(c, dir)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// Messages are taken while no node answers, over restarts of the program, and are
// in the session once, in their order, with answers lost on the way.
func TestOutbox(t *testing.T) {
	t.Parallel()
	svc := &httpapitest.Service{}
	var up atomic.Bool
	lossy := &loses{Handler: fake(svc), path: "/messages"}
	lossy.left.Store(5)
	c, _ := dial(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !up.Load() {
			panic(http.ErrAbortHandler)
		}
		lossy.ServeHTTP(w, r)
	}))
	dir := filepath.Join(t.TempDir(), "outbox")
	s := c.Session("default", "new") // nobody has opened it
	s.Actor = "till 4"
	for i := range 12 { // each in a program of its own
		id, err := openOutbox(t, c, dir).Append(s, Draft{Role: "user", Text: fmt.Sprint("<", i, ">")})
		if err != nil || id == "" {
			t.Fatal(id, err)
		}
	}
	// One that was killed while it wrote.
	if err := os.WriteFile(filepath.Join(dir, "13.json"+unfinished), []byte("half"), 0o600); err != nil {
		t.Fatal(err)
	}
	o := openOutbox(t, c, dir)
	if o.Len() != 12 {
		t.Fatalf("%d messages wait, want 12", o.Len())
	}
	up.Store(true)
	for _, one := range runOutbox(t, o, 7) {
		if one.Err != nil {
			t.Error(one)
		}
	}
	// Damage is told, not passed over.
	if err := os.WriteFile(filepath.Join(dir, "99.json"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := OpenOutbox(c, dir); err == nil || !strings.Contains(err.Error(), "99.json is damaged") {
		t.Errorf("damaged file: %v", err)
	}
	if err := os.Remove(filepath.Join(dir, "99.json")); err != nil {
		t.Fatal(err)
	}
	o = openOutbox(t, c, dir)
	runOutbox(t, o, o.Len())
	i := 0
	for m, err := range s.Messages(t.Context()) {
		if err != nil || TextOf(m.Content) != fmt.Sprint("<", i, ">") || m.Actor != "till 4" {
			t.Fatalf("message %d = %+v, %v", i, m, err)
		}
		i++
	}
	files, err := filepath.Glob(filepath.Join(dir, "[0-9]*"))
	if err != nil || i != 12 || len(files) != 0 {
		t.Errorf("%d messages, want 12; %d files are left, %v", i, len(files), err)
	}
}

// What was removed and came back, after a power cut, has no second effect.
func TestOutboxSendsAgain(t *testing.T) {
	t.Parallel()
	c, _ := dial(t, fake(&httpapitest.Service{}))
	dir, saved := t.TempDir(), t.TempDir()
	s := opened(t, c)
	o := openOutbox(t, c, dir)
	for _, d := range []Draft{{Role: "user", Text: "a&b"}, {Role: "user", Content: []byte(`{ "a": [1.0] }`)}} {
		if _, err := o.Append(s, d); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.CopyFS(saved, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	for _, o := range []*Outbox{o, openOutbox(t, c, saved)} {
		for _, sent := range runOutbox(t, o, 2) {
			if sent.Err != nil {
				t.Error(sent)
			}
		}
	}
	if doc, err := s.Document(t.Context()); err != nil || doc.MessageCount != 2 {
		t.Errorf("%d messages, %v; want 2", doc.MessageCount, err)
	}
}

// A refused message is told and let go; faults of the node are waited out.
func TestOutboxRefusals(t *testing.T) {
	t.Parallel()
	faults := []error{refusal.ErrDiskReserve, errors.New("bug"), refusal.ErrReadOnly}
	svc := &httpapitest.Service{Fail: func(cmd session.Command) error {
		if _, ok := cmd.Do.(session.Append); !ok || len(faults) == 0 {
			return nil
		}
		err := faults[0]
		faults = faults[1:]
		return err
	}}
	c, _ := dial(t, fake(svc))
	s := opened(t, c)
	o := openOutbox(t, c, "")
	nobody := "nobody"
	for _, d := range []Draft{
		{Role: "user", Text: "1"}, {Role: "user", Text: "2", Parent: &nobody}, {Role: "user", Text: "3"},
	} {
		if _, err := o.Append(s, d); err != nil {
			t.Fatal(err)
		}
	}
	sent := runOutbox(t, o, 3)
	if sent[0].Err != nil || !IsCode(sent[1].Err, "unknown_parent") || sent[2].Err != nil || o.Len() != 0 {
		t.Errorf("sent %+v, %d wait", sent, o.Len())
	}
}

func TestOutboxIsBounded(t *testing.T) {
	t.Parallel()
	c, _ := dial(t, away502)
	o := openOutbox(t, c, "")
	o.queues.bytes = MaxOutboxBytes - 200<<10
	s := c.Session("default", "s")
	for n, d := range []Draft{
		{Role: "user", Text: strings.Repeat("x", 100<<10)}, {Role: "user", Text: strings.Repeat("x", 95<<10)},
		{Role: "user", Text: "small"}, {Role: "user", Text: "too much"},
	} {
		if _, err := o.Append(s, d); errors.Is(err, ErrOutboxFull) != (n == 3) {
			t.Errorf("message %d: %v", n, err)
		}
	}
}
