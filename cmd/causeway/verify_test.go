package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/node/clock"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/migrate"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// replicaNode is a real node without a link.
type replicaNode struct {
	*node.Node
	t    testing.TB
	url  string
	dir  string
	link *fakeLink
}

// fakeLink is the role of an edge whose core is played by a test.
type fakeLink struct {
	node.Standalone
	answer atomic.Value // a clock.Requester
	status atomic.Pointer[service.LinkStatus]
}

func (*fakeLink) Alone() bool { return false }

func (l *fakeLink) Report(s *service.Status) { s.Link = l.status.Load() }

func (l *fakeLink) Request(ctx context.Context, subject string, data []byte) ([]byte, error) {
	if answer, ok := l.answer.Load().(clock.Requester); ok {
		return answer(ctx, subject, data)
	}
	return nil, errors.New("the link is down")
}

func startReplica(t testing.TB, name string) *replicaNode {
	t.Helper()
	dir, link := t.TempDir(), new(fakeLink)
	n, err := node.Open(node.Config{Name: name, Role: link, Cluster: "test", Store: store.DefaultOptions(dir),
		CoreTimeout: time.Second, Sweep: time.Hour, Log: slog.New(slog.DiscardHandler), Clock: clock.DefaultConfig(),
		Limits: admission.DefaultLimitsConfig()})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- n.Run(ctx) }()
	api := httptest.NewServer(httpapi.NewServer(n, httpapi.Options{Verify: n.Inventory().Verify}).HTTP.Handler)
	t.Cleanup(func() {
		api.Close()
		cancel()
		if err := errors.Join(<-done, n.Close()); err != nil && !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	})
	// A new node writes by itself, also to the sessions that it finds, until its last migration has finished.
	within(t, "the migrations have finished", func() bool {
		finished, err := storeread.Value(n.View, migrate.Finished)
		return finished && err == nil
	})
	return &replicaNode{n, t, api.URL, dir, link}
}

func (n *replicaNode) write(id string, actions ...session.Action) {
	n.t.Helper()
	for _, do := range actions {
		cmd := session.Command{Space: "default", Session: id, Do: do}
		if _, err := n.Write(context.Background(), cmd, service.Local); err != nil {
			n.t.Fatalf("%T in %s: %v", do, id, err)
		}
	}
}

// fetch takes over all that another node holds.
func (n *replicaNode) fetch(from *replicaNode) {
	n.t.Helper()
	for more := true; more; {
		var frames []*protocol.Frame
		held, err := n.Held("default", "")
		if err == nil {
			err = from.View(func(r session.Reader) (err error) {
				frames, _, more, err = replica.Missing(r, "default", held, replica.Budget{Ops: 256, Bytes: 1 << 20})
				return err
			})
		}
		if err == nil {
			_, _, err = n.Ingest(context.Background(), frames, nil)
		}
		if err != nil {
			n.t.Fatal(err)
		}
	}
}

// records reads what is derived from the ops of a session.
func (n *replicaNode) records(id string) map[string]string {
	n.t.Helper()
	all := make(map[string]string)
	err := n.View(func(r session.Reader) error {
		for e, err := range r.Scan(session.Prefix("default", id), nil, false) {
			if err != nil {
				return err
			}
			all[string(e.Key)] = string(e.Value)
		}
		return nil
	})
	if err != nil {
		n.t.Fatal(err)
	}
	return all
}

// put replaces the derived records of a session.
func (n *replicaNode) put(id string, records map[string]string) {
	n.t.Helper()
	now := n.records(id)
	err := n.Update(context.Background(), func(tx session.Tx) error {
		for k := range now {
			if err := tx.Delete([]byte(k)); err != nil {
				return err
			}
		}
		for k, v := range records {
			if err := tx.Put([]byte(k), []byte(v)); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		n.t.Fatal(err)
	}
}

// lose takes the value of a leaf of the context away, as a lost record would.
func (n *replicaNode) lose(id, leaf string) {
	n.t.Helper()
	records, was := n.records(id), 0
	for k := range records {
		if strings.Contains(k, leaf) {
			delete(records, k)
			was++
		}
	}
	if was == 0 {
		n.t.Fatalf("no record of %s in %s", leaf, id)
	}
	n.put(id, records)
}

func spoken(text string) session.Action {
	return session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(`"` + text + `"`)}}}
}

// pair makes two nodes that hold the same: session a, and session b with a context.
func pair(t testing.TB) (edge, other *replicaNode) {
	edge, other = startReplica(t, "edge-1"), startReplica(t, "core-1")
	edge.write("a", session.OpenSession{}, spoken("hello"))
	edge.write("b", session.OpenSession{}, spoken("one"), session.PatchContext{Patch: []byte(`{"colour":"red"}`)})
	other.fetch(edge)
	return edge, other
}

// verify runs the command and reads what it says as JSON.
func verify(t testing.TB, code int, args ...string) *compared {
	t.Helper()
	got, out, errs := cli(t, "", append([]string{"verify", "--json", "--wait", "0s"}, args...)...)
	var v verified
	if err := json.Unmarshal([]byte(out), &v); err != nil || len(v.Spaces) != 1 {
		t.Fatalf("verify: exit %d %s%s: %v", got, out, errs, err)
	}
	if got != code || v.Equal != (code == 0) {
		t.Errorf("verify: exit %d, want %d: %s", got, code, out)
	}
	return v.Spaces[0]
}

// TestVerifyRepairs breaks what one of two nodes derived from its ops, in silence:
// that is found and built again where it is broken,
// and nothing else is touched.
func TestVerifyRepairs(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		at     string
		damage func(n *replicaNode, early map[string]string)
	}{
		"a value is gone":                {"edge-1", func(n *replicaNode, _ map[string]string) { n.lose("b", "colour") }},
		"a value is gone at the other":   {"core-1", func(n *replicaNode, _ map[string]string) { n.lose("b", "colour") }},
		"the session is as it was early": {"edge-1", func(n *replicaNode, early map[string]string) { n.put("b", early) }},
		"the session is gone":            {"edge-1", func(n *replicaNode, _ map[string]string) { n.put("b", nil) }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			edge, other := pair(t)
			early := edge.records("b")
			edge.write("b", spoken("two"))
			other.fetch(edge)
			broken, flags := edge, []string{"--node", edge.url, "--with", other.url}
			if c.at == "core-1" {
				broken = other
			}
			want, sound := broken.records("b"), fmt.Sprint(edge.records("a"), other.records("a"))
			c.damage(broken, early)
			if got := verify(t, 1, append(flags, "--dry-run")...); got.Result != "different" || got.Different != 1 {
				t.Errorf("dry run = %+v, want one session that differs", got)
			}
			got := verify(t, 0, flags...)
			repaired := difference{Session: "b", Repaired: c.at}
			if got.Result != "equal" || got.Repaired != 1 || got.Differing[0] != repaired {
				t.Errorf("verify = %+v, want b repaired at %s", got, c.at)
			}
			if now := broken.records("b"); fmt.Sprint(now) != fmt.Sprint(want) {
				t.Errorf("records of b = %q, want %q", now, want)
			}
			if now := fmt.Sprint(edge.records("a"), other.records("a")); now != sound {
				t.Error("the records of a changed")
			}
			if got := verify(t, 0, flags...); got.Repaired != 0 || got.Sessions != 2 {
				t.Errorf("again = %+v, want nothing to repair in 2 sessions", got)
			}
		})
	}
}

// One node lists a session by its tree, although an answer had to wait for another one. The state is the same at both nodes.
func TestVerifyMendsTheOrderOfMessages(t *testing.T) {
	t.Parallel()
	edge, other := pair(t)
	edge.write("c", session.OpenSession{})
	for _, msg := range []struct{ id, parent string }{{"Q1", ""}, {"Q2", "Q1"}, {"A1", "Q1"}, {"A2", "Q2"}} {
		edge.write("c", session.Append{Messages: []session.Draft{{ID: msg.id, Parent: &msg.parent, Role: "user", Content: []byte(`"x"`)}}})
	}
	other.fetch(edge)
	want := edge.records("c")
	err := edge.Update(t.Context(), func(tx session.Tx) error {
		m, err := session.HeadAt(tx, "default", "c")
		if err != nil {
			return err
		}
		m.Line.Waits = nil
		return session.PutHead(tx, "default", "c", m)
	})
	if err != nil {
		t.Fatal(err)
	}
	flags := []string{"--node", edge.url, "--with", other.url}
	if got := verify(t, 1, append(flags, "--dry-run")...); got.Different != 1 || got.OrderUnchecked {
		t.Errorf("dry run = %+v, want one session that differs", got)
	}
	if got := verify(t, 0, flags...); got.Repaired != 1 || fmt.Sprint(edge.records("c")) != fmt.Sprint(want) {
		t.Errorf("verify = %+v and leaves the records %q, want one repair and %q", got, edge.records("c"), want)
	}
}

// TestVerifyMeetsDamage: records that cannot be read are repaired because they are
// read; verify waits for that.
func TestVerifyMeetsDamage(t *testing.T) {
	t.Parallel()
	edge, other := pair(t)
	want := other.records("b")
	broken := other.records("b")
	for k := range broken {
		broken[k] = "\xff"
	}
	other.put("b", broken)
	if got := verify(t, 0, "--node", edge.url, "--with", other.url); got.Result != "equal" {
		t.Errorf("verify = %+v, want equal nodes", got)
	}
	if now := other.records("b"); fmt.Sprint(now) != fmt.Sprint(want) {
		t.Errorf("records of b = %q, want %q", now, want)
	}
}

// TestVerifyFindsADamagedFile: equal sessions are not enough.
func TestVerifyFindsADamagedFile(t *testing.T) {
	t.Parallel()
	edge, other := pair(t)
	file, err := edge.Files().PutFile(t.Context(), "default", "b", strings.NewReader("a scan"), "")
	if err != nil {
		t.Fatal(err)
	}
	if out := ok(t, "verify", "--node", edge.url, "--with", other.url); !strings.Contains(out, "files: 1 checked, 0 faults") {
		t.Errorf("verify says %s", out)
	}
	paths, err := filepath.Glob(filepath.Join(edge.dir, "files", "*", file.ID))
	if err != nil || len(paths) != 1 {
		t.Fatal(paths, err)
	}
	if err := os.Truncate(paths[0], 3); err != nil {
		t.Fatal(err)
	}
	code, out, _ := cli(t, "", "verify", "--node", edge.url, "--with", other.url)
	if want := file.ID + " of session b in space default was damaged: NOT REPAIRED"; code != 1 || !strings.Contains(out, want) {
		t.Errorf("verify: exit %d, %s", code, out)
	}
}

// TestVerifyLagging: a node that lacks ops is behind, not broken, and nothing is
// written because of it.
func TestVerifyLagging(t *testing.T) {
	t.Parallel()
	edge, other := pair(t)
	other.write("b", spoken("two"), spoken("three"))
	before := edge.records("b")
	commits := func() (sum uint64) {
		for _, n := range []*replicaNode{edge, other} {
			s, err := n.Status(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			sum += s.Store.Commits
		}
		return sum
	}
	was := commits()
	got := verify(t, 1, "--node", edge.url, "--with", other.url)
	want := gap{"edge-1", other.Origin(), 1, 2}
	if got.Result != "lagging" || got.Pending != 1 || got.Different != 0 || len(got.Lacks) != 1 || got.Lacks[0] != want {
		t.Errorf("verify = %+v, want b to lag and edge-1 to lack %v", got, want)
	}
	if fmt.Sprint(edge.records("b")) != fmt.Sprint(before) || commits() != was {
		t.Error("something was written")
	}
	_, out, _ := cli(t, "", "verify", "--wait", "0s", "--node", edge.url, "--with", other.url)
	if !strings.Contains(out, fmt.Sprintf("not equal yet: edge-1 lacks %s.1 to 2; 1 session could", other.Origin())) {
		t.Errorf("verify says %s", out)
	}
	edge.fetch(other)
	if out := ok(t, "verify", "--node", edge.url, "--with", other.url); !strings.Contains(out, "are equal up to ") {
		t.Errorf("verify says %s", out)
	}
}

// TestVerifyWithTheCore asks the core over the link, in a space that takes several
// runs; what is wrong there is told, not repaired.
func TestVerifyWithTheCore(t *testing.T) {
	t.Parallel()
	edge, other := pair(t)
	edge.link.answer.Store(func(_ context.Context, subject string, data []byte) (answer []byte, err error) {
		if subject != protocol.DigestSubject(protocol.AllCores) && subject != protocol.DigestSubject("core-1") {
			return nil, fmt.Errorf("nobody listens on %s", subject)
		}
		other.AnswerDigest(data, "inbox", func(_ string, data []byte) error {
			answer = data
			return nil
		})
		return answer, nil
	})
	edge.link.status.Store(&service.LinkStatus{State: "attached"})
	for i := range 2 * runSessions {
		edge.write(fmt.Sprintf("s%03d", i), session.OpenSession{Context: []byte(`{"n":1}`)})
	}
	other.fetch(edge)
	if got := verify(t, 0, "--node", edge.url); got.Sessions != 2*runSessions+2 || got.Result != "equal" {
		t.Errorf("verify = %+v, want %d equal sessions", got, 2*runSessions+2)
	}
	edge.lose("s300", "/n")
	if got := verify(t, 0, "--node", edge.url); got.Repaired != 1 || got.Differing[0].Session != "s300" {
		t.Errorf("verify = %+v, want s300 repaired", got)
	}
	other.lose("s400", "/n")
	other.put("s401", nil)
	got := verify(t, 1, "--node", edge.url)
	if got.Different != 2 || got.Repaired != 0 || !strings.Contains(got.Differing[0].Detail, "look at core-1") {
		t.Errorf("verify = %+v, want s400 and s401 left to core-1", got)
	}
}

// TestVerifyNeedsAnother: a node alone cannot be compared.
func TestVerifyNeedsAnother(t *testing.T) {
	t.Parallel()
	n := startReplica(t, "edge-1")
	if code, _, errs := cli(t, "", "verify", "--node", n.url); code != 2 || !strings.Contains(errs, "--with") {
		t.Errorf("verify of a node without a core: exit %d %s", code, errs)
	}
	n.link.status.Store(&service.LinkStatus{State: "down"})
	code, _, errs := cli(t, "", "verify", "--wait", "0s", "--node", n.url)
	if code != 1 || !strings.Contains(errs, "is down since") {
		t.Errorf("verify without a link: exit %d %s", code, errs)
	}
}
