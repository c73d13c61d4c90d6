package protocol

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/limits"
	"github.com/causeway-sync/causeway/vclock"
)

// notReadyFailures bounds what a core node that is starting adds to the pause
// before the next request.
const notReadyFailures = 3

// downState is how far the way down is.
type downState uint8

const (
	apart   downState = iota // no attachment
	joining                  // Attach sent, no answer yet
	joined                   // deliveries flow
)

// downlink is the attachment to a core node.
//
// Invariant: credited <= received <= credited + CreditWindow.
type downlink struct {
	state      downState
	peer       string // core node that was asked
	request    uint64
	attachment uint64
	received   uint64
	credited   uint64
	held       []Ingest // received and not handed over, see handOver
	deadline   Instant  // of the request
	heard      Instant
	said       Instant
	retry      Instant       // when apart: not before
	failures   int           // in a row
	quiet      time.Duration // between messages when nothing happens, as agreed; zero: the usual time
	repeated   bool          // the last credit was said again
	written    uint64        // ops of our own since the attach, see Heartbeat
	untold     bool          // the attach had no room for all spaces: written says nothing
	replaced   Instant       // by an attachment of another node of our name; zero: not
	packs      bool          // the core node packs frames
	partitions int           // op streams of the cluster
	cutOff     bool          // the core node has said that it is, see [CutOff]
	inPlace    bool          // what the core node said last, see [InPlace]
	fill       Fill          // likewise
}

func (d *downlink) deadlines(w *earliest, e *Edge) {
	switch {
	case e.core == "" || e.cfg.UploadOnly:
	case d.state == apart:
		w.add(max(d.retry, 1))
	case d.state == joining:
		w.add(d.deadline)
	default:
		w.add(d.lost(e.cfg))
		w.add(d.speaks(e.cfg))
	}
}

func (d *downlink) mustHold() {
	if d.credited > d.received || d.received > d.credited+CreditWindow {
		panic(fmt.Sprintf("protocol: want credited <= received <= credited+%d, have %d, %d",
			CreditWindow, d.credited, d.received))
	}
}

// reset forgets the attachment and makes a new one possible at once.
func (d *downlink) reset(failures int) {
	*d = downlink{failures: failures}
}

func (e *Edge) linkUp(at Instant, core string, out *EdgeOutput) {
	e.rejoin(at, out)
	if !e.link {
		e.link, e.frame = true, FirstFrameBytes
		e.nextAsk = at
		e.forgetConnection()
	}
	e.core = core
	e.down.reset(0)
}

func (e *Edge) linkDown(out *EdgeOutput) {
	if e.down.state == joined {
		out.fact(AttachmentLost{Core: e.down.peer, Reason: "link"})
	}
	e.link = false
	e.required, e.all = e.cfg.StoresRequired, 0 // the core may grow meanwhile
	e.forgetConnection()
	e.down.reset(0)
}

func (e *Edge) newOrigin(at Instant, o vclock.Origin, out *EdgeOutput) {
	if e.cfg.Origin == o {
		return
	}
	before := e.cfg.Origin
	e.cfg.Origin = o
	e.renewals++
	for _, f := range e.own[before] {
		e.touch(f)
		f.former = e.renewals
		e.watchFormer(at, f)
		if f.halted && f.search == nil {
			f.halted = false
			f.next = f.head.Seq + 1 // a core has these numbers; what differs there is made again first
		}
	}
	for _, f := range e.own[o] { // these were taken for formers
		e.touch(f)
	}
	e.rejoin(at, out)
}

func (e *Edge) carry(at Instant, in Carry, out *EdgeOutput) error {
	spaces := sortedNames(in.Spaces)
	for _, s := range spaces {
		if !validName(s) {
			return fmt.Errorf("carry space %.40q: %w", s, ErrMalformed)
		}
	}
	if len(spaces) > MaxSpacesPerNode {
		return fmt.Errorf("carry %d spaces: %w", len(spaces), ErrTooBig)
	}
	if e.cfg.Everything == in.Everything && slices.Equal(e.cfg.Spaces, spaces) {
		return nil
	}
	e.cfg.Everything, e.cfg.Spaces = in.Everything, spaces
	e.rejoin(at, out)
	return nil
}

// rejoin gives an attachment up whose terms have changed, for a new one at once.
func (e *Edge) rejoin(at Instant, out *EdgeOutput) {
	if e.down.state == joined {
		out.send(ToCore, e.down.peer, Detach{Attachment: e.down.attachment})
	}
	e.down.reset(e.down.failures)
	e.down.retry = at
}

// pumpDown does what is due on the way down.
func (e *Edge) pumpDown(at Instant, out *EdgeOutput) {
	if !e.link || e.core == "" || e.cfg.UploadOnly {
		return
	}
	d := &e.down
	switch {
	case d.state == joining && at >= d.deadline:
		e.failed(at, 0, "no answer", out)
	case d.state == joined && at >= d.lost(e.cfg):
		e.lose(at, "silence", out)
	case d.state == joined && at >= d.speaks(e.cfg):
		d.said, d.repeated = at, true
		out.send(ToCredit, d.peer, Heartbeat{Attachment: d.attachment, N: d.credited})
	}
	if d.state == apart && at >= d.retry {
		d.state, d.peer = joining, e.core
		d.request = e.rng.Uint64() | 1
		e.doubles.note(d.request)
		d.deadline = at.Later(e.attachTimeout(d.failures))
		out.send(ToCore, d.peer, e.attachment(out))
	}
}

// attachTimeout is longer with each failure: the round trip may be longer than we thought.
func (e *Edge) attachTimeout(failures int) time.Duration {
	return e.cfg.AttachTimeout << min(failures, maxAttachDoublings)
}

// attachment builds an Attach from the heads that the store holds now.
func (e *Edge) attachment(out *EdgeOutput) Attach {
	a := Attach{
		Request: e.down.request, Node: e.cfg.Node, Instance: e.cfg.Instance, Cluster: e.cfg.Cluster,
		Origin: e.cfg.Origin, Everything: e.cfg.Everything, Quiet: e.cfg.Quiet, History: e.cfg.History, ManyFrames: true,
		SparseFrom: e.sparseFrom(),
	}
	var others []string
	for _, f := range e.allFeeds() {
		if _, named := slices.BinarySearch(e.cfg.Spaces, f.Space); !named && (f.own || e.cfg.Everything) {
			others = append(others, f.Space)
		}
	}
	room := e.cfg.Limits.Of(limits.FeedsPerAttach, MaxFeedsPerAttach)
	var left []string
	for _, name := range slices.Concat(e.cfg.Spaces, sortedNames(others)) { // those carried come first if room is short
		if !e.compares(name) {
			continue
		}
		if e.cfg.Limits.Full(limits.SpacesPerNode, len(a.Spaces), MaxSpacesPerNode) {
			left = append(left, name)
			continue
		}
		s, whole := e.show(name, room)
		if e.cfg.Limits.Note(limits.FeedsPerAttach, !whole) {
			left = append(left, name)
		}
		if whole || !s.Left {
			room -= len(s.Feeds)
			a.Spaces = append(a.Spaces, s)
		}
	}
	a.Spaces = e.withUnconfirmed(a.Spaces, others)
	slices.SortFunc(a.Spaces, func(s, t SpaceHeads) int { return strings.Compare(s.Space, t.Space) })
	if e.down.written, e.down.untold = 0, len(left) > 0; len(left) > 0 {
		out.fact(SpacesLeftOut{Spaces: left})
	}
	return a
}

// show gives what an attach says of a space, in at most so many feeds. If they are not all, the core delivers the
// others again: our own are listed first, then the longest.
func (e *Edge) show(space string, room int) (s SpaceHeads, whole bool) {
	s = SpaceHeads{Space: space, Left: !e.carries(space)}
	s.Feeds = e.headsOf(space, s.Left)
	if !s.Left && e.cfg.Checkpoint != nil {
		c := e.cfg.Checkpoint(space, OpsOf(s.Feeds))
		if short := c.Shorten(s.Feeds); len(short) < len(s.Feeds) && len(short) <= room {
			s.Feeds, s.Checkpoint, s.Known = short, c.ID, c.Known()
		}
	}
	if len(s.Feeds) <= room {
		return s, true
	}
	weight := func(h OriginHead) vclock.Seq {
		if h.Origin.Node() == e.cfg.Node {
			return MaxSeq + h.Seq
		}
		return h.Seq
	}
	slices.SortStableFunc(s.Feeds, func(a, b OriginHead) int { return cmp.Compare(weight(b), weight(a)) })
	s.Feeds = s.Feeds[:room]
	slices.SortStableFunc(s.Feeds, func(a, b OriginHead) int { return cmp.Compare(a.Origin, b.Origin) })
	return s, false
}

// carries reports whether deliveries of a space are taken.
func (e *Edge) carries(space string) bool {
	_, ok := slices.BinarySearch(e.cfg.Spaces, space)
	return ok || e.cfg.Everything
}

// headsOf gives the heads of all feeds of a space, or of our own.
func (e *Edge) headsOf(space string, own bool) []OriginHead {
	var heads []OriginHead
	for _, f := range e.feedsOf(space) {
		if f.head.Seq > 0 && (f.own || !own) {
			heads = append(heads, OriginHead{Origin: f.Origin, Head: f.head})
		}
	}
	return heads
}

func (e *Edge) attached(at Instant, m Attached, out *EdgeOutput) error {
	d := &e.down
	if d.state != joining || m.Request != d.request {
		out.fact(Ignored{"attached", "old request"})
		if d.state == joining && slices.Contains(e.doubles.ours, m.Request) {
			// The link is slow, and the answer to the present request queues behind the deliveries for
			// this one. A further request would only lengthen that queue.
			d.deadline = max(d.deadline, at.Later(e.attachTimeout(d.failures+1)))
		}
		e.answered(at, m, out)
		return nil
	}
	if err := check(m); err != nil {
		return fmt.Errorf("attached: %w", err)
	}
	d.state, d.attachment, d.received, d.credited = joined, m.Attachment, 0, 0
	d.heard, d.said, d.quiet, d.partitions = at, at, m.Quiet, m.Partitions
	d.packs, e.packs = m.Packs, e.packs || m.Packs && e.cfg.Packs
	e.doubles.note(m.Attachment)
	e.required, e.all = m.StoresRequired, m.Stores
	behind := e.behind(m)
	out.fact(AttachGranted{Core: d.peer, Attachment: m.Attachment, Stores: m.Stores, Required: m.StoresRequired,
		Partitions: m.Partitions, Behind: behind, Unshown: e.unshown(m),
		Unlisted: m.Unlisted, Retention: m.Retention, InPlace: m.InPlace, Fill: m.Fill})
	d.inPlace, d.fill = m.InPlace, m.Fill
	known := e.present(m.Store, m.Incarnation, out)
	e.confirmAnew(out)
	for _, s := range m.Spaces {
		e.forgotten(s, out)
		e.compareSpace(at, s, m, known, out)
	}
	for _, b := range behind { // clients may see these ops ahead of their spaces
		if b.Origin.Node() != e.cfg.Node {
			e.storeShows(m.Store, b.Feed, b.Seq, out)
		}
	}
	e.untold(at, m, out)
	e.region.fresh = false
	return nil
}

// untold sends up feeds in spaces for which there was no room in an attach or its answer,
// unless the stream has them: the core may have lost them. That includes the unconfirmed feeds
// of released spaces, whose erased sessions would else never be purged.
func (e *Edge) untold(at Instant, m Attached, out *EdgeOutput) {
	crowded := e.down.untold || m.Unlisted > 0
	for _, f := range e.allFeeds() {
		_, told := slices.BinarySearchFunc(m.Spaces, f.Space, SpaceState.compare)
		if !told && (f.own || e.carries(f.Space) || crowded && e.unconfirmed(f)) {
			e.touch(f)
			if e.region.fresh && e.compares(f.Space) {
				e.storeLacks(at, f, 0, out)
			}
			e.lacking(at, f, 0, out)
		}
	}
}

// forgotten notes that a core holds a feed of the origin that we write under
// and of which we hold nothing: our storage was restored to before its first op.
// The core does not deliver it, because who writes a feed is thought to have it.
// Those of our former origins it delivers.
func (e *Edge) forgotten(s SpaceState, out *EdgeOutput) {
	for _, theirs := range s.Feeds {
		feed := Feed{Space: s.Space, Origin: theirs.Origin}
		if e.feeds[feed] != nil || theirs.Origin.Node() != e.cfg.Node {
			continue
		}
		e.ahead[feed] = max(e.ahead[feed], theirs.Seq)
		if theirs.Origin == e.cfg.Origin && theirs.Seq > 0 {
			out.fact(Regressed{Feed: feed, Theirs: theirs.Seq})
		}
	}
}

// behind lists what a core holds beyond us and sends: not what it has of spaces
// that we do not carry, nor of feeds in which it holds other content.
func (e *Edge) behind(m Attached) []FeedSeq {
	var list []FeedSeq
	for _, s := range m.Spaces {
		if !e.carries(s.Space) {
			continue
		}
		for _, theirs := range s.Feeds {
			f := e.feeds[Feed{Space: s.Space, Origin: theirs.Origin}]
			switch {
			case f == nil && theirs.Seq > 0, f != nil && theirs.Seq > f.head.Seq &&
				(theirs.Common.Seq != f.head.Seq || theirs.Common.Chain == f.head.Chain):
				list = append(list, FeedSeq{Feed{s.Space, theirs.Origin}, theirs.Seq})
			}
		}
	}
	return list
}

// unshown lists the spaces that we carry by name and of which an answer says nothing.
func (e *Edge) unshown(m Attached) []string {
	var list []string
	for _, space := range e.cfg.Spaces {
		_, shown := slices.BinarySearchFunc(m.Spaces, space, SpaceState.compare)
		if !shown {
			list = append(list, space)
		}
	}
	return list
}

// compareSpace takes a core's heads of a space: as receipts for our feeds, as a
// test for forks, and as a list of what the core lacks.
func (e *Edge) compareSpace(at Instant, s SpaceState, m Attached, known bool, out *EdgeOutput) {
	for _, f := range e.feedsOf(s.Space) {
		e.touch(f)
		var theirs FeedState
		if j, ok := slices.BinarySearchFunc(s.Feeds, f.Origin, func(t FeedState, o vclock.Origin) int {
			return Feed{Origin: t.Origin}.Compare(Feed{Origin: o})
		}); ok {
			theirs = s.Feeds[j]
		}
		f.shown = max(f.shown, theirs.Seq)
		e.storeLacks(at, f, theirs.Seq, out)
		if !e.carries(s.Space) && !f.own { // the attach did not show the feeds of others, so there is no chain to compare
			e.storeShows(m.Store, f.Feed, min(theirs.Seq, f.head.Seq), out)
		}
		if theirs.Common.Seq <= f.head.Seq && known {
			e.claim(at, f, claim{Head: theirs.Common, kind: held, store: m.Store, incarnation: m.Incarnation,
				hidden: f.own && theirs.Folded}, out)
		}
		switch {
		case theirs.Seq > f.head.Seq:
			e.regressed(f, theirs.Seq, out)
		case f.own && known && theirs.Seq > theirs.Common.Seq: // we wrote since we asked, and the core had ops there
			e.claim(at, f, claim{Head: theirs.Head, kind: held, store: m.Store, incarnation: m.Incarnation}, out)
		}
		e.lacking(at, f, theirs.Seq, out)
	}
}

func (e *Edge) refused(at Instant, m Refused, out *EdgeOutput) {
	d := &e.down
	if d.state != joining || m.Request != d.request {
		out.fact(Ignored{"refused", "old request"})
		return
	}
	e.failed(at, m.Code, m.Detail, out)
	switch {
	case m.Code == CodeFencedOrigin:
		out.fact(Fenced{Origin: e.cfg.Origin})
	case m.Code == CodeNotReady: // it answers, and will be ready soon
		d.failures = min(d.failures, notReadyFailures)
	case m.Code.lasting():
		d.retry = at.Later(e.cfg.BackoffMax/2 + e.backoff(20)/2)
	}
	if m.RetryAfter > 0 {
		d.retry = max(d.retry, at.Later(min(m.RetryAfter, 10*e.cfg.BackoffMax)))
	}
}

// failed ends a request without an attachment.
func (e *Edge) failed(at Instant, code Code, detail string, out *EdgeOutput) {
	core, failures := e.down.peer, e.down.failures+1
	e.down.reset(failures)
	e.down.retry = at.Later(e.backoff(failures))
	out.fact(AttachFailed{Core: core, Code: code, Detail: detail, Failures: failures})
}

// lose gives an attachment up. The first time after progress the next one
// follows at once.
func (e *Edge) lose(at Instant, reason string, out *EdgeOutput) {
	d := &e.down
	out.fact(AttachmentLost{Core: d.peer, Reason: reason})
	out.send(ToCore, d.peer, Detach{Attachment: d.attachment})
	failures := d.failures
	d.reset(failures + 1)
	d.retry = at
	if failures > 0 || reason == "ingest" {
		d.retry = at.Later(e.backoff(failures + 1))
	}
}

// delivered takes a numbered message of the attachment.
func (e *Edge) delivered(at Instant, attachment, n uint64, in Ingest, out *EdgeOutput) {
	d := &e.down
	switch {
	case d.state != joined || attachment != d.attachment:
		out.fact(Ignored{"deliver", "old attachment"})
	case n <= d.received:
		out.fact(Ignored{"deliver", "duplicate"})
	case n > d.received+1 || d.received-d.credited >= CreditWindow:
		e.lose(at, "gap", out)
	default:
		d.received, d.heard = n, at
		d.held = append(d.held, in)
	}
}

// handOver passes on what was delivered, unless a feed of our own may differ from
// the core's. Ops of others that follow the core's content name it by numbers
// which are those of our ops here. Whoever wrote on top of that would edit a text
// that nobody else has. When the feed is put right, deliveries begin anew.
func (e *Edge) handOver(out *EdgeOutput) {
	if d := &e.down; len(d.held) > 0 && len(e.work.differing) == 0 {
		for _, in := range d.held {
			for i := range in.Frames {
				if f := &in.Frames[i]; f.Origin.Node() != e.cfg.Node {
					e.storeShows(d.peer, f.Feed, f.To(), out)
				}
			}
		}
		out.Ingest, d.held = append(out.Ingest, d.held...), nil
	}
}

func (e *Edge) heartbeat(at Instant, m Heartbeat, out *EdgeOutput) {
	d := &e.down
	if d.state == joined && m.Attachment == d.attachment {
		e.hearOfStreams(at, m, out)
		e.hearInPlace(m.InPlace, out)
	}
	switch {
	case d.state != joined || m.Attachment != d.attachment:
		out.fact(Ignored{"heartbeat", "old attachment"})
		e.overheard(at, m.Attachment, out)
	case m.N > d.received:
		e.lose(at, "gap", out)
	case m.Written > d.written && !d.untold:
		// Another process writes under our origin, or did: a copy of our storage. Nobody
		// else tells us, if the receipts of its ops got lost.
		e.lose(at, "written elsewhere", out)
	default:
		d.heard = at
		e.hearFill(at, m.Fill, out)
	}
}

func (e *Edge) detached(at Instant, m Detach, out *EdgeOutput) {
	if e.down.state == joined && m.Attachment == e.down.attachment {
		e.lose(at, "detached", out)
	}
}

// ingested returns credit for a delivery that is durable.
func (e *Edge) ingested(at Instant, in Ingested, out *EdgeOutput) error {
	d := &e.down
	switch {
	case d.state != joined || in.Attachment != d.attachment:
		out.fact(Ignored{"ingested", "old attachment"})
		if d.state != apart && in.Of != nil { // the attach did not tell of it, and who delivered it may have lost it
			for _, f := range in.Of.Frames {
				e.brought(at, Brought{Feed: f.Feed, From: f.From})
			}
		}
	case in.N != d.credited+1 || in.N > d.received:
		return fmt.Errorf("ingested %d after %d of %d: %w", in.N, d.credited, d.received, ErrDisorder)
	case in.Err != nil:
		e.noteSparse(in)
		e.lose(at, "ingest", out)
	default:
		e.noteSparse(in)
		d.credited, d.failures, d.said, d.repeated = in.N, 0, at, false
		out.send(ToCredit, d.peer, Credit{Attachment: d.attachment, N: in.N})
		e.askReturned(in.Of, out)
	}
	return nil
}

// askReturned asks the stores for receipts for the feeds of our earlier origins that a delivery has brought back. Without
// these the feeds would go up one after the other, and what we write now would wait for them all.
func (e *Edge) askReturned(in *Ingest, out *EdgeOutput) {
	if in == nil {
		return
	}
	var feeds []Feed
	for i := range in.Frames {
		if f := e.feeds[in.Frames[i].Feed]; f != nil && f.own && f.released < f.head.Seq && !slices.Contains(feeds, f.Feed) {
			feeds = append(feeds, f.Feed)
		}
	}
	if len(feeds) > 0 {
		out.send(ToAllCores, "", HeadsAsk{Node: e.cfg.Node, Feeds: feeds})
	}
}
