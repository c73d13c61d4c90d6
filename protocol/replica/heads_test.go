package replica_test

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// writers are a store and those who write to it.
type writers struct {
	all  *peer
	each map[int]*peer
}

// write has the i-th writer add an op, and gives its feed.
func (w writers) write(t fataler, i int) protocol.Feed {
	origin := vclock.Origin(fmt.Sprintf("w%04d~1", i))
	if w.each[i] == nil {
		w.each[i] = newPeer(t, origin)
		w.each[i].must(string(origin), session.OpenSession{}, "")
	} else {
		w.each[i].must(string(origin), say("hello"), "")
	}
	w.all.pull(w.each[i], 1<<20)
	return feed(origin)
}

// cached gives the heads by a cache, and how many records it read.
func (w writers) cached(k *replica.HeadCache) (heads []protocol.OriginHead, reads int) {
	w.all.view(func(r session.Reader) (err error) {
		c := &counting{Reader: r}
		heads, _, err = k.Heads(c, space)
		reads = c.gets
		return err
	})
	return heads, reads
}

// The cache gives the heads of the store, whether it is told of a feed that grew, told late, or never.
func TestHeadCache(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		w, k := writers{newPeer(rt, "all~1"), map[int]*peer{}}, new(replica.HeadCache)
		writer := rapid.IntRange(0, 7)
		rt.Repeat(map[string]func(*rapid.T){
			"write":          func(rt *rapid.T) { w.write(rt, writer.Draw(rt, "writer")) },
			"write and tell": func(rt *rapid.T) { k.Moved(w.write(rt, writer.Draw(rt, "writer"))) },
			"tell":           func(rt *rapid.T) { k.Moved(feed(vclock.Origin(fmt.Sprintf("w%04d~1", writer.Draw(rt, "writer"))))) },
			"read": func(rt *rapid.T) {
				got, _ := w.cached(k)
				if want, _ := w.cached(new(replica.HeadCache)); !slices.Equal(got, want) || len(got) != len(w.each) {
					rt.Fatalf("heads %v, want %v", got, want)
				}
			},
		})
	})
}

// After a write the cache reads as many records with 500 feeds as with 50.
func TestHeadCacheReadsWhatMoved(t *testing.T) {
	t.Parallel()
	for _, feeds := range []int{50, 500} {
		w, k := writers{newPeer(t, "all~1"), map[int]*peer{}}, new(replica.HeadCache)
		for i := range feeds {
			w.write(t, i)
		}
		w.cached(k)
		k.Moved(w.write(t, 3))
		k.Moved(w.write(t, feeds))
		if heads, reads := w.cached(k); len(heads) != feeds+1 || reads != 3 {
			t.Errorf("%d feeds: %d heads for %d reads, want 3 reads", feeds+1, len(heads), reads)
		}
	}
}

// A node that catches up gets many new feeds in each delivery. The cache reads these, and not all.
func TestHeadCacheTakesADelivery(t *testing.T) {
	t.Parallel()
	w, k := writers{newPeer(t, "all~1"), map[int]*peer{}}, new(replica.HeadCache)
	for i := range 400 {
		w.write(t, 2*i)
	}
	w.cached(k)
	for i := range 100 {
		k.Moved(w.write(t, 8*i+1))
	}
	got, reads := w.cached(k)
	if want, _ := w.cached(new(replica.HeadCache)); !slices.Equal(got, want) || reads != 101 {
		t.Errorf("%d heads for %d reads, want %d for 101", len(got), reads, len(want))
	}
}
