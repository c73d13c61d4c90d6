package store

import (
	"time"

	"github.com/causeway-sync/causeway/internal/store/kv"
)

// group is a transaction that several requests share. While one is committed the next one runs,
// and reads what the one before it wrote. If that is not written after all, it runs again.
type group struct {
	batch  *kv.Batch
	snap   *snapshot // that the batch reads
	ran    []*request
	riders int // requests that only waited for a commit; see [WithNextCommit]
	full   bool
	stale  bool // it read what was not written

	patience *time.Timer // for further requests; nil until it has waited
	late     bool        // its patience has ended
	gathered int         // so many requests of the queue came in time, and are still to run

	done chan struct{} // closed when it is committed and its requests are answered; guards what follows
	err  error         // nothing of it was written, or the store has failed
	took time.Duration // the commit
}

// writers counts the requests whose callers wait for this commit, and may write again at once.
func (g *group) writers() int { return max(0, len(g.ran)-g.riders) }

// pace is what the last group was like.
type pace struct {
	took     time.Duration // its commit, if it wrote anything
	entries  int           // keys that it wrote
	expected int           // requests in it, and those that had come meanwhile
	until    time.Time     // the next group waits for as many until then
}

// serve carries out first and all that wait behind it, in one or more groups. The last one may
// still be on its way when it returns.
func (s *Store) serve(first *request) {
	s.waiting = append(s.waiting, first)
	for len(s.waiting) > 0 {
		g := s.begin()
		for r := s.next(g); r != nil; r = s.next(g) {
			s.run(g, r)
		}
		s.launch(g)
	}
}

func (s *Store) begin() *group {
	g := &group{done: make(chan struct{})}
	s.land(g)
	if s.flight == nil {
		s.rest(g)
	} else {
		g.snap = s.share(s.flight.snap)
		g.batch = kv.NewBatch(s.flight.batch, s.limits.threshold)
	}
	g.batch.Expect(min(s.pace.entries+s.pace.entries/8, s.limits.entries))
	return g
}

// rest lets a group read what is stored.
func (s *Store) rest(g *group) {
	last := g.snap
	g.snap = s.hold()
	r := s.cache.Reader(reader{store: s, snap: g.snap}, g.snap.number)
	if g.batch == nil {
		g.batch = kv.NewBatch(r, s.limits.threshold)
	} else {
		g.batch.Rest(r)
	}
	if last != nil {
		s.drop(last)
	}
}

// land reports whether no commit is under way, and takes notice of one that has ended. g is the
// group that runs.
func (s *Store) land(g *group) bool {
	if s.flight == nil {
		return true
	}
	select {
	case <-s.flight.done:
	default:
		return false
	}
	f := s.flight
	s.flight = nil
	s.drop(f.snap)
	s.pace.expected = f.writers() + g.writers() + len(s.waiting) + len(s.queue)
	if s.pace.entries = f.batch.Size().Entries; s.pace.entries > 0 {
		s.pace.took = f.took
	}
	s.pace.until = time.Now().Add(min(2*s.pace.took, waitMax))
	if f.err != nil {
		g.stale = g.batch != nil
		return true
	}
	if g.batch != nil {
		s.rest(g)
	}
	return true
}

// next gives the request that runs next in g, nil if it is time to commit: when no other commit is
// under way, and all write who wrote lately, or twice the time has passed that a commit takes.
//
// Writers who are answered write again at once. If a group did not wait for them they would come in
// ever smaller ones, and each commit costs a sync and processor time. A lone writer never waits.
func (s *Store) next(g *group) *request {
	for !g.full && !g.stale && len(g.ran) < s.opt.MaxGroupOps {
		if r := s.nextRider(); r != nil {
			g.riders++
			return r
		}
		free := s.land(g)
		if g.gathered > 0 {
			g.gathered--
			return <-s.queue
		}
		if g.late || free && g.writers() > 0 && s.pace.took > 0 && !time.Now().Before(s.pace.until) {
			return nil
		}
		if len(s.waiting) > 0 {
			r := s.waiting[0]
			s.waiting = s.waiting[1:]
			return r
		}
		select {
		case r := <-s.queue:
			return r
		default:
		}
		missing := min(s.pace.expected, s.opt.MaxGroupOps) - g.writers()
		if free && missing <= 0 {
			return nil
		}
		s.gather(g, max(1, min(missing/2, gatherMax)))
	}
	return nil
}

const (
	waitMax   = 5 * time.Millisecond
	gatherMax = 32
)

// gather waits until n requests are queued. It returns earlier when the commit under way ends, or, if there is none,
// the patience of g.
//
// Requests that run in a row find their code and data in the processor's caches, and share one wake-up. The caller
// asks for at most half of the requests that g still expects, so that little is left to run when the last one comes.
func (s *Store) gather(g *group, n int) {
	var landed <-chan struct{}
	var late <-chan time.Time
	if s.flight != nil {
		landed = s.flight.done
	} else {
		if g.patience == nil {
			g.patience = time.NewTimer(time.Until(s.pace.until))
		}
		late = g.patience.C
	}
	s.wanted.Store(int64(n))
	for waits := true; waits && len(s.queue) < n; {
		select {
		case <-s.gathered:
		case <-landed:
			waits = false
		case <-late:
			waits, g.late = false, true
		}
	}
	s.wanted.Store(0)
	g.gathered = min(n, len(s.queue))
}

// wake is called after a request was queued. It ends [Store.gather] if the queue is long enough.
func (s *Store) wake() {
	if n := s.wanted.Load(); n > 0 && int64(len(s.queue)) >= n {
		s.gathered.Ring()
	}
}

// run lets a request write in g, if there is room.
func (s *Store) run(g *group, r *request) {
	if !r.begin() {
		return
	}
	if err := s.failure(); err != nil {
		r.done <- err
		return
	}
	if r.bulk {
		s.lengthy.Add(1)
		defer s.lengthy.Add(-1)
	}
	mark, alone := g.batch.Mark(), g.batch.Size().Entries == 0
	switch r.err = r.fn(g.batch); {
	case r.err != nil:
		g.batch.Rollback(mark)
	case !s.large(g.batch.Size()):
	case !alone && !r.bulk: // a bulk transaction may take too long to run twice
		g.batch.Rollback(mark)
		s.waiting = append([]*request{r}, s.waiting...) // it runs again in the next group
		g.full = true
		return
	default:
		if r.err = s.admitLarge(g, r); r.err != nil {
			g.batch.Rollback(mark)
		}
	}
	g.batch.Keep()
	g.ran = append(g.ran, r)
	g.full = g.batch.Size().Payload >= s.opt.MaxGroupBytes || s.large(g.batch.Size())
}

// begin takes the request unless its caller has given up.
func (r *request) begin() bool {
	r.ours = r.ours || r.taken.CompareAndSwap(false, true)
	return r.ours
}

// fits reports whether one transaction of Badger holds so much.
func (s *Store) fits(size kv.Size) bool {
	return size.Entries <= s.limits.entries &&
		size.Inline+size.Entries*s.limits.entryBytes <= s.limits.inline
}

// launch begins to commit g, once the commit before it has ended.
func (s *Store) launch(g *group) {
	if g.patience != nil {
		g.patience.Stop()
	}
	if s.flight != nil {
		<-s.flight.done
		s.land(g)
	}
	if g.stale {
		s.waiting = append(g.ran, s.waiting...)
		s.drop(g.snap)
		return
	}
	s.flight = g
	go func() {
		defer close(g.done)
		began := time.Now()
		g.err = s.commitBatch(g.batch)
		g.took = time.Since(began)
		for _, r := range g.ran {
			// A refusal may rest on a write of the same group: if that did not
			// become durable, the refusal means nothing.
			if g.err != nil {
				r.done <- g.err
			} else {
				r.done <- r.err
			}
		}
	}()
}
