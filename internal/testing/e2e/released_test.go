package e2e

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// releasedCommit is the version beside which nodes of this one must work.
const releasedCommit = "aff21b2"

var released struct {
	once sync.Once
	path string
	err  error
}

// releasedBinary gives a binary of the released version, built from the history of the
// repository, or CAUSEWAY_RELEASED.
func releasedBinary(t testing.TB) string {
	t.Helper()
	released.once.Do(func() {
		if released.path = os.Getenv("CAUSEWAY_RELEASED"); released.path == "" {
			released.path, released.err = buildReleased()
		}
	})
	if released.err != nil {
		if os.Getenv("CI") == "" {
			t.Skipf("no binary of %s: %v; it needs the history of the repository, or CAUSEWAY_RELEASED", releasedCommit, released.err)
		}
		t.Fatalf("no binary of %s: %v", releasedCommit, released.err)
	}
	return released.path
}

// buildReleased builds the binary once: it is kept in the user's cache, as what Go builds is.
func buildReleased() (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	binary := filepath.Join(cache, "causeway", "causeway-"+releasedCommit)
	if _, err := os.Stat(binary); err == nil {
		return binary, nil
	}
	top, err := exec.Command("git", "rev-parse", "--show-toplevel").Output()
	if err != nil {
		return "", fmt.Errorf("find the repository: %w", err)
	}
	if err := os.MkdirAll(filepath.Dir(binary), 0o700); err != nil {
		return "", err
	}
	dir, err := os.MkdirTemp(filepath.Dir(binary), "build-") // on the same file system: mv renames the binary
	if err != nil {
		return "", err
	}
	script := `git -C "$1" archive "$2" | tar -x -C "$3" && cd "$3" && go build -o "$3/causeway" ./cmd/causeway && mv "$3/causeway" "$4"`
	out, err := exec.Command("sh", "-ec", script, "sh", strings.TrimSpace(string(top)), releasedCommit, dir, binary).CombinedOutput()
	if err != nil {
		return "", errors.Join(fmt.Errorf("build it: %w: %s", err, out), os.RemoveAll(dir))
	}
	return binary, os.RemoveAll(dir)
}

// startReleased runs a node of the released version until the test ends, or end is called.
func startReleased(t testing.TB, api string, args ...string) (node string, end func()) {
	t.Helper()
	if !slices.Contains(args, "--data") {
		args = append(args, "--data", t.TempDir())
	}
	cmd := exec.Command(releasedBinary(t), append(args, "--api", api)...)
	said := &strings.Builder{}
	cmd.Stdout, cmd.Stderr = said, said
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	end = sync.OnceFunc(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM) // Wait tells how it ended
		if err := cmd.Wait(); err != nil || t.Failed() {
			t.Errorf("released node: %v\n%s", err, said)
		}
	})
	t.Cleanup(end)
	node = "http://" + api
	for deadline := time.Now().Add(e2etest.Timeout); ; <-time.After(20 * time.Millisecond) {
		res, err := http.Get(node + "/readyz")
		if err == nil {
			_ = res.Body.Close() // nothing is read
			if res.StatusCode == http.StatusOK {
				return node, end
			}
		}
		if time.Now().After(deadline) {
			t.Fatalf("the released node does not answer: %v", err)
		}
	}
}

// TestBesideReleasedEdge and TestBesideReleasedCore: during an upgrade nodes of both
// versions work in one cluster. The released ones refuse nothing, and hold the same.
func TestBesideReleasedEdge(t *testing.T) {
	t.Parallel()
	c := e2etest.NewCluster(t, 1)
	old, _ := startReleased(t, porttest.Address(t), "edge", "--node", "edge-old", "--core", "nats://"+c.NATS,
		"--spaces", "*")
	besideReleased(t, c.Sites[0].URL, old, c.CoreURL)
}

// TestReleasedEdgeWhileMovingOver has one beside nodes that have certificates already.
func TestReleasedEdgeWhileMovingOver(t *testing.T) {
	t.Parallel()
	c := e2etest.NewFounded(t, 1)
	old, _ := startReleased(t, porttest.Address(t), "edge", "--node", "edge-old", "--core", "nats://"+c.NATS,
		"--spaces", "*")
	besideReleased(t, c.Sites[0].URL, old, c.CoreURL)
}

func TestBesideReleasedCore(t *testing.T) {
	t.Parallel()
	nats := porttest.Address(t)
	old, _ := startReleased(t, porttest.Address(t), "core", "--node", "core-1", "--nats", nats,
		"--cluster", porttest.Address(t))
	besideReleased(t, startEdge(t, nats), old)
}

// startEdge runs an edge below the core node with that address until the test ends.
func startEdge(t *testing.T, nats string) (url string) {
	t.Helper()
	cfg := edge.DefaultConfig()
	cfg.Node, cfg.Data, cfg.API = "edge-1", t.TempDir(), "127.0.0.1:0"
	cfg.Core, cfg.Spaces = []string{"nats://" + nats}, []string{"*"}
	e, err := edge.Open(t.Context(), cfg, "test", e2etest.LogOf(t))
	if err != nil {
		t.Fatal(err)
	}
	run := e2etest.Start(e.Run)
	t.Cleanup(func() { run.End(t) })
	return "http://" + e.Addr()
}

// TestNewKindAfterUpgrade: a node of the released version keeps what it cannot apply, and
// shows it once it is upgraded.
func TestNewKindAfterUpgrade(t *testing.T) {
	t.Parallel()
	nats, data := porttest.Address(t), t.TempDir()
	old, end := startReleased(t, porttest.Address(t), "core", "--node", "core-1", "--nats", nats,
		"--cluster", porttest.Address(t), "--data", data)
	node := startEdge(t, nats)
	e2etest.Call(t, http.MethodPost, node+e2etest.Sessions, map[string]any{"id": "s"}, http.StatusCreated, nil)
	e2etest.Say(t, node, "s", "user", "until the end of the year 2099")
	at := map[string]any{"at": "2099-12-31T23:59:59Z"}
	e2etest.Call(t, http.MethodPost, node+e2etest.Sessions+"/s/expiry", at, http.StatusOK, nil)
	e2etest.Say(t, node, "s", "user", "and on")
	e2etest.Converge(t, "default", node, old)
	end()
	upgraded := startStored(t, "core-1", data)
	shown := func(url string) (s struct {
		Expires time.Time `json:"expires_at"`
	}) {
		e2etest.Call(t, http.MethodGet, url+e2etest.Sessions+"/s", nil, http.StatusOK, &s)
		return s
	}
	if have, want := shown(upgraded).Expires, shown(node).Expires; !have.Equal(want) || have.IsZero() {
		t.Errorf("the upgraded node says that the session expires at %v, the edge %v", have, want)
	}
}

// besideReleased writes at node what the released version does not know, and has old and
// the others take it.
func besideReleased(t *testing.T, node, old string, others ...string) {
	t.Helper()
	const name = "+49 151/00@example"
	session := e2etest.Sessions + "/" + url.PathEscape(name)
	for _, text := range []string{"first", "again"} {
		e2etest.Call(t, http.MethodPost, node+e2etest.Sessions, map[string]any{"id": name}, http.StatusCreated, nil)
		e2etest.Call(t, http.MethodPost, node+session+"/messages", map[string]any{"role": "user", "content": text},
			http.StatusCreated, nil)
		if text == "first" {
			e2etest.Call(t, http.MethodDelete, node+session, nil, http.StatusOK, nil)
		}
	}
	e2etest.Call(t, http.MethodPost, old+e2etest.Sessions, map[string]any{"id": "old"}, http.StatusCreated, nil)
	e2etest.Say(t, old, "old", "user", "from the released version")
	importCopied(t, node)

	all := append([]string{node, old}, others...)
	e2etest.Converge(t, "default", all...)
	for _, n := range all {
		if n == old {
			continue
		}
		have := e2etest.Texts(e2etest.Messages(t, n, "default", url.PathEscape(name)))
		if !slices.Equal(have, []string{`"again"`}) {
			t.Errorf("%s shows %q, want what was said again", n, have)
		}
	}
	if have := e2etest.Texts(e2etest.Messages(t, node, "default", "old")); len(have) != 1 {
		t.Errorf("%s shows %q of what the released version wrote", node, have)
	}
	var s struct {
		Dropped int `json:"dropped_messages"`
	}
	e2etest.Call(t, http.MethodGet, old+"/v1/status", nil, http.StatusOK, &s)
	if s.Dropped != 0 {
		t.Errorf("the released version refused %d messages", s.Dropped)
	}
}

// TestBackToTheReleaseAndOn: who goes back to the released version and upgrades again finds by label what was
// opened meanwhile, also if the first start after the upgrade ends early.
func TestBackToTheReleaseAndOn(t *testing.T) {
	t.Parallel()
	cfg := edge.DefaultConfig()
	cfg.Node, cfg.Data, cfg.API, cfg.Core = "edge-1", t.TempDir(), "127.0.0.1:0", nil
	present := func(do func(url string)) {
		t.Helper()
		e, err := edge.Open(t.Context(), cfg, "test", e2etest.LogOf(t))
		if err != nil {
			t.Fatal(err)
		}
		run := e2etest.Start(e.Run)
		do("http://" + e.Addr())
		run.End(t)
	}
	open := func(url, id string) {
		t.Helper()
		e2etest.Call(t, http.MethodPost, url+e2etest.Sessions, map[string]any{"id": id, "labels": map[string]string{"customer": "7"}},
			http.StatusCreated, nil)
	}
	present(func(url string) { open(url, "s1") })
	old, end := startReleased(t, porttest.Address(t), "edge", "--node", "edge-1", "--core", "", "--data", cfg.Data)
	open(old, "s2")
	end()
	reopen := func() (foreign bool) { // as a start that is killed before it has migrated anything
		t.Helper()
		s, err := store.Open(store.DefaultOptions(cfg.Data))
		if err == nil {
			foreign, err = s.Foreign(), s.Close()
		}
		if err != nil {
			t.Fatal(err)
		}
		return foreign
	}
	if !reopen() {
		t.Error("the store has not noticed the writes of the release")
	}
	present(func(url string) {
		var found struct {
			Sessions []struct{ ID string }
		}
		e2etest.Call(t, http.MethodGet, url+e2etest.Sessions+"?label=customer=7", nil, http.StatusOK, &found)
		if len(found.Sessions) != 2 {
			t.Errorf("found are %+v, want s2 and s1", found.Sessions)
		}
	})
	if reopen() {
		t.Error("the next start would run all migrations again")
	}
}
