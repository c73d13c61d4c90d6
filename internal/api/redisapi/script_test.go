package redisapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/api/luascript"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service/limits"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/internal/testing/panicfile"
)

func script(source string) []string { return []string{"EVAL", source, "0"} }

func TestScriptHasItsCallersRights(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "audit")
	connect := run(t, &Server{scriptTime: time.Hour, Audit: audit.New(audit.Options{File: file, Written: func(_ []byte, err error) {
		if err != nil {
			t.Error(err)
		}
	}})})
	connect("").begins(script("return 1"), "-NOAUTH", "SCRIPT LOAD return", "-NOAUTH")
	connect("all").begins("SET bob secret", "+OK")
	connect("ann").begins(
		script("return redis.call('set', 'ann', 'mine')"), "+OK",
		script("return redis.call('get', 'ann')"), `"mine"`,
		script("return redis.call('get', 'bob')"), "-NOPERM",
		script("return redis.pcall('incr', 'bob').err"), `"NOPERM`,
		script("return redis.call('publish', 'bob', 'x')"), "-NOPERM",
		script("return redis.call('mset', 'ann', 'half', 'bob', 'half')"), "-NOPERM", "GET ann", `"mine"`)
	connect("otto").begins("SELECT 1", "+OK", script("return redis.call('exists', 'a')"), ":0",
		script("return redis.call('set', 'a', 1)"), "-NOPERM")
	connect("all").begins(script("return redis.call('del', 'bob')"), ":1")

	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for one := range strings.Lines(string(text)) {
		var l audit.Line
		if err := json.Unmarshal([]byte(one), &l); err != nil {
			t.Fatal(err)
		}
		got = append(got, fmt.Sprintf("%s %s %s %s", l.By, l.Call, l.Session, l.Answer))
	}
	for _, want := range []string{"ann get ann ok", "ann get bob scope_missing", "otto set a scope_missing", "all del bob ok"} {
		if !slices.Contains(got, want) {
			t.Errorf("the audit log lacks %q: %q", want, got)
		}
	}
}

func TestScriptPastALimitWritesNothing(t *testing.T) {
	t.Parallel()
	const writes = "redis.call('set', 'a', 1) redis.call('publish', 'news', 'lost') "
	connect := run(t, &Server{scriptTime: time.Hour})
	c, listener := connect("all"), connect("all")
	listener.expect("SUBSCRIBE news", `["subscribe" "news" :1]`)
	c.begins(script(writes+"return ('x'):rep(1e9)"), "-ERR script uses too much memory", "EXISTS a", ":0",
		"MULTI", "+OK", "INCR n", "+QUEUED", script(writes+"return ('x'):rep(1e9)"), "+QUEUED",
		script("return redis.call('publish', 'news', 'stored')"), "+QUEUED", "EXEC", "[:1 -ERR script uses too much memory",
		"MGET a n", `[nil "1"]`,
		script("return redis.call('publish', 'news', 'last')"), ":1",
		script("local s, t = ('x'):rep(2e6), {} for i = 1, 40 do t[i] = s end return redis.call('exists', unpack(t))"), "-ERR script uses too much memory",
		script("return ("), "-ERR Error compiling script", script(strings.Repeat(" ", luascript.MaxSource+1)), "-ERR script too large")
	listener.hears(`["message" "news" "stored"]`, `["message" "news" "last"]`)

	c = run(t, &Server{scriptTime: 50 * time.Millisecond})("all")
	c.begins(script(writes+"while true do end"), "-ERR script takes too long",
		"MULTI", "+OK", "INCR n", "+QUEUED", script("while true do end"), "+QUEUED", "EXEC", "-EXECABORT", "EXISTS a n", ":0")
	c.send([]string{"INCR", "n"}, script(writes+"while true do end"), []string{"INCR", "n"})
	if got, want := inText([]any{c.value(), c.value(), c.value()}), "[:1 -"+string(errScriptTime)+" :2]"; got != want {
		t.Errorf("a pipeline gives %s, want %s", got, want)
	}
}

// A command that fails half way has written nothing, also if the script goes on.
func TestScriptSurvivesAFailedCommand(t *testing.T) {
	t.Parallel()
	run(t, &Server{scriptTime: time.Hour, Store: picky{newMemory(t)}})("all").expect(
		script("redis.call('incr', 'n') return {redis.pcall('mset', 'n', 7, 'b', 'refused'), redis.call('incr', 'n')}"), "[-ERR no :2]")
}

func TestScriptUsesItsClientsShareOfMemory(t *testing.T) {
	t.Parallel()
	run(t, &Server{scriptTime: time.Hour, Budget: limits.NewBudget(4 * limits.MinBudget)})("all").begins(
		script("redis.call('set', 'a', 1) return pcall(string.rep, 'x', 1e7)"), "-ERR memory_share", "EXISTS a", ":0",
		script("return #('x'):rep(6e6)"), ":6000000", script("return #('x'):rep(6e6)"), ":6000000")
}

// A node that is behind does not let a script conclude that a key is missing.
func TestScriptWaitsForAbsentSessions(t *testing.T) {
	t.Parallel()
	store := newMemory(t)
	store.meet = func(id string) (gaps completeness.Gaps, err error) {
		if id == "away" {
			err = refusal.ErrSessionAway
		}
		return gaps, err
	}
	run(t, &Server{scriptTime: time.Hour, Store: store})("all").begins(
		script("return {redis.call('get', 'away'), redis.call('get', 'none')}"), "-"+string(failureOf(refusal.ErrSessionAway)),
		script("return redis.call('get', 'none')"), "nil")
}

func TestScriptsOfOthersAreUnknown(t *testing.T) {
	t.Parallel()
	connect, sha := run(t, &Server{scriptTime: time.Hour}), luascript.SHA([]byte("return(1)"))
	connect("ann").expect("SCRIPT LOAD return(1)", `"`+sha+`"`)
	connect("all").begins("EVALSHA "+sha+" 0", "-NOSCRIPT", "SCRIPT EXISTS "+sha, "[:0]", "SCRIPT FLUSH", "+OK")
	connect("ann").expect("EVALSHA "+sha+" 0", ":1")
}

func TestScriptCacheDropsFromTheLargestOwner(t *testing.T) {
	t.Parallel()
	var c scriptCache
	c.add("small", &luascript.Script{SHA: "kept", Bytes: 1 << 10})
	for i := range 100 {
		c.add("large", &luascript.Script{SHA: fmt.Sprint(i), Bytes: 1 << 20})
		if c.get("large", "0") == nil || c.bytes > ScriptCacheBytes {
			t.Fatalf("after %d scripts the cache has %d bytes, or has dropped the script in use", i, c.bytes)
		}
	}
	if c.get("small", "kept") == nil || c.get("large", "1") != nil || c.get("large", "99") == nil {
		t.Error("the cache dropped the wrong scripts")
	}
	c.flush("large")
	if c.bytes != 1<<10 {
		t.Errorf("%d bytes are left", c.bytes)
	}
}

// queued is a node with one queue of writes, and nothing else.
type queued struct {
	Store
	queue chan struct{}
}

func (q queued) Together(_ context.Context, _, _ string, do func(writes.Writing) error) error {
	q.queue <- struct{}{}
	defer func() { <-q.queue }()
	return do(nil)
}

// Twenty connections of one client send scripts that use up their time. The clock is virtual.
func TestScriptsDoNotStallOthers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		server := &Server{Store: queued{queue: make(chan struct{}, 1)}}
		commit := func(client string, isScript bool, takes time.Duration) time.Duration {
			c, began := &conn{server: server}, time.Now()
			c.present.Store(&identity{client: client})
			if err := c.commit(t.Context(), "default", isScript, func(writes.Writing) error { time.Sleep(takes); return nil }); err != nil {
				t.Error(err)
			}
			return time.Since(began)
		}
		var all sync.WaitGroup
		for range 20 {
			all.Go(func() { commit("slow", true, ScriptTime) })
		}
		for range 4 {
			time.Sleep(ScriptTime / 3)
			if waited := commit("writer", false, 0); waited > ScriptTime {
				t.Errorf("a write waited %v", waited)
			}
			if waited := commit("locker", true, 0); waited > 3*ScriptTime {
				t.Errorf("the script of another client waited %v", waited)
			}
		}
		all.Wait()
		if n := len(server.scriptTurns.clients); n > 0 {
			t.Errorf("%d clients are remembered", n)
		}
	})
}

// slow is a transaction in which each read and each write takes a millisecond.
type slow struct{ writes.Writing }

func (s slow) Get(key []byte) ([]byte, error) {
	time.Sleep(time.Millisecond)
	return s.Writing.Get(key)
}

func (s slow) Write(cmd session.Command) (writes.Answer, error) {
	time.Sleep(time.Millisecond)
	return s.Writing.Write(cmd)
}

// The time is that of synctest, so it does not depend on the machine.
func TestOneCommandCannotOverrunAScript(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const limit = 100 * time.Millisecond
		n := newListNode(t)
		n.transact(nil, "rpush list"+strings.Repeat(" x", 300))
		for i := range 300 {
			n.transact(nil, fmt.Sprint("set k", i, " v"))
		}
		for _, call := range []string{"'keys', '*'", "'lrange', 'list', 0, -1", "'ltrim', 'list', 0, 0"} {
			compiled, err := luascript.Compile([]byte("return redis.pcall(" + call + ")"))
			if err != nil {
				t.Fatal(err)
			}
			began := time.Now()
			err = n.Together(t.Context(), "default", "", func(w writes.Writing) error {
				run := &txn{Reader: slow{w}, w: slow{w}, space: "default", now: began, views: n.views, origin: n.Origin(), memory: &meter{},
					scripts: &scripts{ctx: t.Context(), timeLeft: limit}}
				_, err := (&scriptHost{t: run}).run(compiled, nil, nil)
				return err
			})
			if took := time.Since(began); !errors.Is(err, errScriptTime) || took > limit+5*time.Millisecond {
				t.Errorf("%s took %v: %v", call, took, err)
			}
		}
		if got := n.transact(nil, "llen list"); got != 300 {
			t.Errorf("the list has %v elements", got)
		}
	})
}

// faulty is a store whose transactions panic at each write.
type faulty struct{ Store }

type faultyWriting struct{ writes.Writing }

func (f faulty) Together(ctx context.Context, space, actor string, do func(writes.Writing) error) error {
	return f.Store.Together(ctx, space, actor, func(w writes.Writing) error { return do(faultyWriting{w}) })
}

func (faultyWriting) Write(session.Command) (writes.Answer, error) { panic("a fault") }

// The interpreter must not turn a fault of the node into an error that a script can catch.
func TestPanicInAScriptIsReported(t *testing.T) {
	err := panicfile.Watch(func(path string) error {
		t.Setenv(panicfile.Variable, path)
		run(t, &Server{scriptTime: time.Hour, Store: faulty{newMemory(t)}})("all").begins(
			script("pcall(redis.call, 'rpush', 'list', 'x') return 1"), "-ERR", "EXISTS list", ":0")
		return nil
	})
	if err == nil || !strings.Contains(err.Error(), "faultyWriting.Write") {
		t.Errorf("the report of the panic is %v, want its stack", err)
	}
}
