package redisapi

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// scriptedCore notes each question about a lock, such as "reserve k", and grants it unless the test has said otherwise.
type scriptedCore struct {
	owned           bool
	refuses, silent string      // a question
	waits           chan string // takes the keys for which a turn is asked; may be nil

	mu       sync.Mutex
	asked    []string
	versions []string // of each question
}

func (c *scriptedCore) OwnsSpace(session.Reader, string) (bool, error) { return c.owned, nil }

func (c *scriptedCore) AskLock(_ context.Context, ask protocol.ClaimAsk) (bool, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	question := fmt.Sprint([]string{"", "reserve", "confirm", "cancel", "renew"}[ask.Lock.Step], " ", ask.Session)
	if ask.Lock.Waits { // the core is told beside the reply
		select {
		case c.waits <- ask.Session:
		default:
		}
		return true, nil
	}
	c.asked = append(c.asked, question)
	c.versions = append(c.versions, ask.Lock.Version)
	if question == c.silent {
		return false, refusal.ErrNoArbiter
	}
	return question != c.refuses, nil
}

func TestWhatLocksAskTheCore(t *testing.T) {
	t.Parallel()
	const undecided = "-ERR no_arbiter"
	for name, c := range map[string]struct {
		core     *scriptedCore
		token    string
		commands []any // each with the beginning of its reply
		want     string
	}{
		"taken, refused, renewed and released": {
			&scriptedCore{}, "agent", []any{"SET k a NX EX 60", "+OK", "SETNX k b", ":0", "EXPIRE k 90", ":1", "PERSIST k", ":1", "DEL k", ":1"},
			"reserve k, confirm k, renew k, renew k",
		},
		"in the node's own space": {
			&scriptedCore{owned: true}, "all", []any{"SET k a NX EX 60", "+OK", "EXPIRE k 90", ":1", "MSETNX x 1 y 2", ":1"}, "",
		},
		"plain keys":        {&scriptedCore{}, "all", []any{"SET k a EX 60", "+OK", "EXPIRE k 90", ":1", "SET k a NX", "nil"}, ""},
		"without the right": {&scriptedCore{}, "ann", []any{"SET k a NX", "-NOPERM"}, ""},
		"a key that is not reserved": {
			&scriptedCore{silent: "reserve y"}, "all", []any{"MSETNX y 1 x 2", undecided, "EXISTS x y", ":0"}, "reserve x, reserve y, cancel x",
		},
		"a reservation that was taken over": {&scriptedCore{refuses: "confirm k"}, "all", []any{"SETNX k a", undecided}, "reserve k, confirm k"},
		"a renewal that is repeated": {
			&scriptedCore{silent: "renew k"}, "all", []any{"SET k a NX EX 60", "+OK", "EXPIREAT k 4000000000", undecided, "EXPIREAT k 4000000000", undecided, "SET k a XX EX 90", undecided},
			"reserve k, confirm k, renew k, renew k, renew k",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run(t, &Server{Locks: c.core})(c.token).begins(c.commands...)
			c.core.mu.Lock()
			defer c.core.mu.Unlock()
			if got := strings.Join(c.core.asked, ", "); got != c.want {
				t.Errorf("the core is asked %q, want %q", got, c.want)
			}
		})
	}
}

// The scripts are those of the named libraries, without their loops over several keys.
const (
	redlockTakes   = `if redis.call("exists", KEYS[1]) == 1 then return 0 end redis.call("set", KEYS[1], ARGV[1], "PX", 60000) return 1`
	redislockTakes = `if redis.call("msetnx", KEYS[1], ARGV[1]) ~= 1 then return 0 end redis.call("pexpire", KEYS[1], 60000) return 1`
	flexibleCounts = `redis.call("set", KEYS[1], 0, "EX", 60, "NX") return redis.call("incrby", KEYS[1], ARGV[1])`
)

func evalOnK(source, value string) []string { return []string{"EVAL", source, "1", "k", value} }

func TestWhichKeysAreLocks(t *testing.T) {
	t.Parallel()
	multi := func(commands ...string) (list [][]string) {
		for _, command := range slices.Concat([]string{"MULTI"}, commands, []string{"EXEC"}) {
			list = append(list, strings.Fields(command))
		}
		return list
	}
	watched := func(commands ...string) [][]string { return append([][]string{{"WATCH", "k"}}, multi(commands...)...) }
	eval := func(source, value string) [][]string { return [][]string{evalOnK(source, value)} }
	const afterGet = `if not redis.call("get", KEYS[1]) then redis.call("setex", KEYS[1], 60, ARGV[1]) end`
	for name, c := range map[string]struct {
		commands [][]string
		lock     bool
	}{
		"NX alone":                  {[][]string{{"SET", "k", "1", "NX"}}, true},
		"NX in a transaction":       {multi("INCR other", "SET k 1 NX"), true},
		"SETNX and EXPIRE":          {multi("SETNX k a", "EXPIRE k 60"), true},
		"NX in a script":            {eval(`return redis.pcall("set", KEYS[1], ARGV[1], "NX")`, "1"), true},
		"a script in a transaction": {[][]string{{"MULTI"}, evalOnK(redlockTakes, "a"), {"EXEC"}}, true},
		"redlock":                   {eval(redlockTakes, "a"), true},
		"a token of only digits":    {eval(redlockTakes, strings.Repeat("7", 32)), true},
		"redislock":                 {eval(redislockTakes, "a"), true},
		"SET after GET":             {eval(afterGet, "a"), true},
		"SET after WATCH":           {watched("SET k a EX 60"), true},

		"rate-limiter-flexible":           {eval(flexibleCounts, "1"), false},
		"a limiter that consumes nothing": {eval(flexibleCounts, "0"), false},
		"a limiter in a transaction":      {multi("SET k 0 EX 60 NX", "INCRBYFLOAT k 0.5"), false},
		"a bucket of tokens":              {eval(afterGet, "1.7e+15"), false},
		"a counter after WATCH":           {watched("SET k 1 EX 60"), false},
		"a value without a deadline":      {watched("SET k a"), false},
		"a read that decides nothing":     {multi("GET k", "SET k a EX 60"), false},
		"a cache":                         {eval(`redis.call("set", KEYS[1], ARGV[1], "EX", 60)`, "a"), false},
		"a chat history":                  {watched("HSETNX meta created 1", "RPUSH k hello", "EXPIRE k 60"), false},
		"a key that is deleted again":     {multi("SET k a NX", "DEL k"), false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			send := func(core *scriptedCore) (conn *client, reply string) {
				conn = run(t, &Server{Locks: core})("all")
				for _, command := range c.commands {
					reply = conn.do(command...)
				}
				return conn, reply
			}
			conn, reply := send(&scriptedCore{silent: "reserve k"})
			if refused := strings.HasPrefix(reply, "-ERR no_arbiter"); refused != c.lock || !refused && strings.Contains(reply, "ERR") {
				t.Errorf("in a cut the reply is %s, want a refusal: %v", reply, c.lock)
			}
			if !c.lock {
				return
			}
			conn.expect("EXISTS k other", ":0")

			for core, want := range map[*scriptedCore]string{{}: "reserve k, confirm k, renew k", {owned: true}: ""} {
				conn, _ = send(core)
				conn.begins("EXPIRE k 90", ":1")
				conn.begins("EXPIRE k 95", ":1")
				core.mu.Lock()
				if got := strings.Join(slices.Compact(core.asked), ", "); got != want || want != "" && core.versions[0] != (vclock.Vector{}).String() {
					t.Errorf("the core is asked %q with the versions %q, want %q, and no undone write in the first", got, core.versions, want)
				}
				core.mu.Unlock()
			}
		})
	}
}

func TestScriptThatTakesALockHasItsEffectOnce(t *testing.T) {
	t.Parallel()
	connect := run(t, &Server{Locks: &scriptedCore{refuses: "confirm lost"}})
	const fenced = `redis.call("set", KEYS[1], "a", "NX") return redis.call("incr", "fence")`
	connect("all").begins(evalOnK(fenced, ""), ":1", "INCR fence", ":2", []string{"EVAL", fenced, "1", "lost"}, "-ERR no_arbiter")
}

func TestClientThatKeepsTryingAsksForATurn(t *testing.T) {
	t.Parallel()
	for _, try := range [][]string{{"SET", "k", "b", "NX"}, evalOnK(redlockTakes, "b"), evalOnK(redislockTakes, "b")} {
		core := &scriptedCore{waits: make(chan string, 1)}
		c := run(t, &Server{Locks: core})("all")
		c.expect("SET k a NX EX 600", "+OK")
		for end := time.Now().Add(time.Minute); len(core.waits) == 0; <-time.After(tellEvery / 5) {
			c.do(try...)
			if time.Now().After(end) {
				t.Fatalf("%q asks for no turn", try)
			}
		}
	}
}

func TestCoreIsToldOnlyOfRepeatedRefusals(t *testing.T) {
	t.Parallel()
	var wanted wantedLocks
	began, polled := time.Now(), lockName{space: "polled"}
	for _, step := range []struct {
		ms   time.Duration
		tell bool
	}{{0, false}, {100, false}, {300, true}, {400, false}, {600, true}, {3000, false}, {3100, false}, {3300, true}} {
		now := began.Add(step.ms * time.Millisecond)
		if got := wanted.noteRefusal(polled, now); got != step.tell {
			t.Errorf("after %d ms the core is told: %v, want %v", step.ms, got, step.tell)
		}
		for i := 0; i < 2*maxWantedLocks && step.tell; i++ { // keys that are refused once
			if wanted.noteRefusal(lockName{space: fmt.Sprint(step.ms, i)}, now) || len(wanted.locks) > maxWantedLocks {
				t.Fatalf("the core is told of a single refusal, or the table has grown to %d", len(wanted.locks))
			}
		}
	}
}
