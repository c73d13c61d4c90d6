package e2e

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

// Another program has taken every free byte, the node's reserve included.
//
//test:norace writes a large store
//test:system runs nodes as processes
func TestErasureOnADiskWithoutAFreeByte(t *testing.T) {
	t.Parallel()
	dir := storetest.OnSmallDisk(t, "250m")
	if dir == "" {
		return
	}
	p := loneEdge(t, filepath.Join(dir, "till"))
	texts, kept := confide(t, p.URL(), "ann"), confide(t, p.URL(), "bob")
	awaitOnDisk(t, p, "", texts, true)
	talkMuch(t, p.URL(), "long", 500)
	if err := os.WriteFile(filepath.Join(dir, "other"), make([]byte, 250<<20), 0o600); !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("the disk is not full: %v", err)
	}
	answers := func(want int) func() bool {
		return func() bool {
			status, _ := e2etest.Try(t, p.URL()+e2etest.Sessions, map[string]any{}, nil)
			return status == want
		}
	}
	e2etest.Await(t, "refusals", answers(507))
	e2etest.Call(t, "DELETE", p.URL()+e2etest.Sessions+"/ann", nil, 200, nil)
	awaitOnDisk(t, p, "", texts, false)
	e2etest.Call(t, "DELETE", p.URL()+e2etest.Sessions+"/long", nil, 200, nil)
	e2etest.Await(t, "room for writes", answers(201))
	awaitOnDisk(t, p, "", kept, true)
}
