package releases

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/tool/launch"
)

// fleet is a founded cluster that a release has set up. A test upgrades its nodes to today's binary.
type fleet struct {
	t        *testing.T
	released string                        // the binary with which each node begins
	regions  map[string][]*e2etest.Process // the core nodes, by region
	cores    []*e2etest.Process            // in the order in which they joined
	edges    []*e2etest.Process
}

// foundFleet founds a cluster with a released binary, and starts a core of three in each region. All regions hold all spaces.
func foundFleet(t *testing.T, released string, regions ...string) *fleet {
	t.Helper()
	f := &fleet{t: t, released: released, regions: map[string][]*e2etest.Process{}}
	for _, region := range regions {
		f.addRegion(region)
	}
	if len(regions) > 1 {
		f.administer("cluster", "place", "*", strings.Join(regions, ","))
	}
	return f
}

func (f *fleet) addRegion(region string) {
	f.t.Helper()
	layout, err := launch.Layout(porttest.Set(f.t), f.t.TempDir(), 3, 0)
	must(f.t, err)
	for i, cfg := range layout {
		cfg.Node = fmt.Sprintf("%s-%d", region, i+1)
		cfg.Nodes = len(layout)
		node := f.prepare(cfg)
		f.cores = append(f.cores, node)
		f.regions[region] = append(f.regions[region], node)
		if len(f.cores) == 1 {
			f.administer("cluster", "found", "acme", "--name", cfg.Node, "--region", region)
		} else {
			f.join(node, f.cores[0], "--core", "--region", region)
		}
		node.Start()
	}
	f.awaitReady(f.regions[region]...)
}

// addEdge starts a released edge that carries the default space, and waits until the edge has attached to its region.
func (f *fleet) addEdge(name, region string) *e2etest.Process {
	f.t.Helper()
	cfg := launch.Node{Role: "edge", Node: name, Site: name, Spaces: []string{"default"}, Data: f.t.TempDir(), API: porttest.Address(f.t)}
	for _, core := range f.regions[region] {
		cfg.Core = append(cfg.Core, "nats://"+core.Config.NATS)
	}
	edge := f.prepare(cfg)
	f.edges = append(f.edges, edge)
	f.join(edge, f.regions[region][0], "--spaces", "default")
	edge.Start()
	awaitAttached(f.t, edge.URL())
	return edge
}

func (f *fleet) prepare(cfg launch.Node) *e2etest.Process {
	cfg.Binary = f.released
	cfg.Flags = []string{"--clock.chrony=off"}
	return e2etest.NewProcess(f.t, cfg)
}

func (f *fleet) join(node, inviter *e2etest.Process, flags ...string) {
	f.t.Helper()
	invitation := administer(f.t, f.released, inviter.Config.Data, slices.Concat([]string{"cluster", "invite", node.Config.Node}, flags)...)
	administer(f.t, f.released, node.Config.Data, "cluster", "join", invitationText.FindString(invitation))
}

// administer runs a command at the first core node, with that node's present binary.
func (f *fleet) administer(args ...string) string {
	f.t.Helper()
	return administer(f.t, f.cores[0].Config.Binary, f.cores[0].Config.Data, args...)
}

func (f *fleet) nodes() []*e2etest.Process { return slices.Concat(f.cores, f.edges) }

func (f *fleet) awaitReady(nodes ...*e2etest.Process) {
	f.t.Helper()
	for _, node := range nodes {
		e2etest.AwaitReady(f.t, node.URL())
	}
}

// stop stops nodes by SIGTERM. Each node must exit with status 0.
func (f *fleet) stop(nodes ...*e2etest.Process) {
	f.t.Helper()
	for _, node := range nodes {
		if err := node.Terminate(); err != nil {
			f.t.Fatalf("stop %s: %v", node.Config.Node, err)
		}
	}
}

// startUpgraded starts stopped nodes with today's binary, and waits until all are ready.
func (f *fleet) startUpgraded(nodes ...*e2etest.Process) {
	f.t.Helper()
	for _, node := range nodes {
		node.Config.Binary = today(f.t)
		node.Start()
	}
	f.awaitReady(nodes...)
}

func (f *fleet) upgrade(node *e2etest.Process) {
	f.t.Helper()
	f.stop(node)
	f.startUpgraded(node)
}

// checkExportsEqual waits until the nodes have the same ops, and compares their exports byte by byte.
func (f *fleet) checkExportsEqual(nodes ...*e2etest.Process) {
	f.t.Helper()
	e2etest.Converge(f.t, "default", urlsOf(nodes)...)
	want := f.export(nodes[0])
	for _, node := range nodes[1:] {
		f.checkExport(node, want)
	}
}

func (f *fleet) checkExport(node *e2etest.Process, want []byte) {
	f.t.Helper()
	got := f.export(node)
	same := 0
	for same < min(len(got), len(want)) && got[same] == want[same] {
		same++
	}
	if !bytes.Equal(got, want) {
		from := max(0, same-200)
		f.t.Errorf("the export of %s differs at byte %d:\ngot  %.400s\nwant %.400s", node.Config.Node, same, got[from:], want[from:])
	}
}

// export returns the default space of a node, as today's command exports it. The node must have all files too.
func (f *fleet) export(node *e2etest.Process) []byte {
	f.t.Helper()
	path := filepath.Join(f.t.TempDir(), "export.jsonl")
	run(f.t, "", today(f.t), "export", "--strict", "--out", path, "--node", node.URL())
	exported := readFile(f.t, path)
	if len(exported) == 0 {
		f.t.Fatalf("the export of %s is empty", node.Config.Node)
	}
	return exported
}

// awaitMessages waits until each node shows exactly these messages of a session, in any order.
func (f *fleet) awaitMessages(nodes []*e2etest.Process, session string, want ...string) {
	f.t.Helper()
	slices.Sort(want)
	for _, node := range nodes {
		var last []string
		e2etest.Await(f.t, fmt.Sprintf("%s to show %q in %s", node.Config.Node, want, session), func() bool {
			var page struct{ Messages []struct{ Content string } }
			status, _ := e2etest.Do(f.t, "GET", node.URL()+e2etest.Sessions+"/"+session+"/messages", nil, &page)
			var got []string
			for _, m := range page.Messages {
				got = append(got, m.Content)
			}
			slices.Sort(got)
			equal := slices.Equal(got, want)
			if !equal && !slices.Equal(got, last) {
				f.t.Logf("%s shows %q in %s so far", node.Config.Node, got, session)
			}
			last = got
			return status == 200 && equal
		})
	}
}

// awaitErased waits until each node says that the session is erased.
func (f *fleet) awaitErased(nodes []*e2etest.Process, session string) {
	f.t.Helper()
	for _, node := range nodes {
		e2etest.Await(f.t, node.Config.Node+" to erase "+session, func() bool {
			_, code := e2etest.Do(f.t, "GET", node.URL()+e2etest.Sessions+"/"+session, nil, nil)
			return code == "session_erased"
		})
	}
}

// checkText checks that each node shows all the words in the shared text "note" of a session.
func (f *fleet) checkText(nodes []*e2etest.Process, session string, words ...string) {
	f.t.Helper()
	slices.Sort(words)
	for _, node := range nodes {
		var note struct{ Text string }
		e2etest.Call(f.t, "GET", node.URL()+e2etest.Sessions+"/"+session+"/texts/note", nil, 200, &note)
		if got := slices.Sorted(strings.FieldsSeq(note.Text)); !slices.Equal(got, words) {
			f.t.Errorf("%s shows the words %q in the text of %s, want %q", node.Config.Node, got, session, words)
		}
	}
}

// typeWord inserts a word at the start of the shared text "note" of a session.
func typeWord(t *testing.T, node *e2etest.Process, session, word string) {
	t.Helper()
	send(t, "POST", node.URL()+e2etest.Sessions+"/"+session+"/texts/note/edits", `{"edits": [{"pos": 0, "ins": "%s "}]}`, word)
}

func urlsOf(nodes []*e2etest.Process) (urls []string) {
	for _, node := range nodes {
		urls = append(urls, node.URL())
	}
	return urls
}
