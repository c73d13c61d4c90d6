package main

import (
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/session"
)

// wideStore gives a store at an edge without a core, and the edge's address. So many origins have written the key k
// that its versions are short.
func wideStore(t *testing.T) (s *store, node string) {
	t.Helper()
	cfg := edge.DefaultConfig()
	cfg.Data, cfg.API, cfg.Core, cfg.Clock.Chrony = filepath.Join(t.TempDir(), "edge"), "127.0.0.1:0", nil, "off"
	for run := 0; ; run++ {
		e, err := edge.Open(context.Background(), cfg, "test", e2etest.LogOf(t))
		if err != nil {
			t.Fatal(err)
		}
		running := e2etest.Start(e.Run)
		stop := sync.OnceFunc(func() { running.End(t) })
		t.Cleanup(stop)
		c, err := client.New(e.URL())
		if err != nil {
			t.Fatal(err)
		}
		s = &store{client: c, space: "default"}
		if err := s.write(t.Context(), []change{{key: "k", data: []byte{byte(run)}}}); err != nil {
			t.Fatal(err)
		}
		if run == session.WideVersion {
			return s, e.URL()
		}
		stop()                                                 // it writes the checkpoints that are due
		e2etest.Remove(t, filepath.Join(cfg.Data, "identity")) // the node takes a new origin
	}
}

// One state of a key has a long ETag and several short ones. Each is good until the key changes, and none after that.
func TestShortETags(t *testing.T) {
	t.Parallel()
	s, node := wideStore(t)
	read := func() *entry {
		t.Helper()
		e, err := s.get(t.Context(), "k")
		if err != nil || e == nil || !strings.HasPrefix(e.version, "~") {
			t.Fatalf("get = %+v, %v; want a short ETag", e, err)
		}
		return e
	}
	write := func(c change, want error) {
		t.Helper()
		c.key = "k"
		if err := s.write(t.Context(), []change{c}); !errors.Is(err, want) {
			t.Fatalf("write of %q, remove %v, with ETag %s: %v, want %v", c.data, c.remove, c.etag, err, want)
		}
	}
	given := func() string { return read().version }
	long := func() string {
		var digest struct{ Version string }
		e2etest.Call(t, "GET", node+client.Path(s.space, name("k"), "/digest"), nil, http.StatusOK, &digest)
		return digest.Version
	}
	otherShort := func() string { // it lists what its checkpoint has too
		short, err := session.ParseVersion(given())
		whole, errLong := session.ParseVersion(long())
		if err := errors.Join(err, errLong); err != nil {
			t.Fatal(err)
		}
		short.Beyond = whole.Beyond
		return short.String()
	}

	stale := []string{session.Version{Checkpoint: session.CheckpointID{1}}.String(), "~nonsense", "nonsense"}
	for _, form := range []func() string{given, long, otherShort} {
		etag := form()
		write(change{data: []byte(etag), etag: etag}, nil)
		if got := string(read().data); got != etag {
			t.Errorf("the key has %q, want %q", got, etag)
		}
		stale = append(stale, etag)
	}
	before := given()
	for _, etag := range stale {
		write(change{data: []byte("stale"), etag: etag}, errMoved)
		write(change{remove: true, etag: etag}, errMoved)
	}
	if after := given(); after != before {
		t.Errorf("ETag %s after writes that were refused, %s before them", after, before)
	}
	write(change{remove: true, etag: long()}, nil)
	if e, err := s.get(t.Context(), "k"); e != nil || err != nil {
		t.Errorf("get after the removal = %+v, %v", e, err)
	}
}
