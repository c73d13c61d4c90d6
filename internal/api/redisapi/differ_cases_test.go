package redisapi

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// peers returns clients of a node and of a real Redis.
func peers(t *testing.T) (ours, theirs side) {
	t.Helper()
	address, stop := serve(t, newMemory(t))
	t.Cleanup(stop)
	ours, theirs = side{dial(t, address), time.Now}, side{dialUnix(t, redis(t)), time.Now}
	t.Cleanup(func() { _ = ours.nc.Close() })
	ours.exact, theirs.exact = true, true
	return ours, theirs
}

// agree gives a command to both servers, and compares the replies.
func agree(ours, theirs side, words ...string) {
	ours.tb.Helper()
	if got, want := ours.run(step{words: words}), theirs.run(step{words: words}); got[0] != want[0] {
		ours.tb.Errorf("%.60q gives %.200s, Redis gives %.200s", words[:min(len(words), 8)], got[0], want[0])
	}
}

// TestDetailsLikeRedis has what drawn commands do not reach.
//
//test:system runs redis-server
func TestDetailsLikeRedis(t *testing.T) {
	t.Parallel()
	ours, theirs := peers(t)
	for line := range strings.SplitSeq(`randomkey; dbsize; set a 1; randomkey; dbsize; watch a; incr a; multi; exec; multi; exec
		; watch a; select 1; set a 5; multi; incr a; exec; select 0; watch a; incr a; select 1; multi; incr a; exec
		; multi; select 0; incr a; unwatch; select 99; exec; get a; select x; select; auth default any; auth any; wait 0 0; wait x 0
		; incrby n 5000000000; set n 1 EX 2592000; pttl n; expireat n 999999999999; pexpireat n 999999999999001 GT; expireat n 999999999999 GT
		; persist n; set f 10.5; incrbyfloat f 0.1; incrbyfloat f -5.0e3; incrbyfloat g 0x10; incrbyfloat g nan; incrbyfloat g 1e99999
		; sadd s m; spop s; spop s; sadd s m; srandmember s; srandmember s -3; hset h f v; hrandfield h; hrandfield h -2 WITHVALUES
		; rpush l a b c; mset w_a 3 w_b 1 w_c 2; sort l BY w_* GET w_* GET #; sort l BY none DESC; sort l BY h*->f ALPHA LIMIT 9 1
		; pfcount p; pfadd p; pfadd p; pfadd p a b; pfadd p a; pfcount p; pfadd f a; pfcount l; pfmerge q p; pfcount q p; type q
		; pubsub channels; pubsub numsub c; pubsub numpat; subscribe c; ping; ping hello; unsubscribe; ping a b`, ";") {
		agree(ours, theirs, strings.Fields(line)...)
	}
	for _, line := range []string{`set a "b c"`, `echo "\x41\n\"\xZ"`, `echo 'a\'\n'`, `echo ""`, `get   a `, `echo "a"b`} {
		var replies []string
		for _, s := range []side{ours, theirs} {
			if _, err := io.WriteString(s.nc, line+"\r\n"); err != nil {
				t.Fatal(err)
			}
			replies = append(replies, inText(s.value()))
		}
		if replies[0] != replies[1] {
			t.Errorf("inline %s gives %s, Redis gives %s", line, replies[0], replies[1])
		}
	}
}

// Both forms of a HyperLogLog give the estimates of Redis, and each server reads the other's.
//
//test:system runs redis-server
func TestHyperLogLogsLikeRedis(t *testing.T) {
	t.Parallel()
	ours, theirs := peers(t)
	for _, n := range []int{1, 300, 50_000} {
		add := []string{"pfadd", "p"}
		for i := range n {
			add = append(add, fmt.Sprint("visitor ", i*i))
		}
		agree(ours, theirs, add...)
		ours.do("set", "q", string(theirs.ask("get", "p").([]byte)))
		theirs.do("set", "q", string(ours.ask("get", "p").([]byte)))
		agree(ours, theirs, "pfcount", "p")
		agree(ours, theirs, "pfcount", "q")
	}
}

// Each server restores what the other has dumped, in every encoding that Redis chooses.
//
//test:system runs redis-server
func TestDumpsLikeRedis(t *testing.T) {
	t.Parallel()
	ours, theirs := peers(t)
	long := strings.Repeat("long text ", 900)
	mixed := "1 -1 300 -5000 40000 9000000 3000000000 x " + strings.Repeat("y", 60) + " z"
	for _, one := range []struct {
		write []string
		read  string
	}{
		{[]string{"set", "k", "-300"}, "get k"}, {[]string{"set", "k", long}, "get k"}, {[]string{"set", "k", ""}, "get k"},
		{append(strings.Fields("rpush k "+mixed), long[:500], long), "lrange k 0 -1"},
		{strings.Fields("hset k " + mixed), "hgetall k"}, {[]string{"hset", "k", "f", long}, "hgetall k"},
		{strings.Fields("sadd k 1 -70000"), "smembers k"}, {strings.Fields("sadd k " + mixed), "smembers k"},
	} {
		agree(ours, theirs, "del", "k")
		agree(ours, theirs, one.write...)
		ourDump, theirDump := string(ours.ask("dump", "k").([]byte)), string(theirs.ask("dump", "k").([]byte))
		agree(ours, theirs, "restore", "k", "0", theirDump)
		agree(ours, theirs, "restore", "k", "0", theirDump[1:], "replace")
		for _, payload := range []string{ourDump, theirDump} {
			ours.expect([]string{"restore", "k", "864000000", payload, "replace"}, "+OK")
			theirs.expect([]string{"restore", "k", "864000000", payload, "replace"}, "+OK")
			agree(ours, theirs, strings.Fields(one.read)...)
			agree(ours, theirs, "ttl", "k")
		}
		for at := range min(len(theirDump)-8, 40) { // a damaged dump with a right checksum is read or refused
			for c := range 256 {
				b := []byte(theirDump[:len(theirDump)-8])
				b[at] = byte(c)
				if s, err := readDump(binary.LittleEndian.AppendUint64(b, dumpSum(b)), &meter{}); err == nil && len(s.args) == 0 {
					t.Fatalf("%q is read as an empty key", b)
				}
			}
		}
	}
}

// A reply has 64 bits, whatever the size of int.
func TestLongIntegerReply(t *testing.T) {
	t.Parallel()
	var b bytes.Buffer
	w := writer{bufio.NewWriter(&b), 2}
	if w.reply(int64(5_000_000_000)); w.Flush() != nil || b.String() != ":5000000000\r\n" {
		t.Errorf("wrote %q", b.String())
	}
}

// TestDocumentedCommands holds the table of the manual against the commands that are served. Redis says to
// which group each belongs. UPDATE=1 writes the table anew.
//
//test:system runs redis-server
func TestDocumentedCommands(t *testing.T) {
	t.Parallel()
	const page = "../../../docs/reference/redis.md"
	titles := []string{"string:Strings", "bitmap:Bits of strings", "hyperloglog:HyperLogLogs", "hash:Hashes", "set:Sets", "list:Lists",
		"generic:Keys", "transactions:Transactions", "scripting:Scripts", "pubsub:Channels", "connection:Connection", "server:Server"}
	real, groups := dialUnix(t, redis(t)), map[string][]string{}
	all := maps.Clone(commands)
	maps.Copy(all, connCommands)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		group := regexp.MustCompile(`"group" "(\w+)"`).FindStringSubmatch(real.do("COMMAND", "DOCS", name))
		if group == nil {
			t.Fatalf("Redis has no command %s", name)
		}
		groups[group[1]] = append(groups[group[1]], "`"+strings.ToUpper(name)+"`")
	}
	var table strings.Builder
	table.WriteString("| Group | Commands |\n|---|---|\n")
	for _, one := range titles {
		group, title, _ := strings.Cut(one, ":")
		table.WriteString("| " + title + " | " + strings.Join(groups[group], " ") + " |\n")
		delete(groups, group)
	}
	text, err := os.ReadFile(page)
	if err != nil || len(groups) > 0 {
		t.Fatalf("%v; groups without a title: %v", err, groups)
	}
	old := regexp.MustCompile(`\| Group \| Commands \|\n(\|.*\n)*`).Find(text)
	switch {
	case old != nil && os.Getenv("UPDATE") != "":
		if err := os.WriteFile(page, bytes.Replace(text, old, []byte(table.String()), 1), 0o644); err != nil {
			t.Fatal(err)
		}
	case string(old) != table.String():
		t.Errorf("the commands in %s are not those of the code: run UPDATE=1 go test ./internal/api/redisapi -run TestDocumentedCommands", page)
	}
}
