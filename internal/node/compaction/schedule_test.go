package compaction

import (
	"errors"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/protocol/replica"
)

func TestWhenACompactionIsDue(t *testing.T) {
	t.Parallel()
	wall := time.UnixMilli(1e12)
	erased, forgotten := replica.Gone{Space: "shop", Session: "ann"}, replica.Gone{Session: "forgotten"}
	for name, c := range map[string]struct {
		of        replica.Gone
		age, want time.Duration
		restarted bool
	}{
		"just erased":                     {of: erased, want: 30 * time.Minute},
		"erased while the node was away":  {of: erased, age: 48 * time.Hour},
		"erased by a clock that is ahead": {of: erased, age: -48 * time.Hour, want: 30 * time.Minute},
		"erased before a restart":         {of: erased, restarted: true, want: time.Minute},
		"forgotten":                       {of: forgotten, age: time.Hour, restarted: true, want: 11 * time.Hour},
	} {
		s := schedule{within: time.Hour, looked: !c.restarted}
		notes := []purge.Note{{Gone: c.of, Since: uint64(wall.Add(-c.age).UnixMilli())}}
		var now time.Duration
		for s.see(now, wall, notes); !s.due(now) && now <= c.want; s.see(now, wall.Add(now), notes) {
			now += time.Minute
		}
		if now != c.want {
			t.Errorf("%s: due after %v, want %v", name, now, c.want)
		}
		for range 100 {
			s.ended(now, now, true, errors.New("no room"))
		}
		if later := now + 15*time.Minute; s.rested(now) || !s.rested(later) || !s.due(later) {
			t.Errorf("%s: not tried again after a pause", name)
		}
		if s.ended(now, now, true, nil); s.due(now + 1000*time.Hour) {
			t.Errorf("%s: due again without a note", name)
		}
	}
}
