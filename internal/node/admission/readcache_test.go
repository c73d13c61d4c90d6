package admission

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/readcache"
)

func TestReadCacheTakesAnEighthAtMost(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		setting config.Bytes
		memory  uint64
		want    int
	}{{32 << 20, 0, 32 << 20}, {32 << 20, 1 << 30, 32 << 20}, {32 << 20, 64 << 20, 8 << 20}, {0, 1 << 30, 0}, {0, 0, 0},
		{defaultReadCache, 0, 512 << 20}, {defaultReadCache, 2 << 30, 256 << 20}, {defaultReadCache, 1 << 30, 32 << 20}, {1 << 30, 0, 1 << 30}} {
		if got := (LimitsConfig{ReadCache: c.setting}).readCacheIn(c.memory, 4<<30); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

func TestReadCacheIsEmptyWhileMemoryIsShort(t *testing.T) {
	t.Parallel()
	a := open(t, LimitsConfig{Writes: 1, Memory: 64 << 20, ReadCache: 32 << 20})
	cache := a.store.ReadCache()
	for _, step := range []struct {
		used  uint64
		limit int
		empty bool
	}{{1 << 20, 8 << 20, false}, {50 << 20, 0, true}, {60 << 20, 0, true}, {1 << 20, 8 << 20, true}, {1 << 20, 8 << 20, false}} {
		err := cache.View(nil, 0, func(v *readcache.View) error {
			if table := v.Memo(session.MemoScope{}); table != nil {
				table.Begin()
				table.End(session.MemoKey{}, "result", 1000)
			}
			return nil
		})
		a.noteIntake(step.used, time.Now())
		if got := cache.Stats(); err != nil || got.Limit != step.limit || (got.Bytes == 0) != step.empty {
			t.Errorf("%+v: got %+v, %v", step, got, err)
		}
	}
}
