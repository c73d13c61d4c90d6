package chain

import (
	"fmt"
	"net/http"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// Over a slow link, the first answer of the core takes a new head office several seconds. Meanwhile the office denies no
// session, and its backup is not whole.
//
//test:norace runs the shipped program
func TestNewOfficeWaitsForTheFirstAnswer(t *testing.T) {
	t.Parallel()
	need.Full(t)
	c := newChain(t, 1)
	c.open(someShops)
	office, link := c.office(linkproxy.State{Up: true, BytesPerSecond: 20_000})
	office.Start()
	await(t, "the answer to be on its way", func() string {
		if bytes := link.Stats(linkproxy.FromTarget).Bytes; bytes < 10_000 { // more than a greeting
			return fmt.Sprintf("the core has sent %d bytes", bytes)
		}
		return ""
	})
	last := sessionAt(office, shop(c.shops-1), "visit")
	backup := filepath.Join(t.TempDir(), "office.backup")
	await(t, "the office to attach", func() string {
		status, code := e2etest.Do(t, "GET", last, nil, nil)
		if status == http.StatusNotFound {
			t.Errorf("GET %s: %d %s, but the session exists", last, status, code)
		}
		out, err := c.run("backup", backup, "--strict", "--node", office.URL())
		s := statusOf(t, office)
		if shops, _ := s.history(); err == nil && shops < c.shops {
			t.Errorf("backup --strict succeeds with %d of %d shops: %s", shops, c.shops, out)
		}
		if s.Link.State == "attached" || t.Failed() {
			return ""
		}
		return "its link is " + s.Link.State
	})
}
