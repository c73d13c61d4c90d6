package e2e

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// What an operator gets wrong at a start is refused with an error that says
// what, and leaves what runs alone (F56).
//
//test:system needs ports that are in use, and the default of insecure
func TestRefusedStarts(t *testing.T) {
	t.Parallel()
	c := e2etest.NewCluster(t, 1)
	s := c.Sites[0]
	at := func(change func(*edge.Config)) error {
		cfg := s.Config
		cfg.API, cfg.Data = "127.0.0.1:0", filepath.Join(c.Dir, "other")
		change(&cfg)
		e, err := edge.Open(context.Background(), cfg, "test", e2etest.LogOf(t))
		if err == nil {
			ended, cancel := context.WithCancel(context.Background())
			cancel()
			err = errors.Join(errors.New("it opened"), e.Run(ended))
		}
		return err
	}
	cases := []struct {
		name   string
		change func(*edge.Config)
		want   error
		text   string
	}{
		{"port in use", func(cfg *edge.Config) { cfg.API = s.Config.API }, syscall.EADDRINUSE, s.Config.API},
		{"directory in use", func(cfg *edge.Config) { cfg.Data = s.Dir }, store.ErrInUse, s.Dir},
		{"directory of another node", func(cfg *edge.Config) { cfg.Node, cfg.Data = "edge-9", stopped(t, c) }, origins.ErrWrongNode, `"edge-9"`},
		{"directory of another cluster", func(cfg *edge.Config) { cfg.Node, cfg.ClusterName, cfg.Data = "spare", "other", stopped(t, c) }, origins.ErrWrongNode, `"other"`},
		{"data is a file", func(cfg *edge.Config) {
			cfg.Data = filepath.Join(c.Dir, "file")
			if err := os.WriteFile(cfg.Data, nil, 0o600); err != nil {
				t.Fatal(err)
			}
		}, nil, "file"},
		{"listener for everybody", func(cfg *edge.Config) { cfg.API = "0.0.0.0:0" }, nil, "insecure"},
		{"bad names", func(cfg *edge.Config) { cfg.Node, cfg.Spaces = "Edge 1", []string{"a/b"} }, nil, "spaces[0]"},
	}
	for _, tc := range cases {
		err := at(tc.change)
		if err == nil || tc.want != nil && !errors.Is(err, tc.want) || !strings.Contains(err.Error(), tc.text) {
			t.Errorf("%s: got %v, want %v with %q", tc.name, err, tc.want, tc.text)
		}
	}
	cfg := c.CoreConfig
	cfg.Data, cfg.API = filepath.Join(c.Dir, "core-9"), "127.0.0.1:0"
	_, err := core.Open(context.Background(), cfg, "test", e2etest.LogOf(t))
	if !errors.Is(err, syscall.EADDRINUSE) || !strings.Contains(err.Error(), c.NATS) {
		t.Errorf("core on a NATS port in use: got %v, want EADDRINUSE and %s", err, c.NATS)
	}
	e2etest.Call(t, "POST", s.URL+e2etest.Sessions, map[string]any{"id": "still-here"}, 201, nil)
}

// stopped gives the directory of an edge "spare" that ran and was stopped.
func stopped(t *testing.T, c *e2etest.Cluster) string {
	t.Helper()
	s := c.AddSite("spare")
	c.Sites = c.Sites[:len(c.Sites)-1]
	e2etest.Call(t, "GET", s.URL+"/readyz", nil, 200, nil)
	s.Run.End(t)
	s.Link.End(t)
	return s.Dir
}

// An edge of another cluster is refused by the core and says so; it goes on
// working alone. So does one whose core cannot be reached.
func TestEdgeWithoutItsCore(t *testing.T) { e2etest.Virtual(t, testEdgeWithoutItsCore) }

func testEdgeWithoutItsCore(t *testing.T) {
	c := e2etest.NewCluster(t, 0)
	for name, change := range map[string]func(*edge.Config){
		"foreign": func(cfg *edge.Config) { cfg.ClusterName = "another" },
		"alone":   func(cfg *edge.Config) { cfg.Core = []string{"nats://127.0.0.1:1"} },
	} {
		cfg := e2etest.EdgeConfig()
		cfg.Node, cfg.Data, cfg.API, cfg.Core = name, filepath.Join(c.Dir, name), "127.0.0.1:0", []string{"nats://" + c.NATS}
		change(&cfg)
		e, err := edge.Open(e2etest.Context(t), cfg, "test", e2etest.LogOf(t))
		if err != nil {
			t.Fatal(err)
		}
		run := e2etest.Start(e.Run)
		t.Cleanup(func() { run.End(t) })
		url := "http://" + e.Addr()
		e2etest.Call(t, "POST", url+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
		var m e2etest.Message
		e2etest.Call(t, "POST", url+e2etest.Sessions+"/s/messages", map[string]any{"role": "user", "content": "x"}, 202, &m,
			"Causeway-Durability", "core")
		if m.Durability != "local" {
			t.Errorf("%s: durability %q, want local", name, m.Durability)
		}
		var st struct {
			Degraded []struct{ Name, Detail string }
			Link     struct{ State, Refused string }
		}
		e2etest.Call(t, "GET", url+"/v1/status", nil, 200, &st)
		if len(st.Degraded) != 1 || st.Degraded[0].Name != "link_down" {
			t.Errorf("%s: degraded %v, want link_down", name, st.Degraded)
		}
		if name == "foreign" && !strings.Contains(st.Link.Refused, "wrong_cluster") {
			t.Errorf("foreign: link %+v, want wrong_cluster", st.Link)
		}
		if got := e2etest.Messages(t, url, "default", "s"); len(got) != 1 {
			t.Errorf("%s: %d messages, want 1", name, len(got))
		}
	}
}

// An edge whose disk has no room for deliveries names that, and does not blame the link.
func TestFullEdgeNamesItsDisk(t *testing.T) { e2etest.Virtual(t, testFullEdgeNamesItsDisk) }

func testFullEdgeNamesItsDisk(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	one, two := c.Sites[0], c.Sites[1]
	one.Run.End(t)
	one.Config.Reserve = 1 << 60
	c.StartSite(one)
	e2etest.Call(t, "POST", two.URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	e2etest.Await(t, "ingest_paused without link_down", func() bool {
		st := e2etest.StatusOf(t, one.URL)
		return st.InMode("ingest_paused") && !st.InMode("link_down") && st.Link.State != "attached"
	})
}

// An edge whose disk is down to its reserve refuses writes with a clear code;
// it still serves, and takes what others write (F7).
func TestDiskReserve(t *testing.T) { e2etest.Virtual(t, testDiskReserve) }

func testDiskReserve(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	one, two := c.Sites[0], c.Sites[1]
	e2etest.Call(t, "POST", one.URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	e2etest.Say(t, one.URL, "s", "user", "before")
	var st struct {
		Store struct {
			BytesFree int64 `json:"bytes_free"`
		}
		Degraded []struct{ Name string }
	}
	e2etest.Call(t, "GET", one.URL+"/v1/status", nil, 200, &st)
	one.Run.End(t)
	one.Config.Reserve = config.Bytes(st.Store.BytesFree / 2 * 3)
	c.StartSite(one)
	var problem struct{ Code string }
	e2etest.Call(t, "POST", one.URL+e2etest.Sessions+"/s/messages", map[string]any{"role": "user", "content": "x"}, 507,
		&problem)
	if problem.Code != "disk_reserve" {
		t.Errorf("code %q, want disk_reserve", problem.Code)
	}
	c.Converge("default", c.URLs()...)
	e2etest.Say(t, two.URL, "s", "assistant", "meanwhile")
	c.Converge("default", c.URLs()...)
	if got := e2etest.Texts(e2etest.Messages(t, one.URL, "default", "s")); len(got) != 2 {
		t.Errorf("messages at the full edge: %v, want both", got)
	}
	e2etest.Call(t, "GET", one.URL+"/v1/status", nil, 200, &st)
	if len(st.Degraded) != 1 || st.Degraded[0].Name != "disk_reserve" {
		t.Errorf("degraded: %v, want disk_reserve", st.Degraded)
	}
	one.Run.End(t)
	one.Config.Reserve = 1 << 20
	c.StartSite(one)
	e2etest.Say(t, one.URL, "s", "user", "after")
}
