package redisapi

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/timesync"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

// site is a node with a store of its own.
type site struct {
	*syncfixture.Peer
	t     *testing.T
	known viewCache
	clock Server
}

func newSite(t *testing.T, name string) *site {
	s := &site{Peer: syncfixture.NewPeer(t, name), t: t}
	s.WallTime = uint64(time.Now().UnixMilli())
	return s
}

type siteCommit struct {
	session.Tx
	s *site
}

func (c siteCommit) Write(cmd session.Command) (writes.Answer, error) {
	now := c.s.Moment()
	if dispute := c.s.clock.ClockDispute; dispute != nil { // the site has a time source
		now = timesync.NowAt(clocksync.Moment{Time: clocksync.Nanos(now.Wall * 1e6), Trust: clocksync.Synced, Offset: dispute()})
	}
	return writes.WriteIn(c.Tx, c.s.Rep, now, cmd)
}

// run runs commands that are separated by commas, and returns the last reply.
func (s *site) run(lines string) string {
	s.t.Helper()
	var reply any
	for line := range strings.SplitSeq(lines, ",") {
		var args [][]byte
		for word := range strings.FieldsSeq(line) {
			args = append(args, []byte(word))
		}
		s.MustUpdate(func(tx session.Tx) (err error) {
			run := &txn{Reader: tx, w: siteCommit{tx, s}, space: syncfixture.Space, views: &s.known, origin: s.Rep.Origin(), memory: &meter{}}
			run.now, run.doubt = s.clock.now()
			reply, err = commands[string(args[0])].do(run, args[1:])
			return err
		})
	}
	if b, is := reply.([]byte); is {
		return string(b)
	}
	return fmt.Sprint(reply)
}

func (s *site) sync(other *site) {
	s.TakeAll(other.Peer)
	other.TakeAll(s.Peer)
}

func TestDeletionBesideAnIncrement(t *testing.T) {
	t.Parallel()
	const shared = "agents:session:s"
	for _, c := range []struct{ before, here, there, after, want string }{
		{"incrby k 1000", "del k", "incr k", "get k", "1"},
		{"incrby k 1000", "getdel k", "incr k", "incr k", "2"},
		{"incrby k 1000", "del k, incrby k 5", "incr k", "get k", "6"},
		{"incrby k 1000", "del k, set k 5", "incr k", "get k", "6"},
		{"incrby k 1000", "del k, incr k, del k", "incr k", "get k", "1"},
		{"incrby k 1000", "del k", "del k, incr k", "get k", "1"},
		{"incrby k 1000", "set k 0", "del k, incr k", "get k", "1"},
		{"incrby k 1000", "del k", "set k 7, incr k", "get k", "8"},
		{"incrby k 1000", "del k", "get k", "exists k", "0"},
		{"incrby k 1000", "del k", "get k", "incr k", "1"},
		{"hincrby k f 1000", "del k", "hincrby k f 1", "hget k f", "1"},
		{"hincrby k f 1000, hincrby k g 9", "hdel k f, hdel k g", "hincrby k f 1", "hget k f", "1"},
		{"hset S f v, incrby S:counter 1000", "del S:counter", "incr S:counter", "get S:counter", "1"},
	} {
		here, there := newSite(t, "edge-1"), newSite(t, "edge-2")
		run := func(s *site, lines string) string { return s.run(strings.ReplaceAll(lines, "S", shared)) }
		run(there, c.before)
		here.sync(there)
		run(here, c.here)
		run(there, c.there)
		here.sync(there)
		if a, b := run(here, c.after), run(there, c.after); a != c.want || b != c.want {
			t.Errorf("%+v: the sites have %s and %s", c, a, b)
		}
	}
}

// A site that is cut off adds to a count that expires or is cleared elsewhere. The removed count must not come back.
func TestRemovedCountStaysRemoved(t *testing.T) {
	t.Parallel()
	lapse := func(s *site, key string) {
		s.run("expire " + key + " 60")
		s.setTime(time.Now().Add(time.Hour), clocks{})
	}
	clear := func(s *site, name string) { s.Must(name, session.ClearSession{}) }
	const shared = "agents:session:s"
	for name, c := range map[string]struct {
		before, key, add, read string
		remove                 func(*site, string)
	}{
		"expiry":           {"incrby k 50", "k", "incr k", "get k", lapse},
		"expiry of a hash": {"hincrby k f 50", "k", "hincrby k f 1", "hget k f", lapse},
		"expiry in a shared session": {"hset " + shared + " f v, incrby " + shared + ":counter 50", shared + ":counter",
			"incr " + shared + ":counter", "get " + shared + ":counter", lapse},
		"clearing":           {"incrby k 50", "k", "incr k", "get k", clear},
		"clearing of a hash": {"hincrby k a/b 50", "k", "hincrby k a/b 1", "hget k a/b", clear},
		"two clearings":      {"incrby k 50", "k", "incr k", "get k", func(s *site, name string) { clear(s, name); clear(s, name) }},
	} {
		office, shop := newSite(t, "edge-1"), newSite(t, "edge-2")
		shop.run(c.before)
		office.sync(shop)
		c.remove(office, c.key)
		if got := office.run(c.add); got != "1" {
			t.Errorf("%s: the next period begins at %s", name, got)
		}
		shop.setTime(time.UnixMilli(int64(office.WallTime)+1000), clocks{})
		shop.run(c.add)
		office.sync(shop)
		if a, b := office.run(c.read), shop.run(c.read); a != "2" || b != "2" {
			t.Errorf("%s: the sites count %s and %s, want 2", name, a, b)
		}
	}
}

func TestDeletionOfAnOlderNodesTally(t *testing.T) {
	t.Parallel()
	here, old := newSite(t, "edge-1"), newSite(t, "edge-2")
	add := func(n int) {
		old.Must("k", session.PatchContext{Patch: fmt.Appendf(nil, `{"redis":{"key":{"added":{%q:"%d"}}}}`, old.Rep.Origin(), n)})
		here.sync(old)
	}
	old.Must("k", session.OpenSession{})
	add(1000)
	here.run("del k")
	here.sync(old)
	add(1)
	if got := here.run("get k"); got != "1" {
		t.Errorf("the counter began again at %s", got)
	}
}

func TestNotesOfDeletionsAreBounded(t *testing.T) {
	t.Parallel()
	here, there := newSite(t, "edge-1"), newSite(t, "edge-2")
	there.run("hincrby k back 1000")
	here.sync(there)
	here.run("hdel k back")
	there.run("hincrby k back 1")
	fields := make([]string, maxDeletions)
	for i := range fields {
		fields[i] = fmt.Sprint(i)
		there.run("hincrby k " + fields[i] + " 1")
	}
	here.sync(there)
	here.run("hdel k " + strings.Join(fields, " "))
	here.sync(there)
	there.MustView(func(r session.Reader) error {
		h, err := (&txn{Reader: r, space: syncfixture.Space, views: &viewCache{}}).hold("k")
		if err == nil && len(h.deletions) > maxDeletions {
			t.Errorf("the session has %d notes", len(h.deletions))
		}
		return err
	})
	if got := there.run("hget k back"); got != "1" {
		t.Errorf("the counter that came back is %s", got)
	}
}
