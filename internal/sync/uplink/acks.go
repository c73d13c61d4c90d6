package uplink

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/sync/ingest"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// keptAcks stores how far the core has confirmed the feeds of other nodes, so that an edge which starts offline knows its
// backlog. At an edge with neighbours each feed has a record. At other edges a feed without a record came from the core.
type keptAcks struct {
	stored map[protocol.Feed]vclock.Seq
	due    Cursors
}

// MarkUnconfirmed records that the core has confirmed nothing of another node's feed. It is called before an uplink starts.
func MarkUnconfirmed(tx session.Tx, f protocol.Feed) error {
	return feedheads.KeepConfirmation(tx, protocol.FeedSeq{Feed: f})
}

// loadAcks sets Released for the feeds of other nodes that the store holds at the start.
func (u *Uplink) loadAcks(r session.Reader, held []protocol.Persisted) (err error) {
	u.kept.stored, err = readAcks(r, held, u.cfg.Machine.Node, u.cfg.Machine.Near)
	return err
}

// readAcks sets Released for the feeds of other nodes. It returns the numbers of the feeds whose records are to be kept up.
func readAcks(r session.Reader, held []protocol.Persisted, node string, near bool) (map[protocol.Feed]vclock.Seq, error) {
	records, err := feedheads.Confirmations(r)
	damaged := errors.Is(err, session.ErrCorrupt) // the next attach confirms all feeds again
	if err != nil && !damaged {
		return nil, err
	}
	stored := records
	if near { // each confirmation gets a record, also that of a feed which is not listed here
		stored = map[protocol.Feed]vclock.Seq{}
	}
	for i := range held {
		p := &held[i]
		switch seq, kept := records[p.Feed]; {
		case p.Origin.Node() == node:
		case kept || damaged || near:
			p.Released, stored[p.Feed] = min(seq, p.Seq), seq
		default:
			p.Released = p.Seq
		}
	}
	return stored, nil
}

// ConfirmedFeeds lists the feeds in an edge's store of which a core has confirmed ops, by space. near says that the edge
// syncs with neighbours.
func ConfirmedFeeds(r session.Reader, node string, near bool) (feeds []protocol.Feed, err error) {
	held, err := feedheads.EdgeStartOf(r, "")
	if err != nil {
		return nil, err
	}
	if _, err := readAcks(r, held, node, near); err != nil {
		return nil, err
	}
	for _, p := range held {
		if p.Released > 0 {
			feeds = append(feeds, p.Feed)
		}
	}
	return feeds, nil
}

// acked tells the host that the core's quorum has a feed up to a number.
func (u *Uplink) acked(a protocol.FeedSeq) {
	if u.unproven != nil && a.Space >= u.unproven.from {
		u.unproven.Note(protocol.FeedSeq{Feed: a.Feed, Seq: max(a.Seq, u.unproven.seqs[a.Feed])})
		return
	}
	u.host.Acked(a)
	if _, kept := u.kept.stored[a.Feed]; kept || u.cfg.Machine.Near && a.Origin.Node() != u.cfg.Machine.Node {
		u.kept.due.Note(a)
	}
}

// noteAcks passes on the confirmations of a step. While the link was down the core may have been restored, and may lack the
// causes of a write that it confirms now. Another region may lack them too. Only the answer to an attach tells that, so an
// edge holds the confirmations of a space back until that space is answered.
func (u *Uplink) noteAcks(in protocol.EdgeInput, out *protocol.EdgeOutput) {
	_, doubt := in.(protocol.LinkUp)
	if region, is := in.(protocol.InRegion); is {
		doubt, u.region = region.Name != u.region, region.Name
	}
	if doubt && u.atEdge() {
		u.unproven = cmp.Or(u.unproven, &heldAcks{})
		u.unproven.from = ""
	}
	for _, a := range out.Unacked {
		u.host.Unacked(a)
		if u.unproven != nil && u.unproven.seqs[a.Feed] > a.Seq {
			u.unproven.Note(a)
		}
	}
	for _, f := range out.Facts {
		switch f := f.(type) {
		case protocol.AttachGranted:
			u.releaseAcks(f.Unanswered)
		case protocol.PartAnswered:
			u.releaseAcks(f.Unanswered)
		}
	}
	for _, r := range out.Released {
		u.cursors.Note(r)
		u.host.Released(r)
		u.acked(r) // the stream may never say so: a neighbour carried it there, or we did before a restart
	}
	for _, a := range out.Acked {
		u.acked(a)
	}
}

// heldAcks are the confirmations that wait for the answer to an attach.
type heldAcks struct {
	Cursors
	from string // the spaces before this one are answered
}

// releaseAcks passes on the held confirmations of the spaces that are answered.
func (u *Uplink) releaseAcks(rest protocol.Unanswered) {
	held := u.unproven
	if held == nil {
		return
	}
	held.from = rest.From
	if rest.None() {
		u.unproven = nil
	}
	for _, a := range held.Take() {
		u.acked(a)
	}
}

// endsList reports whether a fact tells of the answer to the last part of an attach.
func endsList(f protocol.Fact) bool {
	switch f := f.(type) {
	case protocol.AttachGranted:
		return f.Unanswered.From == ""
	case protocol.PartAnswered:
		return f.Unanswered.From == ""
	}
	return false
}

func isGrant(f protocol.Fact) bool {
	_, is := f.(protocol.AttachGranted)
	return is
}

// keepAcks stores the confirmations that have changed. The next attach makes up for those that a crash loses.
func (u *Uplink) keepAcks() {
	if u.kept.stored == nil { // not an edge, or not started
		return
	}
	for _, a := range u.machine.Unconfirmed() {
		u.kept.due.Note(a)
	}
	var changed []protocol.FeedSeq
	keep := u.host.KeepLater
	for _, a := range u.kept.due.Take() {
		seq, kept := u.kept.stored[a.Feed]
		if kept && seq == a.Seq {
			continue
		}
		if !kept || a.Seq < seq { // the core lacks ops, and a start after a crash must not take them for confirmed
			keep = u.host.Keep
		}
		u.kept.stored[a.Feed] = a.Seq
		changed = append(changed, a)
	}
	for part := range slices.Chunk(changed, ingest.MaxEdgeIngestOps) {
		keep("what the core has confirmed", func(tx session.Tx) error {
			for _, a := range part {
				if err := feedheads.KeepConfirmation(tx, a); err != nil {
					return err
				}
			}
			return nil
		})
	}
}

// Cursors collects how far feeds were released until the cursors are kept. The
// zero value is ready.
type Cursors struct{ seqs map[protocol.Feed]vclock.Seq }

// Note takes down a release.
func (c *Cursors) Note(r protocol.FeedSeq) {
	if c.seqs == nil {
		c.seqs = make(map[protocol.Feed]vclock.Seq)
	}
	c.seqs[r.Feed] = r.Seq
}

// Take gives what was noted since the last call, by space and origin.
func (c *Cursors) Take() []protocol.FeedSeq {
	if len(c.seqs) == 0 {
		return nil
	}
	list := make([]protocol.FeedSeq, 0, len(c.seqs))
	for _, f := range slices.SortedFunc(maps.Keys(c.seqs), protocol.Feed.Compare) {
		list = append(list, protocol.FeedSeq{Feed: f, Seq: c.seqs[f]})
	}
	clear(c.seqs)
	return list
}

// KeepCursors persists how far the outbox is released, so that a restart knows
// it without asking. Losing the last ones only costs a question.
func KeepCursors(tx session.Tx, list []protocol.FeedSeq) error {
	for _, k := range list {
		if err := replica.KeepReleased(tx, k.Feed, k.Seq); err != nil {
			return err
		}
	}
	return nil
}

// storeHeads is how far the core stores have said that they hold feeds. One store is not enough to leave contents
// there: it may be the only one that has an op, and lose it.
type storeHeads struct {
	required int // stores; zero: not known yet
	heads    map[protocol.Feed]map[string]vclock.Seq
	wanted   map[protocol.Feed]bool // to be asked for
}

// note takes down the receipts in an input, and how many are needed.
func (s *storeHeads) note(in protocol.EdgeInput, facts []protocol.Fact) {
	for _, f := range facts {
		switch f := f.(type) {
		case protocol.AttachGranted:
			s.required = f.Required
		case protocol.StoreReplaced:
			for _, stores := range s.heads {
				delete(stores, f.Store)
			}
		}
	}
	got, _ := received[protocol.Receipts](in)
	for _, r := range got.Receipts {
		if stores := s.heads[r.Feed]; stores != nil && len(stores) < protocol.MaxStores {
			stores[r.Store] = r.Seq
		}
	}
}

// Stored reports whether as many core stores hold an op as release an outbox. If that is not known, they are asked
// with the next [Uplink.Tick].
//
// It reports false while a delivery of the space may be due. A delivery that repeats a message in a stub fails, has the
// stub fetched, and comes again after a pause. The sweep must not leave the fetched messages out again before that.
func (u *Uplink) Stored(space string, d vclock.Dot) bool {
	s, f, count := &u.stores, protocol.Feed{Space: space, Origin: d.Origin}, 0
	for _, seq := range s.heads[f] { // in any order
		if seq >= d.Seq {
			count++
		}
	}
	if s.required > 0 && count >= s.required {
		return !u.Availability.takes(space) || u.Availability.CatchUp(space).Level
	}
	if s.heads == nil {
		s.heads, s.wanted = map[protocol.Feed]map[string]vclock.Seq{}, map[protocol.Feed]bool{}
	}
	s.wanted[f] = true
	if s.heads[f] == nil {
		s.heads[f] = map[string]vclock.Seq{}
	}
	return false
}

// askStores asks the core stores for the heads that [Uplink.Stored] lacked.
func (u *Uplink) askStores() {
	if u.core == "" {
		return
	}
	feeds := slices.SortedFunc(maps.Keys(u.stores.wanted), protocol.Feed.Compare)
	clear(u.stores.wanted)
	for part := range slices.Chunk(feeds, protocol.MaxFeedsPerAsk) {
		u.host.Send(protocol.Send{Place: protocol.ToAllCores, Message: protocol.HeadsAsk{Node: u.cfg.Machine.Node, Feeds: part}})
	}
}
