package redisapi

import (
	"cmp"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/redislist"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/writes"
)

// countedTx counts the records that are read, also those that a write reads.
type countedTx struct {
	session.Tx
	reads *int
}

func (c countedTx) Get(key []byte) ([]byte, error) {
	*c.reads++
	return c.Tx.Get(key)
}

func (c countedTx) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		*c.reads++
		for e, err := range c.Tx.Scan(prefix, from, reverse) {
			if *c.reads++; !yield(e, err) {
				return
			}
		}
	}
}

// listNode runs commands on a store in memory.
type listNode struct {
	*memory
	tb    testing.TB
	views *viewCache
	reads int
}

func newListNode(tb testing.TB) *listNode {
	return &listNode{memory: newMemory(tb), tb: tb, views: &viewCache{}}
}

const errTakenBack = errorString("taken back")

// transact runs commands without spaces in their arguments in one transaction that ends with an error or nil.
// It returns the last reply.
func (n *listNode) transact(end error, lines ...string) (reply any) {
	n.tb.Helper()
	err := n.mem.Update(func(tx session.Tx) (err error) {
		w := commit{countedTx{tx, &n.reads}, n.memory}
		t := &txn{Reader: w, w: w, space: "default", now: time.Now(), views: n.views, origin: n.Origin(), memory: &meter{}}
		for _, line := range lines {
			var args [][]byte
			for word := range strings.FieldsSeq(line) {
				args = append(args, []byte(word))
			}
			if reply, err = commands[string(args[0])].do(t, args[1:]); err != nil {
				return fmt.Errorf("%.80s: %w", line, err)
			}
		}
		return end
	})
	if err != end {
		n.tb.Fatal(err)
	}
	return reply
}

func (n *listNode) do(lines ...string) any { return n.transact(nil, lines...) }

// cost returns how many records some commands read, each in its own transaction.
func (n *listNode) cost(lines ...string) int {
	before := n.reads
	for _, line := range lines {
		n.do(line)
	}
	return n.reads - before
}

func (n *listNode) elements(key string) (list []string) {
	for _, b := range n.do("lrange " + key + " 0 -1").([]any) {
		list = append(list, string(b.([]byte)))
	}
	return list
}

// write gives a command as the HTTP API does.
func (n *listNode) write(id string, do session.Action) {
	n.tb.Helper()
	err := n.Together(n.tb.Context(), "default", "", func(w writes.Writing) error {
		_, err := w.Write(session.Command{Space: "default", Session: id, Do: do})
		return err
	})
	if err != nil {
		n.tb.Fatal(err)
	}
}

// A list costs the same after 100 and after 10,000 pushes, also when the node has just started.
func TestListCostIgnoresHistory(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ first, step []string }{
		"capped":                {[]string{"lpush l" + strings.Repeat(" x", 20)}, []string{"lpush l x", "ltrim l 0 19"}},
		"queue with a deadline": {[]string{"rpush l" + strings.Repeat(" x", 20), "expire l 100000"}, []string{"rpush l x", "lpop l"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n, pushes := newListNode(t), 0
			n.do(c.first...)
			probes := [][]string{c.step, {"lrange l 0 -1"}, {"lrange l 3 5"}, {"llen l"}, {"exists l"}}
			measure := func(until int) (costs []int) {
				for ; pushes < until; pushes += 50 {
					n.do(slices.Repeat(c.step, 50)...)
				}
				for _, probe := range probes {
					n.views = &viewCache{}
					costs = append(costs, n.cost(probe...), n.cost(probe...))
				}
				return costs
			}
			young, old := measure(100), measure(10_000)
			t.Logf("reads of %q, after a start and again: %v and %v", probes, young, old)
			for i := range young {
				if old[i] > young[i]*5/4 {
					t.Errorf("%q (after a start: %v) reads %d records after 100 pushes, %d after 10,000", probes[i/2], i%2 == 0, young[i], old[i])
				}
			}
		})
	}
}

// The ends of a long list cost what those of a short one cost, and LTRIM costs what it removes.
func TestListCostIgnoresLength(t *testing.T) {
	t.Parallel()
	measure := func(length int) []int {
		n := newListNode(t)
		n.do("rpush l"+strings.Repeat(" x", length), "llen l")
		n.write("l", session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(`"of another writer"`)}}})
		return []int{
			n.cost("llen l"), n.cost("rpush l x", "lpop l"), n.cost("lrange l 40 49"), n.cost("lmove l l left right"),
			n.cost("ltrim l 0 19") / (length - 20), n.cost("lrange l 0 -1"),
		}
	}
	short, long := measure(100), measure(3000)
	for i := range short {
		if long[i] > short[i]*5/4 {
			t.Errorf("reads with 100 elements: %v, with 3,000: %v", short, long)
		}
	}
}

// releasedOrder reads the list of a plain key by the rule of the released versions, from all of its messages.
func (n *listNode) releasedOrder(key string) []string {
	type element struct {
		text  string
		order int
		head  bool
	}
	var all []element
	err := n.mem.View(func(r session.Reader) error {
		id, err := session.Locate(r, "default", key)
		if err != nil {
			return err
		}
		messages, _, err := views.Messages(r, "default", id, session.Query{})
		redacted := map[string]int{}
		for i, m := range messages {
			if m.Redacted {
				redacted[m.ID] = i + 1
				continue
			}
			note, _ := redislist.NoteOf(m.Metadata)
			all = append(all, element{string(redislist.Of(&m, redislist.Text)), cmp.Or(redacted[note.At], i+1), note.Head})
		}
		return err
	})
	if err != nil {
		n.tb.Fatal(err)
	}
	slices.SortStableFunc(all, func(a, b element) int { return cmp.Compare(a.order, b.order) })
	var list []string
	for _, e := range all {
		list = slices.Insert(list, len(list)*boolean(!e.head), e.text)
	}
	return list
}

// Drawn commands do to a list what they do to a slice, and a node of a released version reads the same order.
func TestListAgainstSlice(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(46, 1))
	n, want := newListNode(t), []string{"first"}
	n.do("rpush l first")
	for step := range 500 {
		v := fmt.Sprintf([]string{"v%d", `{"content":"%d","role":"user"}`, `{"data":{"content":"%d"},"type":"ai"}`}[rng.IntN(3)], step)
		next, line, i := slices.Clone(want), "", rng.IntN(max(len(want), 1))
		switch kind := rng.IntN(10); {
		case kind == 0 || len(want) == 0:
			line, next = "lpush l "+v, slices.Insert(next, 0, v)
		case kind == 1:
			line, next = "rpush l "+v, append(next, v)
		case kind == 2:
			line, next = "linsert l before "+want[i]+" "+v, slices.Insert(next, i, v)
		case kind == 3:
			line, next = "linsert l after "+want[i]+" "+v, slices.Insert(next, i+1, v)
		case kind <= 5:
			line, next[i] = fmt.Sprint("lset l ", i, " ", v), v
		case kind == 6:
			line, next = "lrem l -1 "+want[i], slices.Delete(next, i, i+1)
		case kind == 7:
			line, next = "lmove l l left right", append(next[1:], next[0])
		case kind == 8 || len(want) < 12:
			line, next = "rpop l", next[:len(next)-1]
		default:
			line, next = fmt.Sprint("ltrim l 1 ", i), next[1:i+1]
		}
		switch rng.IntN(10) {
		case 0: // the next writes get the same numbers
			n.transact(errTakenBack, line, "llen l")
			continue
		case 1:
			n.views = &viewCache{}
		}
		n.do(line)
		want = next
		if got, released := n.elements("l"), n.releasedOrder("l"); !slices.Equal(got, want) || !slices.Equal(released, want) {
			t.Fatalf("after %s:\n     got %q\nreleased %q\n    want %q", line, got, released, want)
		}
	}
}

// Other sites get the two ops of an LSET one by one, and may read between them.
func TestListReplacementArrivesInParts(t *testing.T) {
	t.Parallel()
	n := newListNode(t)
	n.do("rpush l a b")
	var first string
	if err := n.mem.View(func(r session.Reader) error {
		page, _, err := views.Messages(r, "default", "l", session.Query{})
		first = page[0].ID
		return err
	}); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		do   session.Action
		want string
	}{
		{session.Append{Messages: []session.Draft{redislist.Draft([]byte("c"), redislist.Position{At: first})}}, "a b c"},
		{session.RedactMessage{ID: first}, "c b"},
		{session.EraseSession{}, ""},
	} {
		n.write("l", step.do)
		if got := strings.Join(n.elements("l"), " "); got != step.want {
			t.Errorf("after %T the list is %q, want %q", step.do, got, step.want)
		}
	}
	if n.do("rpush l d"); !slices.Equal(n.elements("l"), []string{"d"}) {
		t.Errorf("after the erasure the list is %q", n.elements("l"))
	}
}

func TestListCommands(t *testing.T) {
	t.Parallel()
	c := run(t, &Server{})("all")
	c.expect("RPUSH l a b c a a", ":5", "SET s x", "+OK",
		"LPOS l a", ":0", "LPOS l a RANK -2", ":3", "LPOS l a COUNT 0", "[:0 :3 :4]", "LPOS l a RANK 2 COUNT 5 MAXLEN 4", "[:3]",
		"LPOS l z", "nil", "LPOS none a COUNT 1", "[]", "LPOS l a RANK 0", "-"+string(errRank), "LPOS l a COUNT", "-"+string(errSyntax),
		"LINSERT l AFTER z x", ":-1", "LINSERT none AFTER z x", ":0", "LINSERT l BESIDE a x", "-"+string(errSyntax),
		"LMOVE l s LEFT LEFT", "-"+string(errWrongType), "LMOVE none s LEFT LEFT", "nil", "LLEN l", ":5",
		"LMOVE l m LEFT RIGHT", `"a"`, "RPOPLPUSH l m", `"a"`, "LRANGE l 0 -1", `["b" "c" "a"]`,
		"LMPOP 2 none l RIGHT COUNT 2", `["l" ["a" "c"]]`, "LMPOP 1 none LEFT", "nil", "LMPOP 2 l LEFT", "-"+string(errSyntax),
		"LMPOP 1 l LEFT COUNT 0", "-"+string(errMPopSize), "LPOP l -1", "-"+string(errPositive),
		"EXPIRE l 1000", ":1", "RPOPLPUSH l l", `"b"`, "PERSIST l", ":1")
	deep := strings.Repeat("[", 70) + strings.Repeat("]", 70)
	for _, element := range []string{
		`{"role":"user","content":"a\ud83d"}`, `{"type":"ai","data":{"content":"\udc00"}}`, `{"role":"user","content":` + deep + `}`,
		`{"content":"a","role":"user"}`, `{"data":{"content":"b","id":"7"},"type":"ai"}`,
	} {
		c.ask("RPUSH", "odd", element)
		if got, _ := c.ask("LINDEX", "odd", "-1").([]byte); string(got) != element {
			t.Errorf("%s comes back as %s", element, got)
		}
	}
}

// BenchmarkCappedList measures LPUSH and LTRIM to 20 elements, after so many pushes.
func BenchmarkCappedList(b *testing.B) {
	for _, pushes := range []int{100, 10_000} {
		b.Run(fmt.Sprint(pushes), func(b *testing.B) {
			n := newListNode(b)
			for range pushes {
				n.do("lpush l x", "ltrim l 0 19")
			}
			reads := 0
			for b.Loop() {
				reads += n.cost("lpush l x", "ltrim l 0 19")
			}
			b.ReportMetric(float64(reads)/float64(b.N), "reads/op")
		})
	}
}
