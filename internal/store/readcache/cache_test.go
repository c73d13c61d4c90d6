package readcache_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/readcache"
	"github.com/causeway-sync/causeway/vclock"
)

// bench keeps named results in the cache of a disk.
type bench struct {
	t *testing.T
	memDisk
}

func newBench(t *testing.T) bench { return bench{t, newMemDisk(1 << 20)} }

func (b bench) snapshot() bench { return bench{b.t, b.memDisk.snapshot()} }

func (b bench) write(keys ...string) {
	must(b.t, b.Update(func(tx session.Tx) (err error) {
		for _, key := range keys {
			err = errors.Join(err, tx.Put([]byte(key), fmt.Append(nil, b.Commits())))
		}
		return err
	}))
}

// offer offers a result of so many bytes, also if its computation has met an error. It returns that error.
func (b bench) offer(name string, bytes int, compute func(session.Reader) error) error {
	return b.CachedView(func(v *readcache.View) error {
		table := v.Memo(session.MemoScope{Session: name})
		if table == nil {
			return nil
		}
		table.Begin()
		defer table.End(session.MemoKey{Name: name}, name, bytes)
		return compute(v)
	})
}

func (b bench) keep(name string, compute func(session.Reader) error) {
	must(b.t, b.offer(name, 10_000, compute))
}

func (b bench) want(name string, kept bool) {
	b.t.Helper()
	var found any
	must(b.t, b.CachedView(func(v *readcache.View) error {
		if table := v.Memo(session.MemoScope{Session: name}); table != nil {
			found, _ = table.Find(session.MemoKey{Name: name})
		}
		return nil
	}))
	if (found == name) != kept {
		b.t.Errorf("found %v for %q; want it kept: %v", found, name, kept)
	}
}

func gets(keys ...string) func(session.Reader) error {
	return func(r session.Reader) error {
		for _, key := range keys {
			if _, err := r.Get([]byte(key)); err != nil {
				return err
			}
		}
		return nil
	}
}

func scans(prefix string) func(session.Reader) error {
	return func(r session.Reader) error {
		for _, err := range r.Scan([]byte(prefix), nil, false) {
			if err != nil {
				return err
			}
		}
		return nil
	}
}

func TestCommitDropsWhatDependsOnIt(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	b.write("a", "b")
	for _, keys := range []string{"a", "a b a", "a absent", "b", "a c"} {
		b.keep(keys, gets(strings.Fields(keys)...))
	}
	b.write("absent", "c")
	b.want("a absent", false)
	b.want("a c", false)
	b.want("a b a", true)
	must(t, b.Update(func(tx session.Tx) error { return tx.Delete([]byte("a")) }))
	b.want("a", false)
	b.want("a b a", false)
	b.want("b", true)
	var many []string // more than are dropped under one lock
	for i := range 1500 {
		many = append(many, strconv.Itoa(i))
	}
	b.write(append(many, "b")...)
	b.want("b", false)
	if got, want := b.cache.Stats(), (readcache.Stats{Limit: 1 << 20, Hits: 2, Misses: 5}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestOldSnapshots(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	b.keep("unchanged", gets("b"))
	old := b.snapshot()
	b.write("a")
	old.want("unchanged", true)
	old.keep("outdated", gets("a"))
	b.want("outdated", false)
	b.keep("new", gets("a"))
	b.want("new", true)
	old.want("new", false)
}

func TestCommitDuringComputation(t *testing.T) {
	t.Parallel()
	const key = "s/\x00scan\x00y1"
	for name, read := range map[string]func(session.Reader) error{"get": gets(key), "scan": scans(key[:len(key)-1])} {
		b := newBench(t)
		b.snapshot().keep(name, func(r session.Reader) error {
			err := read(r)
			b.cache.Resize(0) // commits count while the cache has no room too
			b.write(key)
			b.cache.Resize(1 << 20)
			return err
		})
		b.want(name, false)
	}
}

func TestScanDependsOnItsRange(t *testing.T) {
	t.Parallel()
	const of = "s/\x00s\x00"
	for _, c := range []struct {
		prefix, written string
		kept            bool
	}{
		{of + "y", of + "y1", false},
		{of + "y", of + "y", false},
		{of + "y1\x00", of + "y1\x002", false},
		{of + "y", of + "z1", true},
		{of + "y", "s/\x00t\x00y1", true},
		{"s/\x00t\x00y", "other", false}, // a scan of another session is never kept
		{of, "other", false},             // a wider scan is never kept
		{"s/", "other", false},
	} {
		t.Run(c.prefix+" after "+c.written, func(t *testing.T) {
			b := newBench(t)
			b.keep("s", scans(c.prefix))
			b.write(c.written)
			b.want("s", c.kept)
		})
	}
}

func TestResultOfFailedReadIsNotKept(t *testing.T) {
	t.Parallel()
	const key = "s/\x00scan\x00y1"
	b := newBench(t)
	b.write(key)
	b.Rot([]byte(key), rand.New(rand.NewPCG(1, 1)))
	for name, read := range map[string]func(session.Reader) error{"get": gets(key), "scan": scans(key)} {
		if err := b.offer(name, 1, read); !errors.Is(err, session.ErrCorrupt) {
			t.Errorf("%s: %v, want ErrCorrupt", name, err)
		}
		b.want(name, false)
	}
}

func TestEvictionSparesWhatIsUsed(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	b.keep("used", gets("shared"))
	for i := range 300 {
		for range 2 { // a full cache takes a session at its second read
			b.keep(strconv.Itoa(i), gets("shared", strconv.Itoa(i)))
		}
		b.want("used", true)
	}
	for range 2 {
		must(t, b.offer("huge", 1<<19, gets("shared")))
	}
	b.want("huge", false)
	b.want("0", false)
	b.want("299", true)
	if s := b.cache.Stats(); s.Bytes > s.Limit || s.Bytes < s.Limit*9/10 {
		t.Errorf("the full cache has %+v", s)
	}
	b.write("shared")
	for i := range 300 {
		b.want(strconv.Itoa(i), false)
	}
	if b.want("used", false); b.cache.Stats().Bytes != 0 {
		t.Errorf("the empty cache has %+v", b.cache.Stats())
	}
}

func TestResize(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	for i := range 50 {
		b.keep(strconv.Itoa(i), gets("a"))
	}
	b.cache.Resize(50_000)
	b.want("40", false)
	b.want("49", true)
	must(t, b.CachedView(func(v *readcache.View) error {
		begun := v.Memo(session.MemoScope{Session: "49"})
		begun.Begin()
		b.cache.Resize(0)
		begun.End(session.MemoKey{}, "late", 1)
		if found, _ := begun.Find(session.MemoKey{Name: "49"}); found != nil || v.Memo(session.MemoScope{}) != nil || b.cache.Stats().Bytes != 0 {
			t.Errorf("a cache without room is in use: %+v", b.cache.Stats())
		}
		return nil
	}))
	b.cache.Resize(1 << 20)
	b.keep("again", gets("a"))
	b.want("again", true)
}

func TestSessionsThatTakeTurnsKeepTheirPlace(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	round := func(first int) (hits int) {
		for i := first; i < first+200; i++ { // twice as many as fit
			must(t, b.CachedView(func(v *readcache.View) error {
				if table := v.Memo(session.MemoScope{Session: strconv.Itoa(i)}); table != nil {
					if found, _ := table.Find(session.MemoKey{}); found != nil {
						hits++
					}
					table.Begin()
					table.End(session.MemoKey{}, i, 10_000)
				}
				return nil
			}))
		}
		return hits
	}
	for _, first := range []int{0, 1000} { // then other sessions are active
		for range 4 {
			round(first)
		}
		if hits := round(first); hits < 90 {
			t.Errorf("%d of 200 reads from session %d on were hits", hits, first)
		}
	}
}

func TestWindowMovesWithTheConversation(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	for last := uint64(50); last < 1000; last += 2 {
		must(t, b.CachedView(func(v *readcache.View) error {
			table := v.Memo(session.MemoScope{})
			for slot := last; slot > last-50; slot-- {
				if _, packed := table.Find(session.MemoKey{Slot: slot}); packed == nil {
					table.Begin()
					table.EndPacked(session.MemoKey{Slot: slot}, make([]byte, 500))
				}
			}
			return nil
		}))
	}
	if s := b.cache.Stats(); s.Bytes > 33_000 || s.Misses != 998 {
		t.Errorf("%+v, want one page, and one miss for each message", s)
	}
}

func TestIdleSessionsAreDropped(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	b.keep("idle", gets("a"))
	b.keep("active", gets("a"))
	b.cache.DropIdle()
	b.want("active", true)
	b.cache.DropIdle()
	b.want("active", true)
	b.want("idle", false)
}

// Erasing and appending many ops costs the other sessions nothing, also when the list of rewritten ops is emptied.
func TestRewrittenOpsReachOnlyTheirResults(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	var ops []string
	for seq := range vclock.Seq(20_000) {
		ops = append(ops, string(session.OpKey("shop", "a~1", seq)))
	}
	b.keep("first", gets(ops[0]))
	b.keep("erased", gets(ops[1]))
	b.keep("last", gets(ops[19_000]))
	before := b.cache.Stats().Bytes
	b.write(slices.Concat(ops[1:19_000], ops[19_001:])...)
	if after := b.cache.Stats().Bytes; after > before-10_000 {
		t.Errorf("the cache had %d bytes and has %d", before, after)
	}
	b.want("first", true)
	b.want("erased", false)
	b.want("last", true)
}
