package redisapi

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// send writes commands as clients do, in one go.
func (c *client) send(list ...[]string) {
	c.tb.Helper()
	var b strings.Builder
	for _, args := range list {
		fmt.Fprintf(&b, "*%d\r\n", len(args))
		for _, a := range args {
			fmt.Fprintf(&b, "$%d\r\n%s\r\n", len(a), a)
		}
	}
	if _, err := io.WriteString(c.nc, b.String()); err != nil {
		c.tb.Fatal(err)
	}
}

// value gives a reply of RESP2: a string (a status), failure, int64, []byte, nil or []any.
func (c *client) value() any {
	c.tb.Helper()
	if err := c.nc.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		c.tb.Fatal(err)
	}
	line, err := c.r.ReadString('\n')
	if err != nil {
		c.tb.Fatalf("read the reply to %.200q: %v", c.last, err)
	}
	line = strings.TrimRight(line, "\r\n")
	n, _ := strconv.Atoi(line[1:])
	switch kind := line[0]; {
	case kind == ':':
		return int64(n)
	case kind == '-':
		return failure(line[1:])
	case kind != '$' && kind != '*':
		return line[1:]
	case n < 0:
		return nil
	case kind == '$':
		b := make([]byte, n+2)
		if _, err := io.ReadFull(c.r, b); err != nil {
			c.tb.Fatal(err)
		}
		return b[:n]
	}
	list := make([]any, n)
	for i := range list {
		list[i] = c.value()
	}
	return list
}

// inText writes a reply without spaces within its parts.
func inText(v any) string {
	switch v := v.(type) {
	case nil:
		return "nil"
	case string:
		return "+" + v
	case failure:
		return "-" + string(v)
	case []byte:
		return strings.ReplaceAll(strconv.Quote(string(v)), " ", "_")
	case []any:
		list := make([]string, len(v))
		for i := range v {
			list[i] = inText(v[i])
		}
		return "[" + strings.Join(list, " ") + "]"
	}
	return fmt.Sprintf(":%d", v)
}

func (c *client) ask(args ...string) any {
	c.tb.Helper()
	c.last = args
	c.send(args)
	return c.value()
}

func (c *client) do(args ...string) string {
	c.tb.Helper()
	return inText(c.ask(args...))
}

// redis starts the real one.
func redis(t *testing.T) string {
	t.Helper()
	bin, err := exec.LookPath("redis-server")
	if err != nil {
		t.Skipf("nothing to compare with, install redis-server: %v", err)
	}
	socket := filepath.Join(t.TempDir(), "s")
	cmd := exec.Command(bin, "--port", "0", "--unixsocket", socket, "--save", "", "--appendonly", "no", "--daemonize", "no")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	return socket
}

func dialUnix(t *testing.T, socket string) *client {
	t.Helper()
	for end := time.Now().Add(time.Minute); ; {
		nc, err := net.Dial("unix", socket)
		if err == nil {
			t.Cleanup(func() { _ = nc.Close() })
			return &client{tb: t, nc: nc, r: bufio.NewReader(nc)}
		}
		if time.Now().After(end) {
			t.Fatal(err)
		}
	}
}

// unordered are replies whose order Redis does not promise.
var unordered = []string{"hgetall", "hkeys", "hvals", "smembers", "keys"}

// compared are errors whose text clients compare. Of others only the first word counts.
var compared = []string{"-WRONGTYPE", "-ERR value is not an integer or out of range", "-ERR no such key", "-ERR index out of range"}

func alike(name, a, b string) bool {
	if strings.HasPrefix(a, "-") && strings.HasPrefix(b, "-") &&
		!slices.ContainsFunc(compared, func(s string) bool { return strings.HasPrefix(b, s) }) {
		return strings.Fields(a)[0] == strings.Fields(b)[0]
	}
	if !slices.Contains(unordered, name) || !strings.HasPrefix(a, "[") || !strings.HasPrefix(b, "[") {
		return a == b
	}
	parts := func(s string) []string {
		list := strings.Fields(strings.Trim(s, "[]"))
		if name == "hgetall" {
			for i := 0; i+1 < len(list); i += 2 {
				list[i/2] = list[i] + "=" + list[i+1]
			}
			list = list[:len(list)/2]
		}
		slices.Sort(list)
		return list
	}
	return slices.Equal(parts(a), parts(b))
}

// TestLikeRedis: drawn commands have the replies that Redis gives.
func TestLikeRedis(t *testing.T) {
	t.Parallel()
	socket := redis(t)
	real := dialUnix(t, socket)
	rapid.Check(t, func(rt *rapid.T) {
		address, stop := serve(t, newMemory(t))
		defer stop()
		ours := dial(t, address)
		defer ours.nc.Close()
		real.do("FLUSHALL")
		for range rapid.IntRange(1, 40).Draw(rt, "commands") {
			args := drawCommand(rt)
			want, got := real.do(args...), ours.do(args...)
			if !alike(args[0], got, want) {
				rt.Fatalf("%q gives %s, Redis gives %s", args, got, want)
			}
		}
	})
}

// drawCommand draws a command of the table, with arguments that often fit.
func drawCommand(t *rapid.T) []string {
	one := func(list ...string) string { return rapid.SampledFrom(list).Draw(t, "arg") }
	key := func() string { return one("a", "b", "c", "sess:1", "message_store:ann", "agents:session:bob") }
	value := func() string {
		return one("x", "7", "-3", "", "long text", "é", "\xff\x00", `{"a":1}`, "9223372036854775807")
	}
	field := func() string { return one("f", "g", "h") }
	number := func() string { return one("0", "1", "-1", "2", "-2", "5", "-100", "100", "x") }
	name := one("get", "set", "set", "setnx", "getdel", "append", "strlen", "incr", "decr", "incrby", "decrby", "mget", "mset",
		"hset", "hset", "hget", "hgetall", "hdel", "hlen", "hexists", "hincrby", "hmget", "hkeys", "hvals", "hsetnx",
		"sadd", "sadd", "srem", "smembers", "sismember", "scard",
		"rpush", "rpush", "lpush", "lpush", "lrange", "lrange", "llen", "lindex", "lpop", "rpop", "lset", "lrem", "ltrim", "lpushx", "rpushx",
		"exists", "type", "del", "expire", "persist", "ttl", "keys")
	switch name {
	case "set":
		args := []string{name, key(), value()}
		return append(args, rapid.SampledFrom([][]string{nil, nil, {"NX"}, {"XX"}, {"GET"}, {"EX", "1000"}, {"KEEPTTL"}, {"EX", "0"}, {"NX", "XX"}}).Draw(t, "options")...)
	case "setnx", "append":
		return []string{name, key(), value()}
	case "incrby", "decrby", "lindex":
		return []string{name, key(), number()}
	case "mget", "del", "exists":
		return []string{name, key(), key()}
	case "mset":
		return []string{name, key(), value(), key(), value()}
	case "hset", "hsetnx":
		return []string{name, key(), field(), value()}
	case "hget", "hexists":
		return []string{name, key(), field()}
	case "hdel", "hmget":
		return []string{name, key(), field(), field()}
	case "hincrby":
		return []string{name, key(), field(), number()}
	case "sadd", "srem", "rpush", "lpush", "rpushx", "lpushx":
		return []string{name, key(), value(), value()}
	case "sismember":
		return []string{name, key(), value()}
	case "lrange", "ltrim":
		return []string{name, key(), number(), number()}
	case "lset", "lrem":
		return []string{name, key(), number(), value()}
	case "expire":
		return []string{name, key(), one("1000", "0", "-1", "x")}
	case "keys":
		return []string{name, one("*", "a", "sess:*", "[ab]", "?", "message*")}
	}
	return []string{name, key()}
}
