package redisapi

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/service/limits"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
)

func TestGuests(t *testing.T) {
	t.Parallel()
	large := strings.Repeat("x", MaxGuestCommand)
	connect := run(t, &Server{})
	for _, command := range [][]string{{"ECHO", large}, slices.Repeat([]string{"DEL"}, MaxGuestArgs+1)} {
		c := connect("")
		c.send(command)
		c.ends("-ERR Protocol error: invalid unauthenticated")
	}
	c := connect("")
	c.send([]string{"AUTH", "all"}, []string{"SET", "a", large}, []string{"STRLEN", "a"})
	c.hears("+OK", "+OK", fmt.Sprint(":", len(large)))

	connect = run(t, &Server{Guests: 1})
	oldest := connect("")
	oldest.begins("PING", "-NOAUTH")
	connect("all")
	oldest.ends("-" + string(errGuests))

	run(t, &Server{guestTime: time.Millisecond})("").ends("-" + string(errGuestTime))

	connect = run(t, &Server{Clients: 1})
	connect("all")
	connect("").ends("-" + string(errClients))
}

// fill repeats a command while it gets the reply, and returns the first other reply.
func (c *client) fill(most int, reply string, args ...string) string {
	c.tb.Helper()
	for range most {
		if got := c.do(args...); got != reply {
			return got
		}
	}
	return reply
}

func TestLimits(t *testing.T) {
	t.Parallel()
	connect := run(t, &Server{})
	c, megabyte := connect("all"), strings.Repeat("x", largeArg)
	c.expect("MULTI", "+OK")
	if got := c.fill(MaxQueuedBytes/largeArg, "+QUEUED", "ECHO", megabyte); got != "-"+string(errQueuedBytes) {
		t.Errorf("a large transaction gets %s", got)
	}
	name := strings.Repeat("x", MaxName+1)
	watch := []string{"WATCH"}
	for i := range MaxWatchedBytes / entryBytes {
		watch = append(watch, fmt.Sprint(i))
	}
	c.begins("EXEC", "-EXECABORT", watch, "-"+string(errWatched),
		"SUBSCRIBE "+name, "-"+string(errName), "PUBLISH "+name+" x", "-"+string(errName), "CLIENT SETNAME "+name, "-"+string(errName),
		"KEYS "+strings.Repeat("x", MaxPattern+1), "-"+string(errPattern), "KEYS [z-a]", "[]",
		"SCAN 0 MATCH "+strings.Repeat("*a", MaxWildcards+1), "-"+string(errWildcards),
		"PSUBSCRIBE "+strings.Repeat("?", MaxWildcards+1), "-"+string(errWildcards),
		"PSUBSCRIBE "+strings.Repeat("*a", MaxWildcards)+"b", `["psubscribe"`, "PUBLISH "+strings.Repeat("a", MaxName)+" x", ":0")

	other := connect("all")
	for i := range MaxPatterns - 1 {
		other.begins(fmt.Sprint("PSUBSCRIBE ", i), `["psubscribe"`)
	}
	c.begins("PSUBSCRIBE more", "-"+string(errPatterns), "PSUBSCRIBE 7", `["psubscribe"`)
	connect("agent").begins("PSUBSCRIBE more", `["psubscribe"`)
}

// A command whose reply does not fit is refused before it changes anything.
func TestReplyTooLarge(t *testing.T) {
	t.Parallel()
	m := newMemory(t)
	c, value := run(t, &Server{Store: m})("all"), strings.Repeat("x", 1000)
	c.expect("SET a "+value, "+OK", "HSET h f "+value, ":1", "SADD s "+value, ":1", "RPUSH l "+value, ":1", "SET "+value+" 1", "+OK")
	for _, line := range []string{
		"get a", "mget a", "getdel a", "set a 1 get", "hmget h f", "hgetall h", "smembers s", "lrange l 0 -1", "lindex l 0", "lpop l", "keys *",
	} {
		words := bytes.Fields([]byte(line))
		err := m.Together(t.Context(), "default", "", func(w writes.Writing) error {
			full := &txn{Reader: w, w: w, space: "default", views: &viewCache{}, memory: &meter{}, replied: MaxReply - len(value)}
			_, err := full.command(request{string(words[0]), words[1:]})
			if full.undo.writes > 0 {
				t.Errorf("%s has written", line)
			}
			return err
		})
		if !errors.Is(err, errReply) {
			t.Errorf("%s gets %v", line, err)
		}
	}
}

func TestTransactionReadsTooMuch(t *testing.T) {
	t.Parallel()
	m := newMemory(t)
	err := m.Look(t.Context(), "default", func(r session.Reader) error {
		begin := func(visits int) *txn {
			return &txn{Reader: r, space: "default", views: &viewCache{}, memory: &meter{}, visits: visits}
		}
		list := []request{{"get", [][]byte{[]byte("a")}}, {"get", [][]byte{[]byte("b")}}}
		if _, err := begin(MaxVisits).run(batch{list: list, atomic: true}, nil); !errors.Is(err, errVisits) {
			t.Errorf("a transaction gets %v", err)
		}
		replies, err := begin(togetherVisits).run(batch{list: list}, nil)
		if len(replies) != 1 {
			t.Errorf("a pipeline has %d commands in its first commit, want 1", len(replies))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// A list that does not stay in memory reads like a short one, also in a pipeline of several commits.
func TestLargeList(t *testing.T) {
	t.Parallel()
	c := run(t, &Server{})("all")
	const n = 65
	element := func(i int) string { return fmt.Sprint(i, strings.Repeat("x", 64<<10)) }
	var pipeline [][]string
	for i := range n {
		c.expect([]string{"RPUSH", "list", element(i)}, fmt.Sprint(":", i+1))
		pipeline = append(pipeline, []string{"LINDEX", "list", fmt.Sprint(i)})
	}
	c.send(pipeline[n/2:]...)
	for i := n / 2; i < n; i++ {
		c.hears(`"` + element(i) + `"`)
	}
	c.expect([]string{"LREM", "list", "0", element(n - 2)}, ":1", "RPOP list", `"`+element(n-1)+`"`, "LLEN list", fmt.Sprint(":", n-2))
}

// A subscriber that does not read is cut off, and the others get every message.
func TestSlowSubscriber(t *testing.T) {
	t.Parallel()
	connect := run(t, &Server{})
	publisher, slow, quick := connect("all"), connect("all"), connect("all")
	slow.begins("SUBSCRIBE news", `["subscribe"`)
	quick.begins("SUBSCRIBE news", `["subscribe"`)
	message := strings.Repeat("x", largeArg)
	for sent := 1; ; sent++ {
		heard := publisher.do("PUBLISH", "news", message)
		if got, ok := quick.value().([]any); !ok || len(got) != 3 {
			t.Fatalf("message %d is %.100v", sent, got)
		}
		if heard == ":1" && sent >= MaxPending/largeArg {
			break
		}
		if heard != ":2" || sent > 4*MaxPending/largeArg {
			t.Fatalf("message %d reaches %s", sent, heard)
		}
	}
	if _, err := io.Copy(io.Discard, slow.r); err != nil {
		t.Errorf("the slow subscriber is not closed: %v", err)
	}
}

// What is kept for a client counts in the budget, and all of it comes back.
func TestBudget(t *testing.T) {
	t.Parallel()
	budget := limits.NewBudget(1)
	t.Cleanup(func() { // after the server has stopped
		if used := budget.Used(); used != 0 {
			t.Errorf("%d bytes are still reserved", used)
		}
	})
	connect := run(t, &Server{Budget: budget})
	c, value := connect("all"), strings.Repeat("x", 200<<10)
	const refused = "-ERR memory_share"
	c.begins([]string{"SET", "a", value}, "+OK", slices.Concat([]string{"MGET"}, slices.Repeat([]string{"a"}, 100)), refused,
		"WATCH a", "+OK", "PSUBSCRIBE a*", `["psubscribe"`, "MULTI", "+OK")
	if got := c.fill(20, "+QUEUED", "ECHO", value); got != "+QUEUED" || budget.Used() < 20*int64(len(value)) {
		t.Errorf("got %s with %d bytes reserved", got, budget.Used())
	}
	other := connect("agent")
	other.begins("GET a", `"xx`, "SUBSCRIBE b", `["subscribe"`, "WATCH a", "+OK", "MULTI", "+OK", "GET a", "+QUEUED")
	if got := c.fill(limits.MinBudget/len(value), "+QUEUED", "ECHO", value); !strings.HasPrefix(got, refused) {
		t.Errorf("a transaction larger than the budget gets %s", got)
	}
}
