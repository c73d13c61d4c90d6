package e2e

import (
	"bufio"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// hugeReserve is more than twice what any disk has free, so that a node neither takes writes nor syncs.
const hugeReserve = 1 << 60

// redisSays sends commands to a node's Redis port, and returns the first line of the last answer.
func redisSays(t *testing.T, address string, commands ...string) (last string) {
	t.Helper()
	conn, err := e2etest.Dial(address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(e2etest.Timeout)); err != nil {
		t.Fatal(err)
	}
	answers := bufio.NewReader(conn)
	for _, command := range commands {
		if _, err = fmt.Fprintf(conn, "%s\r\n", command); err == nil {
			last, err = answers.ReadString('\n')
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return strings.TrimSpace(last)
}

func awaitErased(t *testing.T, node, id string) {
	t.Helper()
	e2etest.Await(t, id+" is erased at "+node, func() bool {
		_, code := e2etest.Do(t, "GET", node+e2etest.Sessions+"/"+id, nil, nil)
		return code == "session_erased"
	})
}

// An edge with a full disk takes erasures, however they come, and nothing else.
func TestFullEdgeErases(t *testing.T) { e2etest.Virtual(t, testFullEdgeErases) }

func testFullEdgeErases(t *testing.T) {
	c, redis := e2etest.NewRedis(t, 1)
	full := c.Sites[0]
	for _, id := range []string{"http", "batch", "clear", "far", "stays"} {
		e2etest.Call(t, "POST", full.URL+e2etest.Sessions, map[string]any{"id": id}, 201, nil)
		e2etest.Say(t, full.URL, id, "user", "hello")
	}
	e2etest.Call(t, "POST", full.URL+e2etest.Sessions+"/http/files", "a photo", 201, nil)
	if got := redisSays(t, redis[0], "SET key value", "RPUSH list a b"); got != ":2" {
		t.Fatal(got)
	}
	c.Converge("default", c.URLs()...)
	full.Run.End(t)
	full.Config.Reserve = hugeReserve
	c.StartSite(full)
	files := func() int {
		found, err := filepath.Glob(filepath.Join(full.Config.Data, "files", "*", "*"))
		if err != nil {
			t.Fatal(err)
		}
		return len(found)
	}
	if files() == 0 {
		t.Fatal("the edge has no file")
	}

	batch := func(types ...string) (status int, code string) {
		var writes []map[string]any
		for _, kind := range types {
			writes = append(writes, map[string]any{"type": kind, "session": map[string]string{"erase": "batch", "clear": "clear", "open": "new"}[kind]})
		}
		return e2etest.Try(t, full.URL+"/v1/spaces/default/batch", map[string]any{"writes": writes}, nil)
	}
	if status, code := batch("erase", "open"); status != 507 || code != "disk_reserve" {
		t.Errorf("a batch that erases and adds: %d %s, want 507 disk_reserve", status, code)
	}
	e2etest.Call(t, "GET", full.URL+e2etest.Sessions+"/batch", nil, 200, nil)
	if status, code := batch("erase", "clear"); status != 200 {
		t.Errorf("a batch that only erases: %d %s", status, code)
	}
	e2etest.Call(t, "POST", full.URL+e2etest.Sessions+"/stays/messages", map[string]any{"role": "user", "content": "x"}, 507, nil)
	e2etest.Call(t, "POST", full.URL+e2etest.Sessions+"/stays/files", "a photo", 507, nil)
	if status, code := e2etest.Do(t, "DELETE", full.URL+e2etest.Sessions+"/http", nil, nil); status/100 != 2 {
		t.Errorf("DELETE: %d %s", status, code)
	}
	e2etest.Await(t, "the file is removed", func() bool { return files() == 0 })

	for _, adds := range [][]string{{"SET other value"}, {"MULTI", "DEL key", "SET other value", "EXEC"}} {
		if got := redisSays(t, redis[0], adds...); !strings.HasPrefix(got, "-") {
			t.Errorf("%v: got %s, want an error", adds, got)
		}
	}
	if got := redisSays(t, redis[0], "DEL key list"); got != ":2" {
		t.Errorf("DEL: got %s, want :2", got)
	}

	awaitErased(t, c.CoreURL, "http")
	if status, code := e2etest.Do(t, "DELETE", c.CoreURL+e2etest.Sessions+"/far", nil, nil); status/100 != 2 {
		t.Fatalf("DELETE at the core: %d %s", status, code)
	}
	awaitErased(t, full.URL, "far")
}

// A core node with a full disk takes the erasures of its clients and of edges.
func TestFullCoreErases(t *testing.T) { e2etest.Virtual(t, testFullCoreErases) }

func testFullCoreErases(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	edge := c.Sites[0]
	for _, id := range []string{"here", "far"} {
		e2etest.Call(t, "POST", edge.URL+e2etest.Sessions, map[string]any{"id": id}, 201, nil)
	}
	c.Converge("default", c.URLs()...)
	c.Core.End(t)
	c.CoreConfig.Reserve = hugeReserve
	c.StartCore()
	for node, id := range map[string]string{c.CoreURL: "here", edge.URL: "far"} {
		e2etest.Await(t, "DELETE of "+id, func() bool {
			status, _ := e2etest.Do(t, "DELETE", node+e2etest.Sessions+"/"+id, nil, nil)
			return status/100 == 2
		})
	}
	awaitErased(t, c.CoreURL, "far")
	awaitErased(t, edge.URL, "here")
	e2etest.Call(t, "POST", c.CoreURL+e2etest.Sessions, map[string]any{"id": "new"}, 507, nil)
}
