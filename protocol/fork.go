package protocol

import (
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// forkSearch narrows down where our history and the core's part. As a rule that
// is asked of the core node that we are attached to. Where a single store may be
// the one that is wrong, all of them are asked (polled): what as many hold as
// release an outbox is what the core holds.
//
// Invariant: after < at. Both agree up to after; they differ at at, of which a
// single store said so as long as a polled search is not proven.
type forkSearch struct {
	after, at vclock.Seq
	polled    bool
	proven    bool
	votes     []vote // between the bounds; each store has one at a number
	asked     int    // times in a row without progress
	next      Instant
}

// vote is the chain that a store holds at a number.
type vote struct {
	store string
	Head
}

func (s *forkSearch) open() bool {
	return s != nil && (s.after+1 < s.at || s.polled && !s.proven)
}

// wants reports whether a chain at a number narrows the search down.
func (s *forkSearch) wants(n vclock.Seq) bool {
	return n > s.after && (n < s.at || n == s.at && s.polled && !s.proven)
}

// fork halts a feed whose content at a number differs from a core store's.
func (e *Edge) fork(at Instant, f *upFeed, n vclock.Seq, out *EdgeOutput) {
	switch {
	case f.search != nil && f.search.polled:
		return
	case f.search != nil:
		e.narrow(at, f, n, false, out)
		return
	case n <= f.upheld:
		out.fact(Ignored{"chain", "outvoted store"})
		return
	}
	after := max(f.agreed, f.released)
	if after >= n {
		after = 0
	}
	f.halted, f.search = true, &forkSearch{after: after, at: n, next: at}
	if !e.cfg.UploadOnly && (!f.own || n <= f.stored) { // a core store holds what we hold, or may
		f.search.polled, f.search.after = true, 0
	}
	f.claims = nil
	if f.phase == asking {
		f.phase = idle
	}
	e.watchFormer(at, f)
	out.fact(Forked{Feed: f.Feed, Own: f.own, After: f.search.after, At: n})
}

// unseen handles a feed of our own of which a core holds more than we do, and has folded the
// op where ours ends. Our storage was restored, and nobody can tell what we wrote since. So
// all of our ops that no core is known to have count as different, except for those before
// the fold, and those that a neighbour has given back since we asked.
func (e *Edge) unseen(at Instant, f *upFeed, before vclock.Seq, out *EdgeOutput) {
	after := max(before, f.agreed, f.released, f.stored, f.back)
	if f.search != nil || after >= f.head.Seq {
		return
	}
	f.halted, f.search, f.claims = true, &forkSearch{after: after, at: after + 1}, nil
	e.watchFormer(at, f)
	out.fact(Forked{Feed: f.Feed, Own: true, After: after, At: after + 1})
}

// enclosed ends a fork search whose whole range the store has folded. Nobody can tell
// then whether the store has what we hold. As long as only one store differs, that counts
// as a vote for us; otherwise all behind what both are known to have counts as different.
func (e *Edge) enclosed(at Instant, f *upFeed, store string, out *EdgeOutput) {
	s := f.search
	if s.polled && !s.proven {
		e.claim(at, f, claim{Seq: s.at, kind: voted, store: store}, out)
		return
	}
	s.at = s.after + 1
	out.fact(Forked{Feed: f.Feed, Own: f.own, After: s.after, At: s.at})
}

// doubt handles a chain in the stream that is not ours. That alone proves no
// fork: the stores may have refused the frame, as they do with one that was
// published just before the core's content took its place here. So the stores
// are asked. If none of them knows the other content, the feed goes on from
// where the stream is, and they judge what comes.
func (e *Edge) doubt(at Instant, f *upFeed, c claim, out *EdgeOutput) {
	if f.phase != asking || f.attempt != c.attempt {
		return
	}
	f.phase = idle
	if c.Seq <= f.agreed || f.doubts == maxDoubts {
		f.expected, f.doubts = true, 0
		return
	}
	f.doubts++
	f.hold = at.Later(e.cfg.AskEvery)
	out.send(ToAllCores, "", HeadsAsk{Node: e.cfg.Node, Feeds: []Feed{f.Feed}})
}

// maxDoubts is how often the stores are asked about a chain in the stream.
const maxDoubts = 3

// narrow takes one comparison into the search for the fork.
func (e *Edge) narrow(at Instant, f *upFeed, n vclock.Seq, equal bool, out *EdgeOutput) {
	s := f.search
	if !s.open() || s.polled || n <= s.after || n >= s.at {
		return
	}
	if equal {
		s.after = n
	} else {
		s.at = n
	}
	if s.open() {
		s.asked, s.next = 0, at
		return
	}
	out.fact(Forked{Feed: f.Feed, Own: f.own, After: s.after, At: s.at})
}

// vote takes what one core store holds at a number into a polled search.
func (e *Edge) vote(at Instant, f *upFeed, c claim, ours Chain, out *EdgeOutput) {
	s := f.search
	if !s.open() || !s.polled || c.Seq <= s.after || c.Seq > s.at || c.Seq == s.at && s.proven {
		return
	}
	s.votes = slices.DeleteFunc(s.votes, func(v vote) bool { return v.store == c.store && v.Seq == c.Seq })
	s.votes = append(s.votes, vote{c.store, c.Head})
	same := 0
	for _, v := range s.votes {
		if v.Head == c.Head {
			same++
		}
	}
	switch {
	case e.required == 0 || same < e.required:
		return
	case c.Chain != ours:
		s.at, s.proven = c.Seq, true
	case c.Seq == s.at:
		e.uphold(f, out)
		return
	default:
		s.after = c.Seq
	}
	s.votes = slices.DeleteFunc(s.votes, func(v vote) bool { return v.Seq <= s.after || v.Seq >= s.at })
	s.asked, s.next = 0, at
	if !s.open() {
		out.fact(Forked{Feed: f.Feed, Own: f.own, After: s.after, At: s.at})
	}
}

// uphold ends a search: the core holds what we hold, and the store that differs
// will take it over ([Forked] there).
func (e *Edge) uphold(f *upFeed, out *EdgeOutput) {
	f.upheld = f.search.at
	f.halted, f.passed, f.search = false, false, nil
	out.fact(Upheld{Feed: f.Feed, At: f.upheld})
}

// unfounded counts an answer of a core node that holds none of the ops in question. If that lasts, the store that
// differed has given its content up, and the search would never end. The feed goes on then. A store that still
// differs says so in its next receipt.
func (e *Edge) unfounded(f *upFeed, out *EdgeOutput) {
	f.search.asked++
	if f.search.asked > maxPolls {
		f.search.at, f.expected = f.search.after, false
		e.uphold(f, out)
	}
}

// maxPolls is how often stores are asked without an outcome before ops of our
// later origins wait no more for a feed in which the stores differ.
const maxPolls = 5

// askChains asks for chains between the bounds of each search, a few at a time.
func (e *Edge) askChains(at Instant, out *EdgeOutput) {
	if e.down.state != joined {
		return
	}
	for e.work.searches.due(at) {
		f := e.work.searches.take()
		e.touch(f)
		s := f.search
		s.next = at.Later(e.cfg.AttachTimeout)
		if len(f.claims) > 0 {
			continue
		}
		if !s.polled {
			out.send(ToCore, e.down.peer, ChainsAsk{Node: e.cfg.Node, Feed: f.Feed, Seqs: s.between(8)})
			continue
		}
		seqs := s.between(2) // three numbers of five stores fit MaxClaims
		if !s.proven {
			seqs = append(seqs, s.at)
		}
		s.next = at.Later(min(e.cfg.AttachTimeout<<min(s.asked, 10), e.cfg.BackoffMax))
		s.asked++
		f.passed = f.passed || s.asked > maxPolls
		out.send(ToAllCores, "", ChainsAsk{Node: e.cfg.Node, Feed: f.Feed, Seqs: seqs})
	}
}

// between gives at most so many numbers that part the search evenly.
func (s *forkSearch) between(count int) []vclock.Seq {
	var seqs []vclock.Seq
	step := max((s.at-s.after)/vclock.Seq(count+1), 1)
	for n := s.after + step; n < s.at && len(seqs) < count; n += step {
		seqs = append(seqs, n)
	}
	return seqs
}

// askEnd asks a store that holds more of a feed of our own than we do for its chain where
// ours ends. The feed is of an earlier origin: others may have written the rest, on other
// content than ours, and the core node that we are attached to may have got it since.
func (e *Edge) askEnd(f *upFeed, store string, out *EdgeOutput) {
	if f.halted || f.released >= f.head.Seq || store == e.cfg.Node {
		return
	}
	f.ended = f.head.Seq
	out.send(ToCore, store, ChainsAsk{Node: e.cfg.Node, Feed: f.Feed, Seqs: []vclock.Seq{f.ended}})
}

// endTold takes the answer to askEnd, which is the store's receipt up to there.
func (e *Edge) endTold(at Instant, f *upFeed, m Chains, out *EdgeOutput) {
	c := claim{kind: held, store: m.Store, incarnation: m.Incarnation}
	for _, c.Head = range m.Heads {
		if c.Seq == f.ended {
			e.claim(at, f, c, out)
			return
		}
	}
	for _, fold := range m.Folds {
		if fold.Before.Seq < f.ended && f.ended < fold.Last.Seq {
			c.Head, c.hidden = fold.Before, true
			e.claim(at, f, c, out)
			return
		}
	}
}

// ForkSeen says that a delivery has other content of a feed than the store, as their
// chains at a number show. It comes before the [Ingested] of that delivery.
type ForkSeen struct {
	Attachment uint64
	Feed
	At vclock.Seq
}

func (ForkSeen) isEdgeInput() {}

// forkSeen halts a feed that the core node holds otherwise. When we attached it held less
// than we do, or the same.
func (e *Edge) forkSeen(at Instant, in ForkSeen, out *EdgeOutput) {
	f := e.load(in.Feed)
	if f == nil || in.At == 0 || in.At > f.head.Seq || e.down.state != joined || in.Attachment != e.down.attachment {
		out.fact(Ignored{"fork_seen", "old attachment"})
		return
	}
	e.touch(f)
	e.fork(at, f, in.At, out)
}

func (e *Edge) chains(at Instant, m Chains, out *EdgeOutput) {
	f := e.feeds[m.Feed]
	if f != nil && !f.halted && f.ended != 0 && f.ended == f.head.Seq {
		e.touch(f)
		e.endTold(at, f, m, out)
		return
	}
	if f == nil || !f.search.open() || f.search.polled && m.Store == "" {
		out.fact(Ignored{"chains", "not asked for"})
		return
	}
	e.touch(f)
	if !f.search.polled && len(m.Heads)+len(m.Folds) == 0 {
		e.unfounded(f, out)
		return
	}
	kind := compared
	if f.search.polled {
		kind = voted
	}
	heads := slices.Clone(m.Heads)
	for _, fold := range m.Folds {
		heads = append(heads, fold.Before, fold.Last)
	}
	for _, h := range heads {
		if f.search.open() && f.search.wants(h.Seq) {
			e.claim(at, f, claim{Head: h, kind: kind, store: m.Store}, out)
		}
	}
	for _, fold := range m.Folds {
		s := f.search
		if s.open() && len(f.claims) == 0 && fold.Before.Seq <= s.after && fold.Last.Seq >= s.at && !s.wants(fold.Last.Seq) {
			e.enclosed(at, f, m.Store, out)
		}
	}
}
