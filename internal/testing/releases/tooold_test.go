package releases

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

// An old edge clears and writes offline while another site writes. The upgraded core refuses that edge, and lists it
// as too old. After one upgrade of the edge, all nodes agree and have every write. A second old edge is stolen, and
// gets the order to erase itself although the core refuses it.
//
//test:norace runs the shipped program
func TestTooOldEdgeLosesNothing(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"0.4.0", "0.7.0"} { // the first one clears a session by forgetting it
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			checkTooOldEdge(t, Numbered(version))
		})
	}
}

func checkTooOldEdge(t *testing.T, r Release) {
	f := foundFleet(t, r.build(t), "eu")
	office := f.addEdge("office", "eu")
	shop := f.addEdge("shop", "eu")
	stolen := f.addEdge("stolen", "eu")
	for _, id := range []string{"ann", "bob", "cy", "di"} {
		open(t, office.URL()+e2etest.Sessions, id, id)
		e2etest.Say(t, office.URL(), id, "user", "old")
	}
	e2etest.Converge(t, "default", urlsOf(f.nodes())...)

	f.stop(f.cores...)
	replaceHistory(t, shop, "ann", "shop's summary")
	e2etest.Say(t, shop.URL(), "ann", "user", "shop offline")
	typeWord(t, shop, "di", "offline")
	f.upgrade(office)
	e2etest.Say(t, office.URL(), "ann", "user", "office offline")
	typeWord(t, office, "di", "office")

	f.startUpgraded(f.cores...)
	current := slices.Concat(f.cores, []*e2etest.Process{office})
	f.awaitRefused(shop)
	f.awaitRefused(stolen)
	replaceHistory(t, shop, "cy", "shop refused")
	typeWord(t, shop, "di", "refused")
	e2etest.Say(t, office.URL(), "cy", "user", "office online")
	var erasure service.ErasedInSpace
	e2etest.Call(t, "POST", f.cores[0].URL()+"/v1/spaces/default/erasures", object{"label": "user=bob"}, 200, &erasure)
	f.awaitErased(current, "bob")
	f.awaitErasureState(erasure.ID, shop, "too_old")

	f.eraseStolenEdge(stolen)

	f.upgrade(shop)
	current = append(current, shop)
	f.awaitMessages(current, "ann", "shop's summary", "shop offline", "office offline")
	f.awaitMessages(current, "cy", "shop refused", "office online")
	f.awaitErased(current, "bob")
	f.checkExportsEqual(current...)
	f.checkText(current, "di", "offline", "refused", "office")
	f.awaitEdgeState(shop, "connected")
	f.awaitErasureState(erasure.ID, shop, "pending", "finished")
}

// All nodes of a core of 0.7.0 stop, and start with today's binary. The core has all its data, without help from the edge.
//
//test:norace runs the shipped program
func TestTooOldCoreUpgradesAllAtOnce(t *testing.T) {
	t.Parallel()
	f := foundFleet(t, Numbered("0.7.0").build(t), "eu")
	shop := f.addEdge("shop", "eu")
	open(t, shop.URL()+e2etest.Sessions, e2etest.SharedSession, "all")
	e2etest.Converge(t, "default", urlsOf(f.nodes())...)
	awaitClearingInPlace(t, urlsOf(f.nodes())...)
	load := e2etest.StartChaos(t, 1, f.nodes()...)
	f.exchangeKindsOfWrite("before", f.cores[1], shop, f.cores[2])
	load.Tally.Await(t, "all", 200)
	load.Finish()
	e2etest.Converge(t, "default", urlsOf(f.nodes())...)
	open(t, shop.URL()+e2etest.Sessions, "ann", "ann")
	e2etest.Say(t, shop.URL(), "ann", "user", "before the stop", "Causeway-Durability", "core")

	f.stop(f.cores...)
	e2etest.Say(t, shop.URL(), "ann", "user", "without a core")
	f.stop(shop)
	f.startUpgraded(f.cores...)
	f.awaitMessages(f.cores, "ann", "before the stop")
	load.Check(urlsOf(f.cores)...)
	f.checkExportsEqual(f.cores...)

	shop.Start()
	f.awaitRefused(shop)
	e2etest.Say(t, f.cores[0].URL(), "ann", "user", "at the new core")
	f.upgrade(shop)
	f.awaitMessages(f.nodes(), "ann", "before the stop", "without a core", "at the new core")
	f.checkKindsOfWrite("before")
	f.checkExportsEqual(f.nodes()...)
}

// An edge that is upgraded before its core of 0.7.0 does not attach, and says why. Its writes arrive after the upgrade
// of the core. An edge with a certificate finds that out at its attach, and one without at its hello.
//
//test:norace runs the shipped program
func TestEdgeWaitsForTooOldCore(t *testing.T) {
	t.Parallel()
	old := Numbered("0.7.0").build(t)
	for _, withCertificate := range []bool{false, true} {
		t.Run(fmt.Sprint("certificate=", withCertificate), func(t *testing.T) {
			t.Parallel()
			dir, nats := t.TempDir(), porttest.Address(t)
			hub, till := certifiedNode(t, dir, "core", "core-1", nats), certifiedNode(t, dir, "edge", "till-1", nats)
			if withCertificate {
				administer(t, old, hub.Data, "cluster", "found", "acme", "--name", "core-1")
			}
			hub.Start(old)
			if withCertificate {
				admit(t, old, hub, till.Data, "--spaces", "default")
			}
			till.Start(today(t))
			e2etest.Await(t, "the edge to say that its core is too old", func() bool {
				return strings.Contains(e2etest.Page(t, till.URL+"/v1/status"), "upgrade the core first")
			})
			open(t, till.URL+e2etest.Sessions, "ann", "ann")
			e2etest.Say(t, till.URL, "ann", "user", "without a core")

			hub.Stop()
			hub.Start(today(t))
			awaitAttached(t, till.URL)
			converge(t, hub, till)
			if got := e2etest.Messages(t, hub.URL, "default", "ann"); len(got) != 1 {
				t.Errorf("the core has %q, want the edge's message", e2etest.Texts(got))
			}
		})
	}
}

// replaceHistory clears a session and appends a message, as an adapter does.
func replaceHistory(t *testing.T, node *e2etest.Process, session, text string) {
	t.Helper()
	send(t, "POST", node.URL()+"/v1/spaces/default/batch", `{"writes": [{"session": %q, "type": "clear"},
		{"session": %[1]q, "type": "append", "body": {"role": "user", "content": %q}}]}`, session, text)
}

// awaitRefused waits until an edge says that it must be upgraded, and all core nodes list the edge as too old.
func (f *fleet) awaitRefused(edge *e2etest.Process) {
	f.t.Helper()
	e2etest.Await(f.t, edge.Config.Node+" to say that it is too old", func() bool {
		return strings.Contains(e2etest.Page(f.t, edge.URL()+"/v1/status"), "older than 0.8.0; upgrade it")
	})
	f.awaitEdgeState(edge, "too_old")
}

// awaitEdgeState waits until each core node lists an edge in that state.
func (f *fleet) awaitEdgeState(edge *e2etest.Process, state string) {
	f.t.Helper()
	for _, core := range f.cores {
		e2etest.Await(f.t, core.Config.Node+" to list "+edge.Config.Node+" as "+state, func() bool {
			var cluster struct{ Edges []service.EdgeStatus }
			e2etest.Call(f.t, "GET", core.URL()+"/v1/cluster", nil, 200, &cluster)
			return slices.ContainsFunc(cluster.Edges, func(e service.EdgeStatus) bool { return e.Node == edge.Config.Node && e.State == state })
		})
	}
}

// awaitErasureState waits until the erasure report of each core node lists an edge in one of the states.
func (f *fleet) awaitErasureState(erasure string, edge *e2etest.Process, states ...string) {
	f.t.Helper()
	for _, core := range f.cores {
		e2etest.Await(f.t, core.Config.Node+" to report "+edge.Config.Node+" as "+strings.Join(states, " or "), func() bool {
			var report service.ErasureReport
			e2etest.Do(f.t, "GET", core.URL()+"/v1/spaces/default/erasures/"+erasure, nil, &report)
			return slices.ContainsFunc(report.Nodes, func(n service.ErasureNode) bool {
				return n.Node == edge.Config.Node && slices.Contains(states, n.State)
			})
		})
	}
}

// eraseStolenEdge revokes a running edge with the order to erase it, and checks that the edge destroys its store.
func (f *fleet) eraseStolenEdge(edge *e2etest.Process) {
	t := f.t
	t.Helper()
	manifest := filepath.Join(edge.Config.Data, "db", "MANIFEST")
	_, err := os.Stat(manifest)
	must(t, err)
	ended := edge.MayEnd()
	f.administer("cluster", "revoke", edge.Config.Node, "--erase", "--yes")
	e2etest.Await(t, "the stolen edge to end", func() bool { return len(ended) > 0 })
	err = <-ended
	if exit, ok := errors.AsType[*exec.ExitError](err); !ok || exit.ExitCode() != 2 {
		t.Errorf("the stolen edge ends with %v, want status 2", err)
	}
	if _, err := os.Stat(manifest); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the store of the stolen edge is not gone: %v", err)
	}
	e2etest.Await(t, "the core to list the order as delivered", func() bool {
		return strings.Contains(f.administer("cluster", "nodes"), "erase delivered")
	})
}

// The last release refuses a store that today's build has opened, and changes nothing in it.
//
//test:norace runs the shipped program
func TestLastReleaseRefusesTodaysStore(t *testing.T) {
	t.Parallel()
	old, edge := Last.Binary(t), NewEdge(t, "till")
	open(t, edge.Start(today(t)).URL+e2etest.Sessions, "ann", "ann")
	e2etest.Say(t, edge.URL, "ann", "user", strings.Repeat("again ", 100))
	edge.Stop()
	before := storetest.ReadFiles(t, edge.Data)
	ctx, cancel := context.WithTimeout(t.Context(), e2etest.Timeout)
	defer cancel()
	said, err := exec.CommandContext(ctx, old, "edge", "--name", "till", "--data", edge.Data, "--core", "",
		"--api", "127.0.0.1:0", "--clock.chrony", "off").CombinedOutput()
	if err == nil || !bytes.Contains(said, []byte("needs causeway 0.9.0 or later. Nothing was changed")) {
		t.Errorf("the last release ends with %v, and says %s", err, said)
	}
	if !maps.EqualFunc(before, storetest.ReadFiles(t, edge.Data), bytes.Equal) {
		t.Error("the last release has changed the store")
	}
}
