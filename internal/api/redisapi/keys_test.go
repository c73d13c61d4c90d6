package redisapi

import (
	"errors"
	"fmt"
	"iter"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
)

// timed starts a node whose time passes only when the test says so.
func timed(t *testing.T) (*memory, *testClock, func(token string) *client) {
	t.Helper()
	clock, m := newTestClock(), newMemory(t)
	m.now = clock.now
	return m, clock, run(t, &Server{Store: m, clock: clock.now})
}

// byAPI writes to a session as a client of the HTTP API does.
func (m *memory) byAPI(t *testing.T, name string, actions ...session.Action) {
	t.Helper()
	err := m.Together(t.Context(), "default", "", func(w writes.Writing) error {
		for _, do := range actions {
			if _, err := w.Write(session.Command{Space: "default", Session: name, Do: do}); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// wantExpiry compares the time that a session has left; 0 stands for no deadline.
func (m *memory) wantExpiry(t *testing.T, name string, want time.Duration) {
	t.Helper()
	err := m.Look(t.Context(), "default", func(r session.Reader) error {
		at, _, err := session.ExpiryOf(r, "default", name)
		if (at == nil) != (want == 0) || at != nil && at.Sub(m.now()) != want {
			t.Errorf("session %s expires at %v, want in %v", name, at, want)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

var hello = session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(`"hello"`)}}}

// The usual rate limiter lets its client in again, also at a server that has not seen the key before.
func TestKeysGoAtTheirDeadline(t *testing.T) {
	t.Parallel()
	m, clock, connect := timed(t)
	c := connect("all")
	c.expect("INCR a", ":1", "PEXPIRE a 400", ":1", "SET b 1 PX 400", "+OK", "WATCH a", "+OK")
	clock.pass(399 * time.Millisecond)
	c.expect("GET a", `"1"`, "PTTL a", ":1")
	clock.pass(time.Millisecond)
	c.expect("MULTI", "+OK", "EXEC", "nil", "INCR a", ":1", "TTL a", ":-1")
	run(t, &Server{Store: m, clock: clock.now})("all").expect("GET b", "nil", "SET b 2 NX", "+OK")
}

// No command on the bare id takes away a chat, whether it was pushed through another key or written over HTTP.
func TestKeysLeaveChatsAlone(t *testing.T) {
	t.Parallel()
	m, clock, connect := timed(t)
	c := connect("all")
	c.expect("SET other 1", "+OK", "SADD set 1", ":1")
	for i, line := range []string{"SET ID 1 NX", "SETEX ID 5 v", "INCR ID", "HSET ID f v", "SADD ID m", "COPY other ID", "SUNIONSTORE ID set"} {
		pushed, written := fmt.Sprint("pushed", i), fmt.Sprint("written", i)
		c.expect("RPUSH message_store:"+pushed+" x", ":1", "EXISTS "+pushed, ":0", "DEL "+pushed, ":0")
		m.byAPI(t, written, session.OpenSession{}, hello)
		for _, id := range []string{pushed, written} {
			c.expect("GET "+id, "nil")
			c.do(strings.Fields(strings.ReplaceAll(line, "ID", id))...)
			c.expect("DEL "+id, ":1", "DEL "+id, ":0", "SET "+id+" v EX 5", "+OK")
			clock.pass(time.Minute)
			c.expect("DEL "+id, ":0", "LLEN message_store:"+id, ":1", "TTL message_store:"+id, ":-1")
			m.wantExpiry(t, id, 0)
		}
	}
}

// The session that DEL leaves expires only if it stays empty, or if the deleted value had a deadline.
func TestWriteAfterDelStays(t *testing.T) {
	t.Parallel()
	m, clock, connect := timed(t)
	c := connect("all")
	c.expect("RPUSH message_store:ann x", ":1", "DEL message_store:ann", ":1")
	m.wantExpiry(t, "ann", 24*time.Hour)
	m.byAPI(t, "ann", hello)
	clock.pass(25 * time.Hour)
	c.expect("LLEN message_store:ann", ":1", "TTL message_store:ann", ":-1")

	c.expect("INCR rate", ":1", "EXPIRE rate 60", ":1", "DEL rate", ":1")
	m.byAPI(t, "rate", session.PatchContext{Patch: encode(map[string]any{root: map[string]any{"late": 1}})}) // as a concurrent write to a key
	m.wantExpiry(t, "rate", 24*time.Hour)
}

func TestKeysLeaveClaimsAlone(t *testing.T) {
	t.Parallel()
	m, _, connect := timed(t)
	m.byAPI(t, "order", session.OpenSession{}, session.ClaimTool{Tool: "pay", Arguments: []byte("{}"), By: "a"})
	connect("all").expect("SET order 1 EX 5", "+OK", "DEL order", ":1")
	m.wantExpiry(t, "order", 0) // fails for a session that was cleared
}

// A session lasts as long as its longest key, so that the node removes it then.
func TestSessionLastsAsItsLongestKey(t *testing.T) {
	t.Parallel()
	m, clock, connect := timed(t)
	c := connect("all")
	c.expect("RPUSH message_store:a x", ":1", "EXPIRE message_store:a 60", ":1", "SET a note", "+OK")
	m.wantExpiry(t, "a", 0)
	c.expect("DEL a", ":1")
	m.wantExpiry(t, "a", time.Minute)
	c.expect("SET a note EX 600", "+OK", "TTL message_store:a", ":60")
	m.wantExpiry(t, "a", 10*time.Minute)
	clock.pass(2 * time.Minute)
	c.expect("LLEN message_store:a", ":0", "GET a", `"note"`)
	m.byAPI(t, "a", hello) // it came after the deadline, so it stays
	c.expect("RPUSH message_store:a y", ":2")

	m.byAPI(t, "idle", session.OpenSession{TTL: time.Hour}, hello)
	c.expect("HSET agents:session:idle f v", ":1", "SET idle v EX 7200", "+OK")
	m.wantExpiry(t, "idle", time.Hour)
}

// A token that may not set an expiry cannot set one for a single key either, not even by writing the context.
func TestOwnDeadlinesNeedTheRight(t *testing.T) {
	t.Parallel()
	m, _, connect := timed(t)
	connect("all").expect("RPUSH message_store:ann x", ":1", "EXPIRE message_store:ann 60", ":1")
	connect("ann").begins("HSET agents:session:ann f v", ":1", "EXPIRE agents:session:ann 5", ":1", "EXPIRE message_store:ann 5", "-NOPERM")
	m.wantExpiry(t, "ann", time.Minute)
	who, err := new(doorman).Client("ann")
	if err != nil {
		t.Fatal(err)
	}
	patch := []byte(`{"redis":{"m\u0065ssages":{"until":"1"}}}`)
	change := session.CopiedChange{}
	put(&change.Set, "/redis/messages/until", []byte(`"1"`))
	for _, do := range []session.Action{
		session.PatchContext{Patch: patch}, session.OpenSession{Context: patch}, session.Import{Changes: []session.CopiedChange{change}},
	} {
		if err := service.Permit(who, service.Write{Command: &session.Command{Space: "default", Session: "ann", Do: do}}); !errors.Is(err, token.ErrMore) {
			t.Errorf("%T gives %v", do, err)
		}
	}
}

// counted counts the records that are scanned.
type counted struct {
	writes.Writing
	records *int
}

func (c counted) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		for e, err := range c.Writing.Scan(prefix, from, reverse) {
			*c.records++
			if !yield(e, err) {
				return
			}
		}
	}
}

// A command on one field of a large hash neither reads nor copies the whole hash.
func TestOneFieldCostsOneField(t *testing.T) {
	m, known := newMemory(t), &viewCache{}
	do := func(lines ...string) (records int) {
		for _, line := range lines {
			err := m.Together(t.Context(), "default", "", func(w writes.Writing) error {
				run := &txn{Reader: counted{w, &records}, w: w, space: "default", now: time.Now(), views: known, origin: m.Origin(), memory: &meter{}}
				r := request{name: strings.Fields(line)[0]}
				for _, word := range strings.Fields(line)[1:] {
					r.args = append(r.args, []byte(word))
				}
				_, err := run.command(r)
				return err
			})
			if err != nil {
				t.Fatal(err)
			}
		}
		return records
	}
	var fill strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&fill, " f%d %s", i, strings.Repeat("x", 3000))
	}
	do("hset h"+fill.String(), "expire h 100000", "set other 1")
	for range 2 * maxVersions {
		if n := do("hset h f1 v", "hget h f2", "hincrby h n 1", "hdel h f1", "hlen h", "expire h 200000", "get other"); n > 100 {
			t.Fatalf("%d records were scanned", n)
		}
	}
	if len(known.known) != 2 {
		t.Errorf("%d sessions are remembered, want 2", len(known.known))
	}
}

func TestLargeTables(t *testing.T) {
	t.Parallel()
	c := run(t, &Server{})("all")
	const n = 1200
	fields, members := []string{"HSET", "a"}, []string{"SADD", "s"}
	for i := range n {
		fields, members = append(fields, fmt.Sprint(i), "v"), append(members, fmt.Sprint(i))
	}
	c.expect(fields, ":1200", members[:202], ":200", "RPUSH message_store:a x", ":1")
	seen := map[string]bool{}
	for cursor, pages := "0", 0; pages == 0 || cursor != "0"; pages++ {
		reply := c.ask("HSCAN", "a", cursor, "COUNT", "100").([]any)
		page := reply[1].([]any)
		for i := 0; i < len(page); i += 2 {
			seen[string(page[i].([]byte))] = true
		}
		cursor = string(reply[0].([]byte))
		if len(page) > 200 {
			t.Fatalf("a page has %d parts", len(page))
		}
		c.do("HDEL", "a", string(page[0].([]byte))) // a scan misses nothing when fields go meanwhile
	}
	popped := map[string]bool{}
	for range 4 {
		for _, name := range c.ask("SPOP", "s", "50").([]any) {
			popped[string(name.([]byte))] = true
		}
	}
	if len(seen) != n || len(popped) != 200 {
		t.Errorf("scanned %d fields, popped %d members", len(seen), len(popped))
	}
	c.expect("EXISTS s", ":0", "DEL a", ":1", "HLEN a", ":0", "LLEN message_store:a", ":1",
		[]string{"SET", "a", strings.Repeat("x", MaxArg+1)}, "-"+string(errTooLarge), "PING", "+PONG")
}

// noTokens lets every client do everything, as a node that asks for no tokens does.
type noTokens struct{}

func (noTokens) Client(string) (*token.Claims, error) { return nil, nil }

func TestNoKeyDestroysTheStateOfANode(t *testing.T) {
	t.Parallel()
	clock, m := newTestClock(), newMemory(t)
	m.now = clock.now
	c := run(t, &Server{Store: m, clock: clock.now, Access: noTokens{}})("")
	for _, name := range []string{"rollout:prices", "updates:prices:v0123456789ab"} {
		m.byAPI(t, name, session.OpenSession{}, hello)
		for _, write := range []string{"DEL K", "EXPIRE K 5", "LPOP K", "LTRIM K 1 0", "LSET K 0 x", "RPUSH K x", "SET K x", "RENAME K other"} {
			c.begins(strings.ReplaceAll(write, "K", name), "-NOPERM", strings.ReplaceAll(write, "K", "message_store:"+name), "-NOPERM")
		}
		c.expect("LRANGE "+name+" 0 -1", `["hello"]`)
	}

	// A name that no rollout has is an ordinary key, and leaves nothing that would end a later rollout.
	c.expect("SET rollout:flag on EX 5", "+OK", "TTL rollout:flag", ":5", "RPUSH rollout:list a b", ":2", "RPUSH rollout:list c", ":3",
		"EXPIRE rollout:list 5", ":1", "RPUSH rollout:gone a", ":1", "DEL rollout:gone", ":1", "RPUSH rollout:gone b", ":1", "DEL rollout:gone", ":1")
	m.byAPI(t, session.SessionOf("feed orders", 0), session.OpenSession{Labels: map[string]string{"kind": "feed"}, Context: []byte(`{"at":"1"}`)})
	c.expect([]string{"RPUSH", "feed orders", "a"}, ":1", []string{"EXPIRE", "feed orders", "5"}, ":1")
	for _, name := range []string{"rollout:flag", "rollout:list", "rollout:gone", "feed orders"} {
		m.wantExpiry(t, session.SessionOf(name, 0), 0)
	}
	clock.pass(5 * time.Second)
	c.expect([]string{"EXISTS", "rollout:flag", "rollout:list", "rollout:gone", "feed orders"}, ":0", "RPUSH rollout:list d", ":1")
}

func TestHashesAndSetsDoNotSlowDownWithWhatTheyHeld(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ add, remove, count string }{{"hset k %s v", "hdel k %s", "hlen k"}, {"sadd k %s", "srem k %s", "scard k"}} {
		for stay := range 2 {
			n := newListNode(t)
			if stay == 1 {
				n.transact(nil, fmt.Sprintf(c.add, "stays"))
			}
			reads := make([]int, 250)
			for i := range reads {
				n.reads = 0
				name := fmt.Sprint("f", i)
				n.transact(nil, fmt.Sprintf(c.add, name), fmt.Sprintf(c.remove, name))
				reads[i] = n.reads
			}
			if early, late := reads[150], reads[249]; late > early+10 {
				t.Errorf("%s, with %d that stay: %d reads after 150 were removed, and %d after 250", c.remove, stay, early, late)
			}
			n.views = &viewCache{}
			if got := n.transact(nil, c.count); got != stay {
				t.Errorf("%s gives %v, want %d", c.count, got, stay)
			}
		}
	}
}
