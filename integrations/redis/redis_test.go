// Package redis runs clients of Redis, and what is built on them, against two edges whose link is cut.
package redis

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestMain(m *testing.M) { e2etest.Main(m) }

// client speaks to an edge as people do who type.
type client struct {
	t  *testing.T
	nc net.Conn
	r  *bufio.Reader
}

func dial(t *testing.T, address string) *client {
	t.Helper()
	var nc net.Conn
	e2etest.Await(t, address, func() (is bool) {
		var err error
		nc, err = net.Dial("tcp", address)
		return err == nil
	})
	t.Cleanup(func() { _ = nc.Close() })
	return &client{t, nc, bufio.NewReader(nc)}
}

// do sends a command without spaces in its arguments, and gives the reply as text.
func (c *client) do(format string, args ...any) string {
	c.t.Helper()
	if err := c.nc.SetDeadline(time.Now().Add(e2etest.Timeout)); err != nil {
		c.t.Fatal(err)
	}
	if _, err := fmt.Fprintf(c.nc, format+"\r\n", args...); err != nil {
		c.t.Fatal(err)
	}
	return c.read()
}

func (c *client) read() string {
	c.t.Helper()
	line, err := c.r.ReadString('\n')
	if err != nil {
		c.t.Fatal(err)
	}
	line = strings.TrimSpace(line)
	n, err := strconv.Atoi(line[1:])
	switch {
	case line[0] != '$' && line[0] != '*' || n < 0:
		return line
	case err != nil:
		c.t.Fatal(err)
	case line[0] == '$':
		b := make([]byte, n+2)
		if _, err := io.ReadFull(c.r, b); err != nil {
			c.t.Fatal(err)
		}
		return string(b[:n])
	}
	list := make([]string, n)
	for i := range list {
		list[i] = c.read()
	}
	return strings.Join(list, " ")
}

// TestCut: clients of two edges go on while a link is cut, and read the same afterwards.
func TestCut(t *testing.T) {
	t.Parallel()
	cluster, addresses := e2etest.NewRedis(t, 2)
	one, two := dial(t, addresses[0]), dial(t, addresses[1])
	for _, line := range []string{
		"RPUSH list root", "SET city Oslo", "SET visits 5", "HSET cart apples 1", "SADD tags new", "SET gone x",
		"RPUSH kept old", "RPUSH queue x y", "SET short x", "SET stays x EX 500", "SET sold 1", "INCRBY sold 4",
	} {
		if got := one.do(line); strings.HasPrefix(got, "-") {
			t.Fatalf("%s: %s", line, got)
		}
	}
	cluster.Converge("default", cluster.URLs()...)
	cluster.Sites[0].Cut(false)
	for site, c := range map[string]*client{"a": one, "b": two} {
		for _, line := range []string{
			"RPUSH list " + site + "1", "RPUSH list " + site + "2", "INCRBY visits 2", "HSET cart " + site + " 1",
			"SADD tags " + site, "DEL gone", "SET " + site + " 1 EX 1000",
		} {
			if got := c.do(line); strings.HasPrefix(got, "-") {
				t.Fatalf("%s, while the link is cut: %s", line, got)
			}
		}
	}
	for _, pair := range [][2]string{
		{"SET city Bergen", "PING"}, {"DEL kept", "RPUSH kept new"}, {"EXPIRE short 1000", "EXPIRE short 100"},
		{"PERSIST stays", "EXPIRE stays 1000"}, {"SET sold 10", "INCR sold"},
	} {
		for i, c := range []*client{one, two} {
			if got := c.do(pair[i]); strings.HasPrefix(got, "-") {
				t.Fatalf("%s, while the link is cut: %s", pair[i], got)
			}
		}
	}
	if a, b := one.do("LPOP queue"), two.do("LPOP queue"); a != "x" || b != "x" {
		t.Errorf("the edges pop %q and %q, want x at both", a, b)
	}
	if got := two.do("GET city"); got != "Oslo" {
		t.Errorf("the other edge reads %q while the link is cut", got)
	}
	cluster.Sites[0].Cut(true)
	e2etest.Await(t, "the second edge brings what it wrote to a list that was deleted", func() bool {
		return one.do("LRANGE kept 0 -1") == "new"
	})
	cluster.Converge("default", cluster.URLs()...)
	for line, want := range map[string][]string{
		"LRANGE list 0 -1": {"root a1 a2 b1 b2", "root b1 b2 a1 a2"}, "LLEN list": {":5"},
		"GET city": {"Bergen"}, "GET visits": {"9"},
		"HGETALL cart": {"a 1 apples 1 b 1"}, "SMEMBERS tags": {"a b new"}, "EXISTS gone": {":0"}, "MGET a b": {"1 1"},
		"LRANGE kept 0 -1": {"new"}, "LRANGE queue 0 -1": {"y"}, "TTL stays": {":-1"}, "GET sold": {"11"},
	} {
		got, other := one.do(line), two.do(line)
		if got != other || !slices.Contains(want, got) {
			t.Errorf("%s gives %q at one edge and %q at the other, want one of %q", line, got, other, want)
		}
	}
	for _, c := range []*client{one, two} {
		if left, err := strconv.Atoi(strings.TrimPrefix(c.do("TTL short"), ":")); err != nil || left < 500 || left > 1000 {
			t.Errorf("the deadline is in %d s, want that of the later moment: %v", left, err)
		}
	}
}
