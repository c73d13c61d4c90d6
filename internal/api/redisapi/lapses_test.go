package redisapi

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/keyexpiry"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

// readAndMark runs GET as a connection does: it marks the lapses afterwards.
func (s *site) readAndMark(key string) {
	s.MustUpdate(func(tx session.Tx) (err error) {
		run := &txn{Reader: tx, w: siteCommit{tx, s}, space: syncfixture.Space, views: &s.known, origin: s.Rep.Origin(), memory: &meter{}}
		run.now, run.doubt = s.clock.now()
		if _, err = commands["get"].do(run, [][]byte{[]byte(key)}); err != nil {
			return err
		}
		return run.markLapses(run.lapses)
	})
}

// hiddenFromOthers reports whether the readers outside the Redis endpoint leave the key k out.
func (s *site) hiddenFromOthers() (hidden bool) {
	s.MustView(func(r session.Reader) error {
		m, err := session.HeadAt(r, syncfixture.Space, "k")
		if err != nil {
			return err
		}
		now, doubt := s.clock.now()
		check := keyexpiry.Check{Source: &session.Source{Reader: r, Space: syncfixture.Space, Session: "k", Head: m}, Clock: keyexpiry.Clock{Now: now, Doubt: doubt}}
		hidden, err = check.Hides("/" + root + "/" + own + "/string")
		return err
	})
	return hidden
}

func TestNoChangeOfAClockShowsALapsedKey(t *testing.T) {
	t.Parallel()
	const off = 2 * time.Hour
	for name, c := range map[string]struct {
		setBy clocks
		later time.Duration // since the key was set
	}{
		"the true time reaches a clock that was ahead": {clocks{system: off}, off + 10*time.Second},
		"the clock is set back":                        {clocks{}, -off},
	} {
		here, there, began := newSite(t, "edge-1"), newSite(t, "edge-2"), time.Now()
		here.setTime(began, c.setBy)
		here.run("rpush message_store:k hi, set k x ex 60")
		here.setTime(began.Add(2*time.Minute), clocks{})
		here.readAndMark("k")
		there.TakeAll(here.Peer)
		for _, s := range []*site{here, there} {
			s.setTime(began.Add(c.later), clocks{})
			if got := s.run("exists k"); got != "0" || !s.hiddenFromOthers() {
				t.Errorf("%s: the key exists %s times, and is hidden from other readers: %v", name, got, s.hiddenFromOthers())
			}
		}
		if got := here.run("set k y ex 60, get k"); got != "y" {
			t.Errorf("%s: a new value reads %s", name, got)
		}
	}
}

func TestConcurrentDeadlineOutlastsALapse(t *testing.T) {
	t.Parallel()
	here, there, began := newSite(t, "edge-1"), newSite(t, "edge-2"), time.Now()
	here.run("rpush message_store:k hi, set k x ex 60")
	there.TakeAll(here.Peer)
	there.run("expire k 3600")
	here.setTime(began.Add(2*time.Minute), clocks{})
	here.readAndMark("k")
	here.sync(there)
	if got := here.run("get k"); got != "x" {
		t.Errorf("the extended key reads %s", got)
	}
}

func TestReadMarksALapse(t *testing.T) {
	t.Parallel()
	clock := newTestClock()
	m := newMemory(t)
	m.now = clock.now
	address, stop := start(t, &Server{Store: m, clock: clock.now})
	defer stop()
	c := dial(t, address)
	c.expect("RPUSH message_store:k hi", ":1", "SET k x EX 60", "+OK")
	clock.pass(time.Hour)
	c.expect("EXISTS k", ":0")
	clock.pass(-time.Hour)
	c.expect("EXISTS k", ":0")
}
