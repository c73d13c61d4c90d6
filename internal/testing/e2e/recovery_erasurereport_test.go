package e2e

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

const shopSpace = "/v1/spaces/shop"

// confideAs opens a session of the space shop, with one message and the label user=NAME.
func confideAs(t *testing.T, node, id, user string) {
	t.Helper()
	e2etest.Call(t, "POST", node+shopSpace+"/sessions", map[string]any{"id": id, "labels": map[string]string{"user": user}}, 201, nil)
	e2etest.Call(t, "POST", node+shopSpace+"/sessions/"+id+"/messages", map[string]any{"role": "user", "content": "my secret"}, 201, nil)
}

// eraseAt erases a session of the space shop, and returns the id of the erasure.
func eraseAt(t *testing.T, node, id string) string {
	t.Helper()
	e2etest.Call(t, "DELETE", node+shopSpace+"/sessions/"+id, nil, 200, nil, "Causeway-Actor", "dpo")
	var page service.ErasuresPage
	e2etest.Await(t, "the erasure to be listed", func() bool {
		e2etest.Do(t, "GET", node+shopSpace+"/erasures?session="+id, nil, &page)
		return len(page.Erasures) == 1
	})
	return page.Erasures[0].ID
}

// awaitReport waits until a node reports these states, in the order of the nodes' names. Meanwhile it has those nodes compact
// that are named in compact and are pending.
func awaitReport(t *testing.T, node, id, want string, compact map[string]*client.Client) service.ErasureReport {
	t.Helper()
	for late := time.Now().Add(e2etest.Timeout); ; <-time.After(300 * time.Millisecond) {
		var report service.ErasureReport
		status, code := e2etest.Do(t, "GET", node+shopSpace+"/erasures/"+id, nil, &report)
		var states []string
		for _, n := range report.Nodes {
			if states = append(states, n.State); n.State == "pending" && compact[n.Node] != nil {
				if err := compact[n.Node].Do(e2etest.Context(t), client.Call{Method: "POST", Path: "/v1/store/compact"}, nil); err != nil {
					t.Logf("compaction at %s: %v", n.Node, err)
				}
			}
		}
		if strings.Join(states, " ") == want {
			open := strings.Contains(want, "pending") || strings.Contains(want, "not_heard") || report.OnlyHere
			if report.Finished == open {
				t.Fatalf("finished is %v with the states %s", report.Finished, want)
			}
			return report
		}
		if time.Now().After(late) {
			t.Fatalf("report: %d %s %+v; want the states %s", status, code, report, want)
		}
	}
}

func adminsOf(t *testing.T, c *e2etest.Cluster) map[string]*client.Client {
	all := map[string]*client.Client{"core-1": e2etest.Admin(t, c.CoreURL, c.CoreConfig.Data)}
	for _, s := range c.Sites {
		all[s.Name] = e2etest.Admin(t, s.URL, s.Dir)
	}
	return all
}

// restoreOver replaces all of a data directory but its keys by a backup.
func restoreOver(t *testing.T, dir, file string) {
	t.Helper()
	names, err := os.ReadDir(dir)
	copied, unread := os.ReadFile(file)
	if err := errors.Join(err, unread); err != nil {
		t.Fatal(err)
	}
	for _, e := range names {
		if e.Name() != "trust" {
			e2etest.Remove(t, filepath.Join(dir, e.Name()))
		}
	}
	if _, _, err := backup.Restore(bytes.NewReader(copied), dir, false); err != nil {
		t.Fatal(err)
	}
}

// The erasure of a label waits for an edge that is cut off, and for the session that the edge sends later.
func TestErasureReportWaitsForACutOffEdge(t *testing.T) {
	e2etest.Virtual(t, testErasureReportWaitsForACutOffEdge)
}

func testErasureReportWaitsForACutOffEdge(t *testing.T) {
	c := e2etest.NewFounded(t, 1)
	away := c.Sites[0]
	other := c.AddSiteWith("edge-2", func(cfg *edge.Config) { cfg.Spaces = []string{"office"} })
	confideAs(t, away.URL, "early", "annabel")
	c.Converge("shop", c.CoreURL, away.URL)
	away.Run.End(t)
	away.Cut(false)
	c.StartSite(away)
	confideAs(t, away.URL, "late", "annabel")
	c.Core.End(t) // which ends the attachment
	c.StartCore()
	e2etest.AwaitReady(t, c.CoreURL)
	var asked struct{ ID string }
	if status, code := e2etest.Do(t, "POST", c.CoreURL+shopSpace+"/erasures", map[string]any{"label": "user=annabel"}, &asked, "Causeway-Actor", "dpo"); asked.ID == "" {
		t.Fatalf("erase the label: %d %s", status, code)
	}
	awaitReport(t, c.CoreURL, asked.ID, "pending not_heard no_copy", nil)
	report := awaitReport(t, c.CoreURL, asked.ID, "finished not_heard no_copy", adminsOf(t, c))
	if report.Actor != "dpo" || report.LabelKey != "user" || report.Sessions != 1 || report.Nodes[1].Heard.IsZero() {
		t.Errorf("report: %+v", report)
	}

	away.Cut(true)
	awaitReport(t, c.CoreURL, asked.ID, "pending pending no_copy", nil)
	if report = awaitReport(t, c.CoreURL, asked.ID, "finished finished no_copy", adminsOf(t, c)); report.Sessions != 2 {
		t.Errorf("%d sessions were erased, want 2", report.Sessions)
	}
	if report = awaitReport(t, away.URL, asked.ID, "finished", nil); !report.OnlyHere {
		t.Errorf("an edge speaks for the cluster: %+v", report)
	}
	page := e2etest.Page(t, c.CoreURL+shopSpace+"/erasures?label=user=annabel")
	if !strings.Contains(page, asked.ID) || strings.Contains(page, "annabel") || strings.Contains(page, "secret") {
		t.Errorf("list: %s", page)
	}

	away.Run.End(t)
	other.Run.End(t)
	c.Core.End(t)
	c.StartCore()
	awaitReport(t, c.CoreURL, asked.ID, "finished finished no_copy", nil)
}

func TestErasureReachesARestoredEdge(t *testing.T) {
	e2etest.Virtual(t, testErasureReachesARestoredEdge)
}

func testErasureReachesARestoredEdge(t *testing.T) {
	c, redis := e2etest.NewRedis(t, 1)
	s := c.Sites[0]
	s.Config.Redis.Spaces = []string{"shop"}
	confideAs(t, s.URL, "a", "ann")
	c.Converge("shop", c.URLs()...)
	copied := e2etest.Backup(t, e2etest.Admin(t, s.URL, s.Dir).Backup)
	id := eraseAt(t, c.CoreURL, "a")
	awaitReport(t, c.CoreURL, id, "finished finished", adminsOf(t, c))
	s.Run.End(t)
	restoreOver(t, s.Dir, copied)

	s.Cut(false)
	c.StartSite(s)
	messages := s.URL + shopSpace + "/sessions/a/messages"
	e2etest.Call(t, "GET", messages, nil, 200, nil)
	e2etest.Await(t, "the edge to say that it may be stale", func() bool { return e2etest.StatusOf(t, s.URL).InMode("restore_unconfirmed") })
	if answer := askExists(t, redis[0], "a")(); answer != ":1\r\n" {
		t.Errorf("EXISTS without a link = %q", answer)
	}
	s.Run.End(t)

	opens := time.Now().Add(completeness.RestoreWait)
	c.StartSite(s) // the restart must not open the gate
	exists := askExists(t, redis[0], "a")
	s.Cut(true)
	e2etest.AwaitErased(t, s.URL+shopSpace+"/sessions/a/messages", opens)
	answer := exists()
	if time.Now().After(opens) { // on a slow machine the edge may have stopped waiting
		answer = askExists(t, redis[0], "a")()
	}
	if answer != ":0\r\n" {
		t.Errorf("EXISTS of the erased session = %q", answer)
	}
	awaitReport(t, c.CoreURL, id, "finished pending", nil)
}

// askExists sends EXISTS to a Redis port, and returns a function that waits for the answer.
func askExists(t *testing.T, address, key string) func() string {
	t.Helper()
	var conn net.Conn
	e2etest.Await(t, "the Redis port to open", func() bool {
		var err error
		conn, err = e2etest.Dial(address)
		return err == nil
	})
	_, unsent := fmt.Fprintf(conn, "*2\r\n$6\r\nEXISTS\r\n$%d\r\n%s\r\n", len(key), key)
	return func() string {
		line, err := bufio.NewReader(conn).ReadString('\n')
		if err := errors.Join(unsent, err, conn.Close()); err != nil {
			t.Fatal(err)
		}
		return line
	}
}

// Only the edge has the erasure.
func TestErasureReachesARestoredCore(t *testing.T) {
	e2etest.Virtual(t, testErasureReachesARestoredCore)
}

func testErasureReachesARestoredCore(t *testing.T) {
	c := e2etest.NewFounded(t, 1)
	confideAs(t, c.CoreURL, "a", "ann")
	copied := e2etest.Backup(t, e2etest.Admin(t, c.CoreURL, c.CoreConfig.Data).Backup)
	id := eraseAt(t, c.CoreURL, "a")
	awaitReport(t, c.CoreURL, id, "finished finished", adminsOf(t, c))
	c.Core.End(t)
	restoreOver(t, c.CoreConfig.Data, copied)
	opens := time.Now().Add(15 * time.Second) // see docs/operate/backup.md
	c.StartCore()
	e2etest.AwaitErased(t, c.CoreURL+shopSpace+"/sessions/a/messages", opens)
	awaitReport(t, c.CoreURL, id, "pending finished", nil) // the core has asked for the statement
}

func TestErasureReachesAReleasedSpace(t *testing.T) {
	e2etest.Virtual(t, testErasureReachesAReleasedSpace)
}

func testErasureReachesAReleasedSpace(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	s := c.Sites[0]
	confideAs(t, c.CoreURL, "a", "ann")
	c.Converge("shop", c.URLs()...)
	s.Run.End(t)
	s.Config.Spaces, s.Config.Privacy.EraseWithin = []string{"office"}, config.Duration(10*time.Second)
	c.StartSite(s)
	awaitReport(t, c.CoreURL, eraseAt(t, c.CoreURL, "a"), "finished finished", adminsOf(t, c))
	e2etest.Await(t, "the space to be released again", func() bool { return !strings.Contains(e2etest.Page(t, s.URL+"/v1/status"), `"guest":true`) })
}

//test:system runs nodes as processes
func TestErasureReportAsksAllCoreNodes(t *testing.T) {
	t.Parallel()
	f := e2etest.NewFleet(t, 3, 1)
	first, admins := f.Cores[0].URL(), map[string]*client.Client{}
	for _, p := range f.All() {
		e2etest.AwaitReady(t, p.URL())
		admins[p.Config.Node] = e2etest.Admin(t, p.URL(), p.Config.Data)
	}
	confideAs(t, first, "a", "ann")
	e2etest.Converge(t, "shop", first, f.Cores[2].URL())
	e2etest.Await(t, "the edge to have the session", func() bool {
		return strings.Contains(e2etest.Page(t, f.Edges[0].URL()+shopSpace+"/sessions/a/messages"), "my secret")
	})
	id := eraseAt(t, first, "a")
	delete(admins, "core-3")
	awaitReport(t, first, id, "finished finished pending finished", admins)
	f.Cores[2].Kill()
	awaitReport(t, first, id, "finished finished not_heard finished", nil)
}
