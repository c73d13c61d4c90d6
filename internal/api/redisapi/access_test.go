package redisapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
)

// doorman knows tokens that are called as their subjects.
type doorman struct{ revoked sync.Map }

func (d *doorman) Client(text string) (*token.Claims, error) {
	if _, revoked := d.revoked.Load(text); revoked {
		return nil, token.ErrRevoked
	}
	who, known := map[string]struct {
		scope string
		say   []string
	}{
		"all": {"erase:*", nil}, "agent": {"write:default", nil}, "ann": {"write:default/ann", nil},
		"otto": {"read:other", nil}, "page": {"write:default/ann", []string{"user"}},
		"values": {"write:default/ann", []string{"user", "value"}},
	}[text]
	switch {
	case text == "":
		return nil, token.ErrNeeded
	case !known:
		return nil, token.ErrInvalid
	}
	scope, err := token.ParseScope(who.scope)
	return &token.Claims{Subject: text, Scope: scope, Say: who.say}, err
}

// run starts a server for one test. It returns a function that connects with a token, or with none for "".
func run(t *testing.T, s *Server) func(token string) *client {
	t.Helper()
	if s.Store == nil {
		s.Store = newMemory(t)
	}
	if s.Access == nil {
		s.Access = &doorman{}
	}
	if s.guestTime == 0 {
		s.guestTime = time.Hour
	}
	address, stop := start(t, s)
	t.Cleanup(stop)
	return func(token string) *client {
		t.Helper()
		c := dial(t, address)
		t.Cleanup(func() { _ = c.nc.Close() }) // it may be closed already
		if token != "" {
			c.expect("AUTH "+token, "+OK")
		}
		return c
	}
}

// begins is like expect, but compares only the beginnings of the replies.
func (c *client) begins(pairs ...any) {
	c.tb.Helper()
	for i := 0; i < len(pairs); i += 2 {
		args, ok := pairs[i].([]string)
		if !ok {
			args = strings.Fields(pairs[i].(string))
		}
		if got := c.do(args...); !strings.HasPrefix(got, pairs[i+1].(string)) {
			c.tb.Errorf("%.200s gives %.200s, want %s", fmt.Sprint(args), got, pairs[i+1])
		}
	}
}

// hears compares the next things that the client gets.
func (c *client) hears(want ...string) {
	c.tb.Helper()
	for _, one := range want {
		if got := inText(c.value()); got != one {
			c.tb.Errorf("heard %.200s, want %s", got, one)
		}
	}
}

// ends waits until the server closes the connection, and compares the beginning of its last words.
func (c *client) ends(want string) {
	c.tb.Helper()
	if err := c.nc.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		c.tb.Fatal(err)
	}
	if got, err := io.ReadAll(c.r); err != nil || !strings.HasPrefix(string(got), want) {
		c.tb.Errorf("the connection ends with %.200q, %v; want %s", got, err, want)
	}
}

// TestTokens: a client shows its token as the password, and has what that allows.
func TestTokens(t *testing.T) {
	t.Parallel()
	run(t, &Server{})("").begins(
		"GET a", "-NOAUTH", "HELLO 2", "-NOAUTH", "AUTH wrong", "-WRONGPASS", "GET a", "-NOAUTH",
		"AUTH default all", "+OK", "SET a 1", "+OK", "SET ann 2", "+OK",
		"AUTH ann", "+OK", "GET ann", `"2"`, "GET a", "-NOPERM", "SET a 3", "-NOPERM", "KEYS *", `["ann"]`, "DEL a", "-NOPERM",
		"SCAN 0", `["0" ["ann"]]`, "DBSIZE", ":1", "RANDOMKEY", `"ann"`,
		"RESET", "+RESET", "GET ann", "-NOAUTH")
}

func TestRefusedCommandChangesNothing(t *testing.T) {
	t.Parallel()
	c := run(t, &Server{})("ann")
	c.send([]string{"SET", "ann", "1"}, []string{"MSET", "ann", "2", "bob", "3"}, []string{"INCR", "ann"})
	for _, want := range []string{"+OK", "-NOPERM", ":2"} {
		if got := inText(c.value()); !strings.HasPrefix(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	c.begins("MULTI", "+OK", "INCR ann", "+QUEUED", "MSET ann 7 bob 8", "+QUEUED",
		"EXEC", "-EXECABORT Transaction discarded because of: NOPERM", "GET ann", `"2"`)
}

func TestWriteIsEnoughToDeleteOrExpireAValue(t *testing.T) {
	t.Parallel()
	for _, who := range []string{"agent", "ann", "page"} {
		m, clock, connect := timed(t)
		c := connect(who)
		for _, write := range []string{"SET ann v", "INCR ann", "HSET ann f v", "SADD ann a b"} {
			c.begins(write, "", "DEL ann", ":1", "EXISTS ann", ":0", write, "", "TTL ann", ":-1", "EXPIRE ann 5", ":1", "TTL ann", ":5")
			clock.pass(5 * time.Second)
			c.expect("EXISTS ann", ":0")
		}
		c.expect("SET ann mine NX PX 5000", "+OK", "SET ann other NX", "nil", "GETDEL ann", `"mine"`, "SET ann other NX", "+OK", "TTL ann", ":-1")

		connect("all").expect("EXPIRE ann 5", ":1")
		c.expect("EXPIRE ann 60", ":1")
		clock.pass(30 * time.Second)
		c.expect("TTL ann", ":30", "DEL ann", ":1")

		// Messages keep their protection, also beside a value.
		id, err := m.located("ann")
		if err != nil {
			t.Fatal(err)
		}
		m.byAPI(t, id, session.SetExpiry{Never: true}, hello)
		c.begins("DEL message_store:ann", "-NOPERM", "SET ann v EX 5", "+OK", "DEL ann", ":1", "DEL message_store:ann", "-NOPERM")
		err = m.Together(t.Context(), "default", "", func(w writes.Writing) error {
			claims, _ := new(doorman).Client(who)
			cmd := session.Command{Space: "default", Session: id, Do: session.ExpireSession{}}
			_, err := service.GuardWriting(claims, "default", w, clock.now()).Write(cmd)
			return err
		})
		if !errors.Is(err, token.ErrMore) {
			t.Errorf("%s expires a session that is not overdue: %v", who, err)
		}
		clock.pass(2 * kept)
		c.expect("LLEN message_store:ann", ":1")
	}
}

// located returns the id of the present session of a name.
func (m *memory) located(name string) (id string, err error) {
	err = m.mem.View(func(r session.Reader) (err error) {
		id, err = session.Locate(r, "default", name)
		return err
	})
	return id, err
}

func TestChannelsObeyScopes(t *testing.T) {
	t.Parallel()
	connect := run(t, &Server{})
	agent, ann, otto, all := connect("agent"), connect("ann"), connect("otto"), connect("all")
	otto.begins("PSUBSCRIBE *", "-NOPERM", "SUBSCRIBE bob", "-NOPERM", "SELECT 1", "+OK", "PUBLISH bob x", "-NOPERM",
		"SUBSCRIBE bob", `["subscribe" "bob" :1]`, "SELECT 0", "+OK")
	ann.begins("SUBSCRIBE ann bob", "-NOPERM", "PUBLISH bob x", "-NOPERM", "PUBLISH ann x", ":0",
		"MULTI", "+OK", "PUBLISH bob x", "+QUEUED", "EXEC", "[-NOPERM", "PSUBSCRIBE *", `["psubscribe" "*" :1]`)
	connect("page").begins("PUBLISH ann x", "-NOPERM")
	agent.expect("PUBLISH bob secret", ":0", "PUBLISH ann hello", ":1")
	ann.hears(`["pmessage" "*" "ann" "hello"]`)
	all.expect("SELECT 1", "+OK", "PUBLISH ann other", ":0", "PUBLISH bob other", ":1")
	otto.hears(`["message" "bob" "other"]`)
	otto.expect("UNSUBSCRIBE", `["unsubscribe" "bob" :0]`)

	all.expect("SELECT 0", "+OK", "SUBSCRIBE carl", `["subscribe" "carl" :1]`, "AUTH ann", "+OK")
	agent.expect("PUBLISH carl secret", ":0")
	ann.expect("RESET", "+RESET")
	agent.expect("PUBLISH ann secret", ":0")
}

func TestRevocationEndsConnections(t *testing.T) {
	t.Parallel()
	d := &doorman{}
	store := waiting{newMemory(t), false, make(chan struct{})}
	connect := run(t, &Server{Store: store, Access: d})
	idle, subscriber, queued, blocked, renewed := connect("agent"), connect("agent"), connect("agent"), connect("agent"), connect("agent")
	subscriber.expect("SUBSCRIBE news", `["subscribe" "news" :1]`)
	queued.expect("MULTI", "+OK", "SET a 1", "+QUEUED")
	renewed.expect("AUTH all", "+OK")
	blocked.send([]string{"INCR", "a"})
	<-store.waits
	d.revoked.Store("agent", true)
	for _, c := range []*client{idle, subscriber, queued, blocked} {
		c.ends("-WRONGPASS")
	}
	renewed.expect("PUBLISH news x", ":0", "GET a", "nil")
}

func TestRolesInLists(t *testing.T) {
	t.Parallel()
	m := newMemory(t)
	connect := run(t, &Server{Store: m})
	const (
		user      = `{"content":"a","role":"user"}`
		assistant = `{"content":"b","role":"assistant"}`
		system    = `{"content":"c","role":"system"}`
	)
	connect("values").begins(`RPUSH ann {"role":"system","blocks":[]}`, "-NOPERM", "RPUSH ann "+system, "-NOPERM",
		`RPUSH ann {"role":"user","blocks":[]}`, ":1", `LSET ann 0 {"role":"system","blocks":[]}`, "-NOPERM",
		"RPUSH ann "+user, ":2", "LSET ann 1 "+system, "-NOPERM", "LLEN ann", ":2")

	agent := connect("agent")
	list := func(elements ...string) string {
		var reply []any
		for _, one := range elements {
			reply = append(reply, []byte(one))
		}
		return inText(reply)
	}
	for _, push := range []string{"RPUSH", "LPUSH"} {
		agent.expect([]string{push, push, user, user, user}, ":3",
			[]string{"LSET", push, "1", assistant}, "+OK", []string{"LSET", push, "0", "plain"}, "+OK",
			[]string{"LRANGE", push, "0", "-1"}, list("plain", assistant, user),
			[]string{"LSET", push, "1", system}, "+OK", []string{"LRANGE", push, "0", "-1"}, list("plain", system, user))
	}

	err := m.Together(t.Context(), "default", "", func(w writes.Writing) error {
		_, err := w.Write(session.Command{Space: "default", Session: "ann", Do: session.Append{Messages: []session.Draft{{
			Role: "user", Content: []byte(`"a"`), Metadata: []byte(`{"redis":{"shape":"openai","rest":{"role":"system"}}}`),
		}}}})
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	agent.expect("LRANGE ann -1 -1", list(user))
}

func TestAudit(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "audit")
	log := audit.New(audit.Options{File: file, Node: "edge-1", Written: func(_ []byte, err error) {
		if err != nil {
			t.Error(err)
		}
	}})
	run(t, &Server{Audit: log})("").begins("GET a", "-NOAUTH", "AUTH wrong", "-WRONGPASS",
		"AUTH all", "+OK", "SET a 1", "+OK", "GET a", `"1"`, "GET a", `"1"`, "KEYS *", `["a"]`, "EXPIRE a 60", ":1", "DEL a", ":1",
		"AUTH ann", "+OK", "MGET b", "[nil]", "SET b 1", "-NOPERM", "PUBLISH c x", "-NOPERM", "SUBSCRIBE ann", `["subscribe"`)
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for one := range strings.Lines(string(text)) {
		var l audit.Line
		if err := json.Unmarshal([]byte(one), &l); err != nil || l.Via != audit.Redis || l.From != "127.0.0.1" {
			t.Errorf("line %s: %v", one, err)
		}
		got = append(got, fmt.Sprintf("%s %s %s/%s %s", l.By, l.Call, l.Space, l.Session, l.Answer))
		if l.Effect != "" {
			got[len(got)-1] += fmt.Sprintf(" (%s %s)", l.Kind, l.Effect)
		}
	}
	want := []string{
		" get default/ token_needed", " auth / token_invalid", "all get default/a ok", "all keys default/ ok",
		"all expire default/a ok (removal expiry)",
		"all del default/a ok (act clear)", "all del default/a ok (removal expiry)", // the empty session expires
		"ann mget default/b scope_missing", "ann set default/b scope_missing", "ann publish default/c scope_missing",
		"ann subscribe default/ann ok",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the log has\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}
