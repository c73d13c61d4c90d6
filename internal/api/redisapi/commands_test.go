package redisapi

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// expect sends commands in turn and compares the replies. A command has no spaces in its arguments, or
// is given in parts.
func (c *client) expect(pairs ...any) {
	c.tb.Helper()
	for i := 0; i < len(pairs); i += 2 {
		args, ok := pairs[i].([]string)
		if !ok {
			args = strings.Fields(pairs[i].(string))
		}
		if got := c.do(args...); got != pairs[i+1] {
			c.tb.Errorf("%.200q gives %.200s, want %s", args, got, pairs[i+1])
		}
	}
}

// What a transaction publishes is heard once it is stored, and not if it is not.
func TestPublishInTransaction(t *testing.T) {
	t.Parallel()
	address, stop := serve(t, newMemory(t))
	defer stop()
	c, listener := dial(t, address), dial(t, address)
	defer c.nc.Close()
	defer listener.nc.Close()
	listener.expect("SUBSCRIBE news", `["subscribe" "news" :1]`)
	c.expect("WATCH a", "+OK", "SET a 1", "+OK",
		"MULTI", "+OK", "PUBLISH news lost", "+QUEUED", "SET a 2", "+QUEUED", "EXEC", "nil",
		"MULTI", "+OK", "PUBLISH news lost", "+QUEUED", "PUBLISH news", "-ERR wrong number of arguments for 'publish' command",
		"EXEC", "-EXECABORT Transaction discarded because of previous errors.",
		"MULTI", "+OK", "SET a 3", "+QUEUED", "PUBLISH news stored", "+QUEUED", "GET a", "+QUEUED", "PING", "+QUEUED",
		"EXEC", `[+OK :1 "3" +PONG]`)
	if got := inText(listener.value()); got != `["message" "news" "stored"]` {
		t.Errorf("heard %s", got)
	}
}

// A client may go on with a scan over another of its connections.
func TestScanOverConnections(t *testing.T) {
	t.Parallel()
	address, stop := serve(t, newMemory(t))
	defer stop()
	first := dial(t, address)
	defer first.nc.Close()
	for i := range 10 {
		first.expect(fmt.Sprintf("SET key:%d x", i), "+OK")
	}
	found := map[string]bool{}
	for cursor := "0"; ; {
		c := dial(t, address)
		reply, ok := c.ask("SCAN", cursor, "COUNT", "3").([]any)
		if err := c.nc.Close(); err != nil || !ok {
			t.Fatalf("%v, %v", reply, err)
		}
		for _, key := range reply[1].([]any) {
			found[string(key.([]byte))] = true
		}
		if cursor = string(reply[0].([]byte)); cursor == "0" {
			break
		}
	}
	if len(found) != 10 {
		t.Errorf("found %v, want 10 keys", found)
	}
	first.expect("SCAN 12345", "-"+string(errOldCursor), "SCAN x", "-ERR invalid cursor",
		"EXPIRE key:1 10 AT", "-ERR Unsupported option AT")
}

// An element is found by its own text, also where its message comes back in another order.
func TestRemoveMessages(t *testing.T) {
	t.Parallel()
	address, stop := serve(t, newMemory(t))
	defer stop()
	c := dial(t, address)
	defer c.nc.Close()
	for _, element := range []string{
		`{"role": "user", "content": "hi", "a": 1}`, `{"type": "human", "data": {"content": "hi"}}`, `{"b": 1, "a": 2}`, "\xff",
	} {
		c.expect([]string{"RPUSH", "list", element, element, "other"}, ":3", []string{"LREM", "list", "1", element}, ":1",
			[]string{"LREM", "list", "0", element}, ":1", "DEL list", ":1")
	}
}

// A command has more arguments than a write of a session takes.
func TestManyArguments(t *testing.T) {
	t.Parallel()
	address, stop := serve(t, newMemory(t))
	defer stop()
	c := dial(t, address)
	defer c.nc.Close()
	const n = 600
	var list, fields []string
	for i := range n {
		list = append(list, fmt.Sprint(i))
		fields = append(fields, fmt.Sprint(i), strings.Repeat("x", i%200))
	}
	c.expect(slices.Concat([]string{"RPUSH", "list"}, list), ":600", "LINDEX list 599", `"599"`, "LLEN list", ":600",
		slices.Concat([]string{"SADD", "set", "7"}, list), ":600",
		slices.Concat([]string{"SREM", "set"}, list[:400]), ":400", "SCARD set", ":200",
		slices.Concat([]string{"HSET", "hash"}, fields, fields[:2]), ":600", "HGET hash 403", `"xxx"`, "HLEN hash", ":600",
		slices.Concat([]string{"HDEL", "hash"}, list[:400], list[:1]), ":400", "HLEN hash", ":200")
	big := strings.Repeat("\x01", 30<<10)
	c.expect([]string{"HSET", "big", "a", big, "b", big, "c", big}, ":3", []string{"RPUSH", "bigs", big, big, big}, ":3")
}

// A counter takes any number of additions, and its room does not grow with them.
func TestManyAdditions(t *testing.T) {
	t.Parallel()
	need.Full(t)
	address, stop := serve(t, newMemory(t))
	defer stop()
	c := dial(t, address)
	defer c.nc.Close()
	for i := range session.MaxAdditions + 10 {
		c.expect("INCR visits", fmt.Sprintf(":%d", i+1))
	}
	c.expect("SET visits 5", "+OK", "GET visits", `"5"`, "DECRBY visits 7", ":-2", "GET visits", `"-2"`,
		"SET visits x", "+OK", "INCR visits", "-"+string(errNotInteger),
		"SET visits 9223372036854775807", "+OK", "DECR visits", ":9223372036854775806",
		"INCR visits", ":9223372036854775807", "INCR visits", "-"+string(errOverflow),
		"HINCRBY hash f 7", ":7", "HSET hash f 1", ":0", "HINCRBY hash f 2", ":3", "HGETALL hash", `["f" "3"]`,
		"HDEL hash f", ":1", "HINCRBY hash f 1", ":1")
}
