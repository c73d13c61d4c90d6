package releases

import (
	"log"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/tool/launch"
)

// built is the binary of the working tree, which all tests share.
var built struct {
	once sync.Once
	dir  string
	path string
	err  error
}

func TestMain(m *testing.M) {
	var err error
	if built.dir, err = os.MkdirTemp("", "causeway-today-"); err != nil {
		log.Fatal(err)
	}
	m.Run()
	if err := os.RemoveAll(built.dir); err != nil {
		log.Fatal(err)
	}
}

// today returns the path of the binary of the working tree.
func today(t *testing.T) string {
	t.Helper()
	built.once.Do(func() {
		built.path, built.err = launch.BinaryForTests(t.Context(), need.Repository(t), built.dir)
		dependOn(t, "./cmd/causeway")
	})
	must(t, built.err)
	return built.path
}

// cluster prepares core nodes and then edges, whose data directories are in dir.
func cluster(t *testing.T, dir string, cores, edges int) (nodes []*Node) {
	t.Helper()
	layout, err := launch.Layout(porttest.Set(t), dir, cores, edges)
	must(t, err)
	for _, cfg := range layout {
		cfg.Spaces = []string{"*"}
		nodes = append(nodes, newNode(t, cfg))
	}
	return nodes
}

// dependOn tells `go test` that a cached result is out of date when a package or one of its imports changes.
func dependOn(t *testing.T, pkg string) {
	t.Helper()
	dirs := run(t, need.Repository(t), "go", "list", "-deps", "-f", "{{if and .Module .Module.Main}}{{.Dir}}{{end}}", pkg)
	for dir := range strings.Lines(string(dirs)) {
		_, err := os.ReadDir(strings.TrimSpace(dir))
		must(t, err)
	}
}

// open opens a session with the label user. sessions is the URL of the sessions of a space.
func open(t *testing.T, sessions, id, user string) {
	t.Helper()
	e2etest.Call(t, "POST", sessions, object{"id": id, "labels": object{"user": user}}, 201, nil)
}

// sessionsOf returns the sorted ids of the sessions of the default space that match a query.
func sessionsOf(t *testing.T, node, query string) (ids []string) {
	t.Helper()
	var page struct{ Sessions []struct{ ID string } }
	e2etest.Call(t, "GET", node+e2etest.Sessions+"?limit=1000&"+query, nil, 200, &page)
	for _, s := range page.Sessions {
		ids = append(ids, s.ID)
	}
	slices.Sort(ids)
	return ids
}

func converge(t *testing.T, nodes ...*Node) {
	t.Helper()
	var urls []string
	for _, n := range nodes {
		urls = append(urls, n.URL)
	}
	e2etest.Converge(t, "default", urls...)
}

// exchange appends a message to a session at each node, and checks that every node shows all of them.
func exchange(t *testing.T, session string, nodes ...*Node) {
	t.Helper()
	want := len(e2etest.Messages(t, nodes[0].URL, "default", session)) + len(nodes)
	for _, n := range nodes {
		e2etest.Say(t, n.URL, session, "user", "written at "+n.URL)
	}
	converge(t, nodes...)
	for _, n := range nodes {
		if have := len(e2etest.Messages(t, n.URL, "default", session)); have != want {
			t.Errorf("%s shows %d messages in %s, want %d", n.URL, have, session, want)
		}
	}
}

// stopAll stops the nodes from the last to the first, so edges stop before their core.
func stopAll(nodes ...*Node) {
	for _, n := range slices.Backward(nodes) {
		n.Stop()
	}
}
