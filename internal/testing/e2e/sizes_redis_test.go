package e2e

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// redis sends commands on one connection, and returns the strings and numbers of the last reply, or its error.
func redis(t *testing.T, address string, commands ...[]string) (reply string) {
	t.Helper()
	conn, err := e2etest.Dial(address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(e2etest.Timeout)); err != nil {
		t.Fatal(err)
	}
	from := bufio.NewReader(conn)
	for _, args := range commands {
		command := fmt.Appendf(nil, "*%d\r\n", len(args))
		for _, arg := range args {
			command = fmt.Appendf(command, "$%d\r\n%s\r\n", len(arg), arg)
		}
		if _, err := conn.Write(command); err != nil {
			t.Fatal(err)
		}
		reply = readReply(t, from)
	}
	return reply
}

func readReply(t *testing.T, from *bufio.Reader) string {
	t.Helper()
	line, err := from.ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	line = strings.TrimSpace(line)
	n, err := strconv.Atoi(line[1:])
	switch {
	case err != nil || n < 0 || line[0] == ':':
		return line[1:]
	case line[0] == '*':
		parts := make([]string, n)
		for i := range parts {
			parts[i] = readReply(t, from)
		}
		return strings.Join(parts, "|")
	}
	b := make([]byte, n+2)
	if _, err := io.ReadFull(from, b); err != nil {
		t.Fatal(err)
	}
	return string(b[:n])
}

func words(args ...string) []string { return args }

//test:norace moves many megabytes
func TestRedisKeepsLargeValues(t *testing.T) { e2etest.Virtual(t, testRedisKeepsLargeValues) }

func testRedisKeepsLargeValues(t *testing.T) {
	c, at := e2etest.NewRedis(t, 2)
	text, binary, zeros := strings.Repeat("text ", 300_000), strings.Repeat("\xff\x00\x01", 150_000), strings.Repeat("\x00", 400_000)
	packed, ref := []byte(`"`+long("secret")+`"`), ""
	new(large.Packer).Fit(1000, large.Part{JSON: &packed})
	if err := json.Unmarshal(packed, &ref); err != nil {
		t.Fatal(err)
	}
	for _, write := range [][]string{
		{"SET", "text", text}, {"APPEND", "text", "!"}, {"SET", "zeros", zeros, "EX", "3600"}, {"SET", "ref", ref}, {"SADD", "set", ref},
		{"SET", "former", binary}, {"EXISTS", "former"}, {"RENAME", "former", "binary"},
		{"HSET", "hash", "a", binary, "b", long("b")}, {"HSET", "hash", "c", "short"}, {"RPUSH", "list", long("first"), binary, ref},
	} {
		if reply := redis(t, at[0], write); strings.HasPrefix(reply, "ERR") {
			t.Fatalf("%s %s: %s", write[0], write[1], reply)
		}
	}
	if got := redis(t, at[0], words("MULTI"), words("RPUSH", "queue", long("own")), words("LPOP", "queue"), words("EXEC")); got != "1|"+long("own") {
		t.Errorf("a transaction reads its own write as %.100q", got)
	}
	e2etest.Await(t, "the ops to arrive", func() bool { return e2etest.VersionOf(t, c.Sites[0].URL) == e2etest.VersionOf(t, c.Sites[1].URL) })
	for _, address := range at {
		for _, read := range []struct {
			want    string
			command []string
		}{
			{"3", words("EXISTS", "text", "binary", "hash")}, // reads no file; the next commands must not get its view
			{text + "!|" + binary + "|" + zeros + "|" + ref, words("MGET", "text", "binary", "zeros", "ref")},
			{binary + "|" + long("b") + "|short", words("HMGET", "hash", "a", "b", "c")},
			{long("first") + "|" + binary + "|" + ref, words("LRANGE", "list", "0", "-1")},
			{ref, words("SMEMBERS", "set")},
			{strconv.Itoa(len(binary)), words("EVAL", "return #redis.call('HGET', KEYS[1], 'a')", "1", "hash")},
		} {
			var got string
			e2etest.Await(t, "the files", func() bool {
				got = redis(t, address, read.command)
				// On a busy machine the script can pass its time limit. It only reads, so it is sent again.
				return !strings.Contains(got, "file_away") && !strings.HasPrefix(got, "ERR script takes too long")
			})
			if got != read.want {
				t.Errorf("%s gives %d bytes, want %d: %.100q", read.command[0], len(got), len(read.want), got)
			}
		}
	}
	if got := redis(t, at[1], words("EXISTS", "text"), words("SET", "text", "short", "GET")); got != text+"!" {
		t.Errorf("SET with GET gives %.100q", got)
	}
}

// The place of an element is in its metadata, and so are the bytes of an element that is no text.
func TestRedisKeepsThePlaceOfLargeBinaryElements(t *testing.T) {
	e2etest.Virtual(t, testRedisKeepsThePlaceOfLargeBinaryElements)
}

func testRedisKeepsThePlaceOfLargeBinaryElements(t *testing.T) {
	_, at := e2etest.NewRedis(t, 1)
	binary := strings.Repeat("\xff", 300_000)
	for key, c := range map[string]struct {
		write []string
		want  string
	}{
		"pushed":   {words("LPUSH", "pushed", binary), "BINARY|a|b"},
		"set":      {words("LSET", "set", "0", binary), "BINARY|b"},
		"inserted": {words("LINSERT", "inserted", "BEFORE", "b", binary), "a|BINARY|b"},
	} {
		got := redis(t, at[0], words("RPUSH", key, "a", "b"), c.write, words("LRANGE", key, "0", "-1"))
		if got = strings.ReplaceAll(got, binary, "BINARY"); got != c.want {
			t.Errorf("after %s the list is %.100q, want %q", c.write[0], got, c.want)
		}
	}
	if got := redis(t, at[0], words("RPUSH", "pivot", binary), words("LINSERT", "pivot", "BEFORE", binary, "a")); got != "2" {
		t.Errorf("LINSERT before a large element gives %.100q", got)
	}
}

func TestRedisSaysWhenAFileIsAway(t *testing.T) { e2etest.Virtual(t, testRedisSaysWhenAFileIsAway) }

func testRedisSaysWhenAFileIsAway(t *testing.T) {
	c, at := e2etest.NewRedis(t, 2)
	away := c.Sites[1]
	redis(t, at[0], words("SET", "a", long("a")), words("SET", "b", long("b")), words("HSET", "hash", "large", long("h"), "n", "1"))
	e2etest.Call(t, "POST", c.Sites[0].URL+e2etest.Sessions, object{"id": "chat", "context": object{"manual": long("manual")}}, 201, nil)
	e2etest.Await(t, "the ops to arrive", func() bool { return e2etest.VersionOf(t, c.Sites[0].URL) == e2etest.VersionOf(t, away.URL) })
	cutOffWithoutFiles(t, away)
	for _, read := range [][]string{{"GET", "a"}, {"MGET", "a", "b"}, {"APPEND", "a", "x"}, {"HGET", "hash", "large"}, {"HGETALL", "hash"}} {
		if got := redis(t, at[1], read); !strings.HasPrefix(got, "ERR file_away") {
			t.Errorf("%s gives %.100q, want file_away", read[0], got)
		}
	}
	if got := redis(t, at[1], words("SET", "a", "new"), words("DEL", "b"), words("MGET", "a", "b")); got != "new|-1" {
		t.Errorf("after SET and DEL the keys are %.100q", got)
	}
	got := redis(t, at[1], words("HINCRBY", "hash", "n", "1"), words("HSETNX", "hash", "large", "x"), words("HSET", "hash", "near", long("near")),
		words("HMGET", "hash", "n", "near"))
	if got != "2|"+long("near") {
		t.Errorf("the fields beside one whose file is away are %.100q", got)
	}
	if got := redis(t, at[1], words("RPUSH", "chat", "hello"), words("LRANGE", "chat", "0", "-1")); got != "hello" {
		t.Errorf("a chat whose context has a large value gives %.100q", got)
	}
}
