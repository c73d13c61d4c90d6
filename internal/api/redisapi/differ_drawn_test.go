package redisapi

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// forms are the commands that TestLikeRedis draws. A word of [arguments] stands for one of its values, and
// a word with bars for one of its alternatives. "T" is a time from now and "@T" a moment; "ms" gives them in milliseconds.
var forms = strings.Split(`get K; mget K K; strlen K; getdel K; getset K V; setnx K V; append K V; mset K V K V; msetnx K V K V
set K V; set K V; set K V NX|XX|GET|KEEPTTL; set K V NX|XX|GET GET|XX|KEEPTTL|PERSIST; set K V EX T; set K V EX T; set K V PX Tms GET
set K V EXAT @T; set K V PXAT 1000; set K V EX 0|x|-1; setex K T V; psetex K Tms V; getex K; getex K EX T; getex K PERSIST|NX; getex K PXAT 1
getrange K N N; substr K N N; setrange K N V; getbit K N; setbit K N 0|1|2; bitcount K; bitcount K N N; bitcount K N N BIT|BYTE
incr K; decr K; incrby K N; decrby K N; incrbyfloat K 0.5|-2|1e3|x|inf
hset K F V; hset K F V F V; hmset K F V; hsetnx K F V; hget K F; hmget K F F; hdel K F F; hlen K; hexists K F; hstrlen K F
hgetall K; hkeys K; hvals K; hincrby K F N; hincrbyfloat K F 0.25|-2|x; hscan K 0; hscan K 0 MATCH G; hrandfield K 0|100|x; hrandfield K 100 WITHVALUES
sadd K V; sadd K V V V; srem K V V; smembers K; sismember K V; smismember K V V; scard K; smove K K V; sscan K 0; sscan K 0 MATCH G COUNT 100
spop K 0|100|-1; srandmember K 0|100; sinter K K; sunion K K; sdiff K K; sintercard 2 K K; sintercard 1|2|3 K K LIMIT N
sinterstore K K K; sunionstore K K K; sdiffstore K K K
rpush L V; rpush L V V V; lpush L V V; lpushx L V; rpushx L V; llen L; lrange L N N; lindex L N; lset L N V; lrem L N V; ltrim L N N
lpop L; rpop L; lpop L N; rpop L N; linsert L BEFORE|AFTER V V; lpos L V; lpos L V RANK|COUNT|MAXLEN N
lmove L L LEFT|RIGHT LEFT|RIGHT; rpoplpush L L; lmpop 2 L L LEFT|RIGHT; lmpop 1 L LEFT|RIGHT COUNT N
exists K K; touch K K; type K; del K; del K K; unlink K; keys G; scan 0 COUNT 100 MATCH G; scan 0 COUNT 100 TYPE string|list|hash
rename K L; renamenx K L; copy K L; copy K L REPLACE; sort L; sort L ALPHA ASC|DESC LIMIT N N; sort L ALPHA GET #|*|*->f STORE L; sort_ro L ALPHA
expire K T; expire K T; expire K T NX|XX|GT|LT; expire K T NX|XX|GT XX|LT; expire K 0|-1|x; pexpire K Tms; expireat K @T; pexpireat K @Tms
expireat K 1; persist K; ttl K; pttl K; expiretime K; pexpiretime K`, "\n")

// notDrawn are the commands that other tests compare with Redis. Its DBSIZE counts expired keys until it finds them.
var notDrawn = []string{"eval", "eval_ro", "evalsha", "evalsha_ro", "script", "randomkey", "dbsize", "pfadd", "pfcount", "pfmerge", "dump", "restore"}

// The keys with "ann" share one session. Only one of them is used as a list, as a session has one list.
var (
	listKeys  = []string{"a", "b", "c d/\xff", "message_store:ann"}
	allDrawn  = append([]string{"ann", "agents:session:ann"}, listKeys...)
	arguments = map[string][]string{
		"K": allDrawn, "L": listKeys,
		"V": {"x", "7", "-3", "a", "", "é", "\xff\x00", `{"a":1}`, "9223372036854775807"},
		"F": {"f", "g", "", "\xfe/~", strings.Repeat("long", 300)},
		"N": {"0", "1", "-1", "2", "-2", "5", "-100", "100", "x"},
		"G": {"*", "a", "a*n", "[ab]", "?", "??", "[^a]*", "[g-a]", `\a`, "*[", "[]"},
	}
)

// Time passes in steps of an era, and the test never waits. Each deadline lies a number of days into an era
// that no other one has, so the seconds that the test takes cannot change a reply that is rounded to days.
const (
	day = 24 * time.Hour
	era = 1000 * day
)

// testClock stands still unless a test moves it.
type testClock struct{ millis atomic.Int64 }

func newTestClock() *testClock {
	c := &testClock{}
	c.millis.Store(time.Now().UnixMilli())
	return c
}

func (c *testClock) now() time.Time       { return time.UnixMilli(c.millis.Load()) }
func (c *testClock) pass(d time.Duration) { c.millis.Add(d.Milliseconds()) }

// side is one of the two servers that are compared.
type side struct {
	*client
	now func() time.Time
}

// step is a drawn command. Its times are filled in for each side.
type step struct {
	words []string
	span  time.Duration
}

func (s side) fill(one step) []string {
	args := slices.Clone(one.words)
	for i, word := range args {
		if n, is := map[string]int64{
			"T": int64(one.span / time.Second), "Tms": one.span.Milliseconds(),
			"@T": s.now().Add(one.span).Unix(), "@Tms": s.now().Add(one.span).UnixMilli(),
		}[word]; is {
			args[i] = strconv.FormatInt(n, 10)
		}
	}
	return args
}

// run gives commands, in a transaction if there are several, and returns the replies without what may differ.
func (s side) run(steps ...step) (replies []string) {
	if len(steps) == 1 {
		return []string{s.plain(steps[0].words, s.ask(s.fill(steps[0])...))}
	}
	s.expect("MULTI", "+OK")
	for _, one := range steps {
		s.expect(s.fill(one), "+QUEUED")
	}
	all, _ := s.ask("EXEC").([]any)
	for i, reply := range all {
		replies = append(replies, s.plain(steps[i].words, reply))
	}
	return replies
}

// compared are errors whose text clients compare. Of others only the first word counts.
var compared = []failure{failure(errWrongType), failure(errNotInteger), failure(errNoKey), failure(errIndex), failure(errSyntax)}

func (s side) plain(words []string, reply any) string {
	name := words[0]
	switch v := reply.(type) {
	case failure:
		if !slices.Contains(compared, v) {
			return "-" + strings.Fields(string(v))[0]
		}
	case int64:
		if unit := map[string]int64{"ttl": 1000, "pttl": 1, "expiretime": 1000, "pexpiretime": 1}[name]; unit != 0 && v >= 0 {
			if v *= unit; strings.HasSuffix(name, "time") {
				v -= s.now().UnixMilli()
			}
			return (time.Duration(v) * time.Millisecond).Round(day).String()
		}
	case []any:
		switch name {
		case "scan", "sscan":
			return inText(v[0]) + anyOrder(v[1].([]any), 1)
		case "hscan":
			return inText(v[0]) + anyOrder(v[1].([]any), 2)
		case "hgetall", "hrandfield":
			return anyOrder(v, 1+boolean(len(words) != 3))
		case "hkeys", "hvals", "keys", "smembers", "spop", "srandmember", "sinter", "sunion", "sdiff":
			return anyOrder(v, 1)
		}
	}
	return inText(reply)
}

// anyOrder writes a reply whose order Redis does not promise. n parts stay together.
func anyOrder(list []any, n int) string {
	var parts []string
	for some := range slices.Chunk(list, n) {
		parts = append(parts, inText(some))
	}
	slices.Sort(parts)
	return fmt.Sprint(parts)
}

// ageKeys does to the keys of Redis what the time in ARGV[1] would do.
const ageKeys = `for _, key in ipairs(redis.call('keys', '*')) do
	local left = redis.call('pttl', key)
	if left >= 0 then redis.call('pexpire', key, string.format('%d', left - ARGV[1])) end
end`

func drawnForms() (all [][]string) {
	for _, line := range forms {
		for form := range strings.SplitSeq(line, ";") {
			all = append(all, strings.Fields(form))
		}
	}
	return all
}

func TestEveryCommandIsCompared(t *testing.T) {
	t.Parallel()
	left := maps.Clone(commands)
	for _, form := range drawnForms() {
		delete(left, form[0])
	}
	if got := slices.Sorted(maps.Keys(left)); !slices.Equal(got, slices.Sorted(slices.Values(notDrawn))) {
		t.Errorf("commands that are not drawn: %v, want %v", got, notDrawn)
	}
}

// TestLikeRedis: drawn commands, transactions and deadlines give the replies that Redis gives, and leave the same keys.
//
//test:system runs redis-server
func TestLikeRedis(t *testing.T) {
	t.Parallel()
	real, all := side{dialUnix(t, redis(t)), time.Now}, drawnForms()
	real.exact = true
	rapid.Check(t, func(rt *rapid.T) {
		clock, m := newTestClock(), newMemory(t)
		m.now = clock.now
		address, stop := start(t, &Server{Store: m, clock: clock.now})
		defer stop()
		ours := side{dial(t, address), clock.now}
		defer ours.nc.Close()
		ours.exact = true
		real.expect("FLUSHALL", "+OK")
		compare := func(steps ...step) {
			for _, one := range steps {
				rt.Logf("%.40q", ours.fill(one))
			}
			if got, want := ours.run(steps...), real.run(steps...); !slices.Equal(got, want) {
				rt.Fatalf("%.40q gives %.300s, Redis gives %.300s", steps[0].words, got, want)
			}
		}
		// rapid prefers small numbers. Scattered, they reach all forms equally often.
		pick := func(n int) int {
			return int((rapid.Uint64().Draw(rt, "choice") * 0x9e3779b97f4a7c15 >> 33) % uint64(n))
		}
		days := 0
		draw := func() step {
			words := slices.Clone(all[pick(len(all))])
			for i, word := range words {
				values := arguments[word]
				if values == nil {
					values = strings.Split(word, "|")
				}
				if words[i] = values[0]; len(values) > 1 {
					words[i] = values[pick(len(values))]
				}
			}
			days++
			return step{words, time.Duration(pick(2))*era + time.Duration(days)*day}
		}
		for range rapid.IntRange(1, 4).Draw(rt, "eras") {
			for range 20 {
				if pick(10) == 9 {
					compare(draw(), draw(), draw())
				} else {
					compare(draw())
				}
			}
			for _, key := range allDrawn {
				compare(step{words: []string{"type", key}}, step{words: []string{"ttl", key}}, step{words: []string{"get", key}},
					step{words: []string{"hgetall", key}}, step{words: []string{"smembers", key}})
			}
			for _, key := range listKeys {
				compare(step{words: []string{"lrange", key, "0", "-1"}})
			}
			rt.Log("an era passes")
			clock.pass(era)
			real.expect([]string{"EVAL", ageKeys, "0", fmt.Sprint(era.Milliseconds())}, "nil")
		}
	})
}
