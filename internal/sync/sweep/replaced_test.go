package sweep

import (
	"crypto/rand"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/vclock"
)

func (s *sweeper) overwrite(id string, times int) {
	for range times {
		s.Do(syncfixture.Space, id, session.PatchContext{Patch: fmt.Appendf(nil, `{"v":%q}`, rand.Text())})
	}
}

func (s *sweeper) wantFreed(t *testing.T, when string, want int) {
	t.Helper()
	freed := 0
	err := s.View(func(r session.Reader) error {
		changes, _, err := views.Changes(r, syncfixture.Space, "a", vclock.Vector{}, 0)
		for _, c := range changes {
			if c.Type == session.ChangeReplaced {
				freed++
			}
		}
		return err
	})
	if err != nil || freed != want || s.later > 0 {
		t.Fatalf("%s: %d ops are freed, want %d; %v, %d errors", when, freed, want, err, s.later)
	}
}

// A value is freed when its successor is older than the retention period and at the core. A restart keeps the time.
func TestReplacedValuesAreFreedInTime(t *testing.T) {
	t.Parallel()
	h := &sweeper{Host: syncfixture.NewHost(t, "edge-1")}
	var retention time.Duration
	var s Sweep
	start := func() {
		s, h.ran = Sweep{Host: h, Node: "edge-1", CoreRetention: func() time.Duration { return retention }}, 0
		if err := s.Start(); err != nil {
			t.Fatal(err)
		}
	}
	pass := func(minutes time.Duration) {
		s.Do()
		h.ran += minutes * time.Minute
		s.Do()
	}
	h.Open(syncfixture.Space, "a")
	h.overwrite("a", purge.PurgeBatch+1)
	start()
	h.held = true
	pass(600)
	h.wantFreed(t, "without retention", 0)
	retention = time.Hour
	pass(40)
	h.overwrite("a", 2)
	start()
	pass(19)
	h.wantFreed(t, "before the time", 0)
	pass(2)
	h.wantFreed(t, "after the time", purge.PurgeBatch)
	h.held = false
	pass(60)
	h.wantFreed(t, "while the core lacks the successors", purge.PurgeBatch)
	h.held = true
	pass(60)
	h.wantFreed(t, "in the end", purge.PurgeBatch+2)
	if left := s.notices(0, 1<<62); len(left) > 0 {
		t.Errorf("notices are left: %v", left)
	}
}

// An upgrade alone frees nothing, and a core node frees nothing while an edge lags.
func TestWhenACoreNodeFrees(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		key               string
		upgraded, lagging bool
		want              int
	}{
		"new store": {want: 1}, "never": {key: "never"}, "an edge lags": {lagging: true},
		"upgraded": {upgraded: true}, "upgraded, always": {key: "always", upgraded: true, want: 1},
	} {
		h := &sweeper{Host: syncfixture.NewHost(t, "core-1"), held: true}
		h.Open(syncfixture.Space, "a")
		h.overwrite("a", 2)
		if c.upgraded {
			if err := h.Disk.Update(func(tx session.Tx) error { return new(Forgetting).Notice(tx, nil, 0) }); err != nil {
				t.Fatal(err)
			}
		}
		for _, h.ran = range []time.Duration{time.Minute, 2 * time.Hour} { // each after a start
			s := Sweep{Host: h, Node: "core-1", Rule: fixedRule(!c.lagging),
				Settings: syncconfig.Settings{Retention: time.Hour, Keys: syncconfig.Keys{FreeReplaced: c.key}}}
			if err := s.Start(); err != nil {
				t.Fatal(err)
			}
			s.Do()
		}
		h.wantFreed(t, name, c.want)
	}
}

func TestExpiredAnswersGoAndLaterOnesStay(t *testing.T) {
	t.Parallel()
	const count, young = 100, 7
	err := memstore.New().Update(func(tx session.Tx) error {
		var profile strings.Builder
		for i := range count {
			if i%5 == 0 { // the answer becomes a base
				for profile.Reset(); profile.Len() < 2000; {
					profile.WriteString(rand.Text())
				}
			}
			if err := writes.KeepAnswer(tx, syncfixture.Space, "s", fmt.Sprint(i), fmt.Append(nil, profile.String(), i)); err != nil {
				return err
			}
			if err := writes.ExpireAnswers(tx, syncfixture.Space, "s", []string{fmt.Sprint(i - young)}); err != nil {
				return err
			}
			if oldest, err := writes.StoredAnswer(tx, syncfixture.Space, "s", fmt.Sprint(max(i-young+1, 0))); oldest == nil {
				return fmt.Errorf("after write %d an answer is gone before its time: %v", i, err)
			}
		}
		all, err := storeread.EntriesAt(tx, writes.AnswersPrefix(syncfixture.Space, "s"))
		if len(all) != young+3 { // one expired base, and the two records that name bases
			t.Errorf("%d records are kept for %d answers", len(all), young)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

type fixedRule bool

func (r fixedRule) MayFree(string, string, time.Duration) bool   { return bool(r) }
func (r fixedRule) CoreFrees(string, string, time.Duration) bool { return bool(r) }

func (r fixedRule) FreesPruned(string, string, time.Duration, vclock.Dot) bool { return bool(r) }
