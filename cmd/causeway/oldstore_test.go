package main

import (
	"encoding/json"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// TestOldStore runs every route, MCP tool and command on a store that has been in use. Such a store has heads, ops and gaps
// that a new one lacks. The scripts are in testdata/oldstore, and oldscript_test.go explains their lines.
//
// The product's own tables say what must be called. So a new route, tool or command fails this test until calls.txt has it.
func TestOldStore(t *testing.T) { e2etest.Virtual(t, testOldStore) }

func testOldStore(t *testing.T) {
	s := newOldStore(t)
	s.play("ageing.txt")
	s.isOld = true
	s.readTables()
	s.play("calls.txt")
	for _, name := range session.SortedKeys(s.uncalled) {
		t.Errorf("testdata/oldstore/calls.txt has no call of %s", name)
	}
}

// oldStore is a core node and the edge "till". The till keeps little history, so its store has gaps.
type oldStore struct {
	t       *testing.T
	cluster *e2etest.Cluster
	till    *e2etest.Site
	nodes   map[string]oldNode
	vars    map[string]string  // of the scripts
	tokens  map[oldNode]string // of the administrators, for one block of a script
	isOld   bool               // ageing.txt has been played

	routes   *http.ServeMux      // finds the route of a request
	switches map[string][]string // the boolean parameters of each route
	uncalled map[string]bool     // the routes, tools and commands that still lack a call
}

type oldNode struct{ url, data, redis string }

func newOldStore(t *testing.T) *oldStore {
	c, models := e2etest.NewFounded(t, 0), e2etest.NewModelServer(t)
	s := &oldStore{t: t, cluster: c, routes: http.NewServeMux(), switches: map[string][]string{}, uncalled: map[string]bool{}}
	s.till = c.AddSiteWith("till", func(cfg *edge.Config) {
		cfg.History, cfg.Redis.Listen = config.Duration(20*time.Second), porttest.Address(t)
		models.Offer(cfg)
	})
	c.CoreConfig.Models, c.CoreConfig.Redis.Listen = s.till.Config.Models, porttest.Address(t)
	s.restart()
	s.nodes = map[string]oldNode{
		"core": {c.CoreURL, c.CoreConfig.Data, c.CoreConfig.Redis.Listen},
		"till": {s.till.URL, s.till.Dir, s.till.Config.Redis.Listen},
	}
	s.vars = map[string]string{
		"dir": t.TempDir(), "long": strings.Repeat("n", session.MaxNameBytes), "large": largeText("stock"),
		"hook": e2etest.Serve(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})),
	}
	return s
}

// readTables notes the routes of the API's description, the tools of the MCP server, and the commands of the program.
func (s *oldStore) readTables() {
	var api struct {
		Paths map[string]map[string]struct {
			Parameters []struct {
				Name, In string
				Schema   struct{ Type string }
			}
		}
	}
	e2etest.Call(s.t, "GET", s.cluster.CoreURL+"/openapi.json", nil, http.StatusOK, &api)
	for path, methods := range api.Paths {
		for method, operation := range methods {
			route := strings.ToUpper(method) + " " + path
			s.routes.Handle(route, http.NotFoundHandler())
			s.uncalled[route] = true
			for _, p := range operation.Parameters {
				if method == "get" && p.In == "query" && p.Schema.Type == "boolean" {
					s.switches[route] = append(s.switches[route], p.Name)
				}
			}
		}
	}
	var list struct {
		Result struct{ Tools []struct{ Name string } }
	}
	answer := s.askMCP(s.nodes["core"], `"method":"tools/list"`)
	if err := json.Unmarshal([]byte(answer.body), &list); err != nil || len(list.Result.Tools) == 0 {
		s.t.Fatalf("the list of MCP tools: %v, %s", err, answer.body)
	}
	for _, tool := range list.Result.Tools {
		s.uncalled["mcp "+tool.Name] = true
	}
	s.addCommands(rootCommand())
}

// storeless are the commands that read no existing store. causeway load only writes sessions of its own.
var storeless = []string{"causeway dev", "causeway sim", "causeway load", "causeway text", "causeway version", "causeway completion"}

func (s *oldStore) addCommands(c command) {
	if slices.Contains(storeless, c.path) {
		return
	}
	if c.run != nil {
		s.uncalled[c.path] = true
	}
	for _, sub := range c.subcommands() {
		s.addCommands(sub)
	}
}

// act does what a line "do ACTION" of a script says.
func (s *oldStore) act(action string) {
	switch verb, argument, _ := strings.Cut(action, " "); verb {
	case "wait":
		time.Sleep(s.duration(argument))
	case "cut", "heal":
		s.till.Cut(verb == "heal")
	case "sync":
		s.sync()
	case "retention": // restarts both nodes, the core with this setting
		s.cluster.CoreConfig.Retention = config.Duration(s.duration(argument))
		s.restart()
	case "edge": // starts a further edge
		s.cluster.AddSiteWith(argument, func(cfg *edge.Config) { cfg.Spaces = []string{"default"} })
	case "mornings":
		s.mornings(argument)
	default:
		s.t.Fatalf("a script has the unknown action %q", action)
	}
}

func (s *oldStore) duration(text string) time.Duration {
	d, err := time.ParseDuration(text)
	if err != nil {
		s.t.Fatal(err)
	}
	return d
}

func (s *oldStore) sync() {
	e2etest.Await(s.t, "the till to be in sync", func() bool {
		return e2etest.StatusOf(s.t, s.till.URL).Link.State == "attached" && e2etest.VersionOf(s.t, s.till.URL) == e2etest.VersionOf(s.t, s.cluster.CoreURL)
	})
}

func (s *oldStore) restart() {
	s.till.Run.End(s.t)
	s.cluster.Core.End(s.t)
	s.cluster.StartCore()
	e2etest.AwaitReady(s.t, s.cluster.CoreURL)
	s.cluster.StartSite(s.till)
	s.sync()
}

// mornings has the till write to a session under so many origins that the core writes checkpoints.
func (s *oldStore) mornings(id string) {
	for range session.WideVersion {
		s.till.Run.End(s.t)
		e2etest.Remove(s.t, filepath.Join(s.till.Dir, "identity")) // the node takes a new origin
		s.cluster.StartSite(s.till)
		e2etest.Say(s.t, s.till.URL, id, "user", "Good morning")
	}
}
