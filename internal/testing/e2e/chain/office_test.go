package chain

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
	"github.com/causeway-sync/causeway/protocol"
)

// thin is a link over which what [chain.weighDown] writes takes some seconds.
var thin = linkproxy.State{Up: true, BytesPerSecond: 150_000}

// office prepares an edge that carries all spaces, and its link to the first core node.
func (c *chain) office(state linkproxy.State) (*e2etest.Process, *linkproxy.Proxy) {
	c.t.Helper()
	link := linkproxy.New("127.0.0.1:0", c.cores[0].Config.NATS, 1)
	link.Set(state)
	if err := link.Listen(c.t.Context()); err != nil {
		c.t.Fatal(err)
	}
	nodetest.Run(c.t, link.Run)
	office := c.edge("office", "*")
	office.Config.Core = []string{"nats://" + link.Addr()}
	return office, link
}

// fillNewOffice starts a head office behind a thin link. It checks that the office claims to have everything when it
// has, and no sooner.
func (c *chain) fillNewOffice() {
	t := c.t
	t.Helper()
	_, allOps := statusOf(t, c.cores[0]).history()
	office, link := c.office(thin)
	office.Start()
	await(t, "the office to attach", func() string { // an edge that has never heard of a core denies sessions
		if state := statusOf(t, office).Link.State; state != "attached" {
			return "its link is " + state
		}
		return ""
	})
	last := sessionAt(office, shop(c.shops-1), "visit")
	denied := false
	endReads := repeat(t, func() {
		status, code := e2etest.Do(t, "GET", last, nil, nil)
		if status == http.StatusNotFound && !denied {
			denied = true
			t.Errorf("GET %s: %d %s, but the session exists", last, status, code)
		}
	})
	backup := []string{"backup", filepath.Join(t.TempDir(), "office.backup"), "--strict", "--node", office.URL()}
	backupAt := protocol.MaxSpacesPerNode // from here on, all of the first part may have come
	await(t, "the office to be in sync", func() string {
		s := statusOf(t, office)
		shops, ops := s.history()
		holds := fmt.Sprintf("%d of %d shops and %d of %d ops, modes %+v", shops, c.shops, ops, allOps, s.Degraded)
		whole := shops == c.shops && ops == allOps
		switch {
		case s.InSync && whole:
			return ""
		case s.InSync:
			t.Fatalf("the office says in_sync with %s", holds)
		case !whole && shops >= backupAt:
			backupAt = shops + 500
			link.Set(linkproxy.State{Up: true, BytesPerSecond: thin.BytesPerSecond / 10})
			out, err := c.run(backup...)
			_, ops = statusOf(t, office).history()
			link.Set(thin)
			if ops < allOps && (err == nil || !strings.Contains(out, "PARTIAL")) {
				t.Errorf("backup --strict with %s: %v, want a failure with PARTIAL\n%s", holds, err, out)
			}
			t.Logf("backup --strict with %s: %v", holds, err)
		}
		return holds
	})
	endReads()

	e2etest.Call(t, "GET", last, nil, http.StatusOK, nil)
	e2etest.Call(t, "GET", sessionAt(office, shop(c.shops-1), "never"), nil, http.StatusNotFound, nil)
	e2etest.Call(t, "GET", sessionAt(office, shop(c.shops), "visit"), nil, http.StatusNotFound, nil)
	c.must(backup...)
}

// A restored head office does not show a session of its last space that was erased after the backup.
//
//test:norace runs the shipped program
func TestRestoredOfficeShowsNothingErased(t *testing.T) {
	t.Parallel()
	need.Full(t)
	c := newChain(t, 1)
	c.open(someShops)
	last := shop(c.shops - 1)
	say(t, sessionAt(c.cores[0], last, "visit"), "my card number")
	office, link := c.office(linkproxy.State{Up: true})
	office.Start()
	c.awaitHistory(office)
	awaitInSync(t, office)
	backup := filepath.Join(t.TempDir(), "office.backup")
	c.must("backup", backup, "--strict", "--node", office.URL())
	stop(t, office)

	c.weighDown() // the erasure comes after this
	e2etest.Call(t, "DELETE", sessionAt(c.cores[0], last, "visit"), nil, http.StatusOK, nil)
	e2etest.Remove(t, office.Config.Data)
	c.must("restore", backup, office.Config.Data)
	link.Set(thin)
	office.Start()
	erased := sessionAt(office, last, "visit") + "/messages"
	await(t, "the office to know of the erasure", func() string {
		status, code := e2etest.Do(t, "GET", erased, nil, nil)
		switch status {
		case http.StatusGone:
			return ""
		case http.StatusOK:
			t.Fatalf("the office shows the erased session, with modes %+v", statusOf(t, office).Degraded)
		}
		return fmt.Sprintf("%d %s", status, code)
	})
	awaitReady(t, office)
	awaitInSync(t, office)
	e2etest.Call(t, "GET", sessionAt(office, shop(c.shops-2), "visit"), nil, http.StatusOK, nil)
}
