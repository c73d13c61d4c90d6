package readcache_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/readcache"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// Whatever has happened to a session, a read with the cache returns the same bytes as a read without.
func TestCachedAnswersEqualUncached(t *testing.T) {
	t.Parallel()
	histories, err := strconv.ParseUint(cmp.Or(os.Getenv("CAUSEWAY_HISTORIES"), "14"), 10, 64)
	must(t, err)
	first, seen := need.Seed(t), map[string]int{}
	wanted := []string{"overtaken", "open call", "attachment", "shortened", "allowance spent", "file away", "history away"}
	for _, e := range slices.Concat(writes(), repairs()) {
		wanted = append(wanted, e.name)
	}
	for _, form := range forms() {
		wanted = append(wanted, "hits of "+form)
	}
	for n := uint64(0); n < histories || len(wanted) > 0; n++ {
		if n > histories+500 {
			t.Fatalf("no history had %q", wanted)
		}
		if !t.Run(fmt.Sprint("RAPID_SEED=", first+n), func(t *testing.T) { compareHistory(t, first+n, seen) }) {
			return
		}
		wanted = slices.DeleteFunc(wanted, func(what string) bool { return seen[what] > 0 })
	}
	t.Log(seen)
}

// compareHistory compares answers after each event at the first of three sites, and counts what has occurred.
func compareHistory(t *testing.T, seed uint64, seen map[string]int) {
	d, all := dice{rand.New(rand.NewPCG(seed, 0))}, forms()
	disk := newMemDisk(pick(d, 8<<10, 32<<10, 8<<20, 8<<20, 8<<20, 8<<20))
	here := newSite(t, "a", disk)
	h := newHistory(d, here, newSite(t, "b", newMemDisk(0)), newSite(t, "c", newMemDisk(0)))
	asked := []string{all[seed%uint64(len(all))], pick(d, "plain", pick(d, all...))}
	var past []string
	compare := func(snapshot memDisk) {
		for _, form := range asked {
			before := disk.cache.Stats()
			a, err := compareDrawn(d, snapshot, &h.values, form)
			if err != nil {
				t.Fatalf("after %q: %v", past, err)
			}
			after := disk.cache.Stats()
			if after.Bytes > after.Limit {
				t.Fatalf("the cache is too full: %+v", after)
			}
			seen["hits of "+form] += int(after.Hits - before.Hits)
			a.count(seen)
		}
	}
	h.check = func(s *site) {
		if s == here {
			compare(disk)
		}
	}
	old := disk.snapshot()
	for range 30 {
		if h.oneIn(2) {
			h.step(h.other(here), writes())
		}
		name := h.step(here, slices.Concat(writes(), repairs()))
		past = append(past, name)
		if seen[name]++; h.oneIn(8) { // a slow reader neither gets nor leaves what is wrong for another snapshot
			compare(old)
			old = disk.snapshot()
		}
		compare(disk)
	}
	if disk.cache.Resize(0); disk.cache.Stats().Bytes != 0 {
		t.Errorf("the empty cache has %+v", disk.cache.Stats())
	}
}

// count notes which of the rarer things an answer shows.
func (a *answer) count(seen map[string]int) {
	says := func(words string) bool {
		return slices.ContainsFunc(a.Wire, func(m json.RawMessage) bool { return bytes.Contains(m, []byte(words)) })
	}
	for what, is := range map[string]bool{
		"answer": true, "error": a.Error != "", "open call": len(a.Open) > 0, "allowance spent": a.Spent,
		"attachment": says("attached words"), "shortened": says("bytes left out"),
		"overtaken":    slices.ContainsFunc(a.Messages, func(m session.Message) bool { return m.Overtaken }),
		"file away":    strings.Contains(a.Error, large.ErrFetchFirst.Error()),
		"history away": strings.Contains(a.Error, session.ErrHistoryAway.Error()),
	} {
		if is {
			seen[what]++
		}
	}
}

// realDisk is a store that runs until the test ends.
type realDisk struct{ *store.Store }

func newRealDisk(t *testing.T) realDisk {
	o := store.DefaultOptions(t.TempDir())
	o.ReserveBytes = 1 << 20
	s, err := store.Open(o)
	must(t, err)
	done := make(chan error, 1)
	go func() { done <- s.Run(t.Context()) }()
	t.Cleanup(func() {
		if err := <-done; err != nil && !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
		must(t, s.Close())
	})
	return realDisk{s}
}

func (d realDisk) Update(do func(session.Tx) error) error {
	return d.Store.Update(context.Background(), store.Intake, do)
}

// Readers share results while two writers commit, and while the cache changes its size.
func TestReadersBesideWriters(t *testing.T) {
	t.Parallel()
	seed, disk := need.Seed(t), newRealDisk(t)
	here, editor := newSite(t, "a", disk), newSite(t, "e", disk)
	h := newHistory(dice{rand.New(rand.NewPCG(seed, 0))}, here, newSite(t, "b", newMemDisk(0)))
	var others sync.WaitGroup
	defer others.Wait()
	for round := range 10 * len(forms()) {
		disk.ReadCache().Resize(8 << 20)
		for range 3 {
			d := dice{rand.New(rand.NewPCG(seed, h.Uint64()))}
			others.Go(func() {
				if _, err := compareDrawn(d, yielding{disk}, &h.values, forms()[round/10]); err != nil {
					t.Error(err)
				}
			})
		}
		edit := session.Command{Space: space, Session: here.session(), Do: session.EditMessage{ID: h.message(here).ID, Content: h.content()}}
		others.Go(func() {
			err := disk.Update(func(tx session.Tx) error {
				_, err := editor.replica.Write(tx, editor.now, edit)
				return err
			})
			if errors.Is(err, session.ErrCorrupt) { // the session may refuse the edit
				t.Error(err)
			}
		})
		if h.oneIn(10) {
			disk.ReadCache().Resize(pick(h.dice, 0, 16<<10))
		}
		h.step(pick(h.dice, here, here, h.other(here)), writes())
		if round%5 == 4 {
			others.Wait()
		}
	}
	if stats := disk.ReadCache().Stats(); stats.Hits == 0 {
		t.Errorf("no read found anything: %+v", stats)
	}
}

// yielding lets other goroutines commit after a snapshot is taken.
type yielding struct{ disk }

func (y yielding) CachedView(read func(*readcache.View) error) error {
	return y.disk.CachedView(func(v *readcache.View) error {
		runtime.Gosched()
		return read(v)
	})
}
