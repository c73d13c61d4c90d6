package protocol

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/limits"
	"github.com/causeway-sync/causeway/internal/sync/progress"
	"github.com/causeway-sync/causeway/vclock"
)

// attachment is a node that takes deliveries.
//
// Invariant: at most CoreConfig.Window deliveries are in flight; at most one read is under way.
type attachment struct {
	id         uint64
	node       string
	instance   string
	origin     vclock.Origin // under which the node writes: never sent back to it
	everything bool
	issuer     string           // see Attach
	quiet      time.Duration    // between its messages when nothing happens; zero: the usual time
	history    time.Duration    // see Attach
	manyFrames bool             // see Attach
	sparseFrom uint64           // see Attach
	lines      map[string]*line // by space
	due        []*line          // those to read for, in turns
	deliveries progress.Tracker // counts bytes of ops; a Credit confirms them
	window     int              // deliveries sent and not yet credited, at most, unless they are small
	budget     int              // bytes of ops for the next delivery
	timed      uint64           // the delivery whose credit is timed; zero: none
	timedFrom  Instant          // when it was sent
	reading    *line
	lastHeard  Instant
	lastSent   Instant
	queued     bool   // in Core.queue
	written    uint64 // see Heartbeat
}

// line is one space of an attachment.
type line struct {
	space   string
	reached vclock.Vector // what the node holds when it has all that was sent
	missing bool          // there may be more behind reached than the read under way finds
	due     bool          // in attachment.due
}

func (a *attachment) feedGrew(f *coreFeed) {
	l := a.lines[f.Space]
	switch {
	case l == nil || f.head.Seq <= l.reached.At(f.Origin):
	case f.Origin == a.origin:
		a.written += uint64(f.head.Seq - l.reached.At(f.Origin))
		l.reached = l.reached.With(vclock.Dot{Origin: f.Origin, Seq: f.head.Seq})
	default:
		l.missing = true
		a.schedule(l)
	}
}

// schedule gives a line a turn, if there is something to read for it.
func (a *attachment) schedule(l *line) {
	if l.missing && !l.due && l != a.reading {
		l.due = true
		a.due = append(a.due, l)
	}
}

// hasCredit reports whether one more delivery may be sent, of at most so many. Small ones exceed
// the attachment's window as long as they come to less than one full delivery together: each space
// is a delivery of its own, and many small spaces would take minutes over a link with a long delay.
func (a *attachment) hasCredit(most int, l *limits.Set) bool {
	sent, bytes := a.deliveries.InFlight(), a.deliveries.InFlightSize()
	small := bytes+sent*deliveryBytes < FirstFrameBytes && a.deliveries.AllSized() // a driver need not tell the bytes
	if sent < most && small {
		return true
	}
	if sent >= a.window {
		l.Note(limits.CreditWindow, a.window == most)
		l.Note(limits.FirstWindow, a.window < most)
		return false
	}
	return !l.Full(limits.CreditBytes, bytes, CreditBytes)
}

// deliveryBytes is about what a delivery takes on the wire beside its ops.
const deliveryBytes = 512

func compareNode(a *attachment, node string) int { return strings.Compare(a.node, node) }

func (s SpaceState) compare(space string) int { return strings.Compare(s.Space, space) }
func (s SpaceHeads) compare(space string) int { return strings.Compare(s.Space, space) }

// deny gives the reason to refuse an Attach, zero for none.
func (c *Core) deny(in AttachAsked) (code Code, detail string) {
	a := in.Attach
	switch {
	case a.Cluster != c.cfg.Cluster:
		return CodeWrongCluster, "this is cluster " + c.cfg.Cluster
	case !in.Ready:
		return CodeNotReady, "the store is starting or refilling"
	case c.fenced[a.Origin] || in.Fenced:
		return CodeFencedOrigin, "origin " + string(a.Origin) + " wrote one number twice"
	case c.nodes[a.Node] == nil && len(c.attachments) >= cmp.Or(c.cfg.Attachments, MaxAttachments):
		return CodeOverloaded, "too many attachments"
	}
	return 0, ""
}

func (c *Core) attachAsked(at Instant, in AttachAsked, out *CoreOutput) error {
	if err := check(in.Attach); err != nil {
		return fmt.Errorf("attach: %w", err)
	}
	m := in.Attach
	if code, detail := c.deny(in); code != 0 {
		out.send(ToNode, m.Node, Refused{Request: m.Request, Code: code, Detail: detail})
		out.fact(AttachDenied{Node: m.Node, Code: code})
		return nil
	}
	if old := c.nodes[m.Node]; old != nil {
		c.replace(old, m.Instance, out)
	}
	a := &attachment{
		id: c.rng.Uint64() | 1, node: m.Node, instance: m.Instance, origin: m.Origin,
		lines: map[string]*line{}, everything: m.Everything, issuer: m.Issuer, history: m.History, manyFrames: m.ManyFrames, lastHeard: at, lastSent: at,
		window: min(FirstWindow, c.cfg.Window), budget: FirstFrameBytes, quiet: min(m.Quiet, MaxQuiet), sparseFrom: m.SparseFrom,
	}
	c.enrol(a)
	answer := Attached{
		Request: m.Request, Attachment: a.id, Store: c.cfg.Node, Incarnation: c.cfg.Incarnation,
		Stores: c.cfg.Stores, StoresRequired: c.cfg.StoresRequired, Partitions: c.cfg.Partitions,
		Quiet: a.quiet, Packs: c.cfg.Packs, Retention: min(c.cfg.Retention, MaxHistory), InPlace: c.cfg.InPlace, Fill: c.fill,
	}
	room, feeds := MaxMessageBytes-4<<10, 2*c.cfg.Limits.Of(limits.FeedsPerAttach, MaxFeedsPerAttach)
	for _, s := range m.Spaces {
		for _, f := range s.Feeds {
			if feed := (Feed{s.Space, f.Origin}); f.Origin.Node() != m.Node {
				c.claimed(at, feed, f.Seq)
			}
		}
	}
	states := slices.DeleteFunc(c.spacesOf(in), func(s SpaceState) bool { return c.withholds(a, s.Space) })
	for _, s := range states {
		c.openLine(a, m, s)
	}
	slices.SortStableFunc(states, func(s, t SpaceState) int { return m.urgency(s) - m.urgency(t) })
	for _, s := range states {
		if short, ok := in.Short[s.Space]; ok {
			s = short
		}
		if size := stateBytes(s); size <= room && len(s.Feeds) <= feeds && !c.cfg.Limits.Full(limits.SpacesPerNode, len(answer.Spaces), MaxSpacesPerNode) {
			room, feeds = room-size, feeds-len(s.Feeds)
			answer.Spaces = append(answer.Spaces, s)
		}
	}
	answer.Unlisted = min(len(states)-len(answer.Spaces)+in.Partial, MaxCount)
	slices.SortFunc(answer.Spaces, func(s, t SpaceState) int { return strings.Compare(s.Space, t.Space) })
	out.send(ToNode, a.node, answer)
	if c.cutOff {
		out.send(ToNode, a.node, c.heartbeat(a))
	}
	out.fact(NodeAttached{Node: a.node, Attachment: a.id})
	c.checks.setBy(a, at.Later(c.cfg.HeartbeatEvery))
	c.offer(a)
	c.touched = a
	return nil
}

// urgency orders spaces where an answer has no room for all. First come those that the
// attach did not show though the node writes there: its storage may have lost what it
// wrote, and what it writes under its present origin is not delivered to it. Last come
// those that it only compares.
func (m *Attach) urgency(s SpaceState) int {
	i, ok := slices.BinarySearchFunc(m.Spaces, s.Space, SpaceHeads.compare)
	switch {
	case ok && m.Spaces[i].Left:
		return 2
	case ok || !slices.ContainsFunc(s.Feeds, func(f FeedState) bool { return f.Origin == m.Origin }):
		return 1
	}
	return 0
}

// spacesOf gives what is held of each space that the node takes; a space that
// the store does not hold counts as empty.
func (c *Core) spacesOf(in AttachAsked) []SpaceState {
	states := slices.Clone(in.Held)
	for _, s := range in.Attach.Spaces {
		i, ok := slices.BinarySearchFunc(states, s.Space, SpaceState.compare)
		if !ok {
			states = slices.Insert(states, i, SpaceState{Space: s.Space})
		}
	}
	return states
}

// openLine begins to serve a space to a node that carries it, from what it said it
// holds. Feeds in which it holds other content than we do are left out.
func (c *Core) openLine(a *attachment, m Attach, s SpaceState) {
	var theirs []OriginHead
	if i, ok := slices.BinarySearchFunc(m.Spaces, s.Space, SpaceHeads.compare); ok {
		if m.Spaces[i].Left {
			return
		}
		theirs = m.Spaces[i].Feeds
	} else if !m.Everything {
		return
	}
	dots := make([]vclock.Dot, 0, max(len(theirs), len(s.Feeds))) // in order: both lists are
	missing := false
	for _, f := range s.Feeds {
		for len(theirs) > 0 && theirs[0].Origin < f.Origin { // we have nothing of it
			dots, theirs = append(dots, vclock.Dot{Origin: theirs[0].Origin, Seq: theirs[0].Seq}), theirs[1:]
		}
		var t Head
		if len(theirs) > 0 && theirs[0].Origin == f.Origin {
			t, theirs = theirs[0].Head, theirs[1:]
		}
		reached := t.Seq
		switch {
		case t.Seq > 0 && t.Seq == f.Common.Seq && t.Chain != f.Common.Chain:
			reached = MaxSeq
		case f.Origin == m.Origin:
			reached = max(t.Seq, f.Seq)
		}
		missing = missing || f.Seq > reached
		dots = append(dots, vclock.Dot{Origin: f.Origin, Seq: reached})
	}
	for _, t := range theirs {
		dots = append(dots, vclock.Dot{Origin: t.Origin, Seq: t.Seq})
	}
	l := c.addLine(a, s.Space, c.shared(s.Space, vclock.Of(dots...)))
	l.missing = missing
	a.schedule(l)
}

// shared gives what a node holds of a space in the memory of another one that holds the same:
// mostly all do.
func (c *Core) shared(space string, reached vclock.Vector) vclock.Vector {
	if others := c.spaces[space]; len(others) > 0 {
		if same := others[0].lines[space].reached; same.Compare(reached) == vclock.Equal {
			return same
		}
	}
	return reached
}

func (c *Core) addLine(a *attachment, space string, reached vclock.Vector) *line {
	l := &line{space: space, reached: reached}
	a.lines[space] = l
	if !a.everything {
		c.spaces[space] = with(c.spaces[space], a)
	}
	return l
}

// with adds an attachment to a list that ascends by node.
func with(list []*attachment, a *attachment) []*attachment {
	i, _ := slices.BinarySearchFunc(list, a.node, compareNode)
	return slices.Insert(list, i, a)
}

// without takes it out of such a list.
func without(list []*attachment, a *attachment) []*attachment {
	if i, found := slices.BinarySearchFunc(list, a.node, compareNode); found {
		return slices.Delete(list, i, i+1)
	}
	return list
}

// takers returns the attachments to which a space is delivered.
func (c *Core) takers(space string) []*attachment {
	list := slices.Clone(c.spaces[space])
	for _, a := range c.everything {
		if a.lines[space] != nil {
			list = append(list, a)
		}
	}
	return list
}

func (c *Core) enrol(a *attachment) {
	c.attachments[a.id], c.nodes[a.node] = a, a
	c.ring = with(c.ring, a)
	if a.everything {
		c.everything = with(c.everything, a)
	}
}

// replace makes room for a newer attachment of the same node. An instance that
// was replaced before and is back means that two of them run.
func (c *Core) replace(old *attachment, instance string, out *CoreOutput) {
	if old.instance != instance {
		if slices.Contains(c.retired[old.node], instance) {
			out.fact(CloneSuspected{Node: old.node, A: old.instance, B: instance})
		}
		list := c.retired[old.node]
		if c.cfg.Limits.Full(limits.Retired, len(list), MaxRetired) {
			list = slices.Delete(list, 0, 1)
		}
		if !slices.Contains(list, old.instance) {
			list = append(list, old.instance)
		}
		c.retired[old.node] = list
	}
	c.drop(old, "replaced", out)
}

func (c *Core) drop(a *attachment, reason string, out *CoreOutput) {
	out.fact(NodeGone{Node: a.node, Attachment: a.id, Reason: reason})
	delete(c.attachments, a.id)
	delete(c.nodes, a.node)
	c.checks.remove(a)
	c.ring = without(c.ring, a)
	if a.everything {
		c.everything = without(c.everything, a)
	} else {
		c.closeLines(a)
	}
	if a.reading != nil {
		c.reading--
	}
}

// closeLines takes an attachment out of the lists of the spaces that it has named.
func (c *Core) closeLines(a *attachment) {
	for space := range a.lines { // in any order: each for itself
		c.spaces[space] = without(c.spaces[space], a)
		if len(c.spaces[space]) == 0 {
			delete(c.spaces, space)
		}
	}
}

// offer puts an attachment at the end of the queue for reads if there is
// something to read for it and credit to send it.
func (c *Core) offer(a *attachment) {
	if !a.queued && a.reading == nil && a.hasCredit(c.cfg.Window, c.cfg.Limits) {
		a.queued = true
		c.queue = append(c.queue, a)
	}
}

// pumpReads asks for what is missing: attachments in turns, and the spaces of
// each in turns, as far as the bound on reads allows.
func (c *Core) pumpReads(out *CoreOutput) {
	for len(c.queue) > 0 && !c.cfg.Limits.Full(limits.ReadsInFlight, c.reading, MaxReadsInFlight) {
		a := c.queue[0]
		c.queue = c.queue[1:]
		a.queued = false
		if c.attachments[a.id] != a {
			continue
		}
		if len(a.due) > 0 {
			a.reading, a.due = a.due[0], a.due[1:]
			c.reading++
			out.read(a, a.reading)
		}
	}
	if len(c.queue) == 0 {
		c.queue = nil // lets go of the consumed front
	}
}

func (o *CoreOutput) read(a *attachment, l *line) {
	l.missing, l.due = false, false
	o.Missing = append(o.Missing, ReadMissing{Attachment: a.id, Space: l.space, After: l.reached,
		MaxOps: MaxDeliverOps, MaxBytes: a.budget, MaxFrames: a.frames(), History: a.history,
		Sparse: a.sparseFrom > 0 && a.deliveries.Sent()+1 >= a.sparseFrom})
}

// frames gives MaxFrames of the next read. Each read costs a pass over all feeds of its space, so deliveries are filled
// with frames. Not on a link that may be thin: the budget of bytes does not count what a frame takes beside its ops.
func (a *attachment) frames() int {
	if a.manyFrames && a.budget > FirstFrameBytes {
		return MaxDeliverOps
	}
	return 0
}

// answered ends the read that an input answers. It gives nil and no error for
// an attachment that is gone.
func (c *Core) answered(id uint64, space string, out *CoreOutput) (*attachment, error) {
	a := c.attachments[id]
	if a == nil {
		out.fact(Ignored{"read", "old attachment"})
		return nil, nil
	}
	if a.reading == nil || a.reading.space != space {
		return nil, fmt.Errorf("read of %s for %s: %w", space, a.node, ErrDisorder)
	}
	c.touched = a
	c.reading--
	return a, nil
}

func (c *Core) read(at Instant, in Read, out *CoreOutput) error {
	a, err := c.answered(in.Attachment, in.Space, out)
	if a == nil || err != nil {
		return err
	}
	l := a.reading
	a.reading = nil
	l.reached = c.union.of(l.reached, in.Reached)
	l.missing = l.missing || in.More
	a.schedule(l)
	if in.Frames > 0 {
		c.deliver(at, a, in.Bytes, out)
	}
	c.offer(a)
	return nil
}

// union merges vectors, and remembers the last result: nodes that share a space go from the same vector to the same
// next one. Those are the same memory, so that comparing them costs nothing.
type union struct{ v, w, both vclock.Vector }

func (u *union) of(v, w vclock.Vector) vclock.Vector {
	if v.Compare(u.v) != vclock.Equal || w.Compare(u.w) != vclock.Equal {
		*u = union{v, w, v.Merge(w)}
	}
	return u.both
}

func (c *Core) deliver(at Instant, a *attachment, bytes int, out *CoreOutput) {
	n := a.deliveries.Send(bytes)
	a.lastSent = at
	c.checks.setBy(a, at.Later(c.cfg.HeartbeatEvery))
	if a.timed == 0 {
		a.timed, a.timedFrom = n, at
	}
	out.Deliver = append(out.Deliver, Delivery{Node: a.node, Attachment: a.id, N: n})
}

func (c *Core) credit(at Instant, from string, m Credit, out *CoreOutput) error {
	a := c.attachments[m.Attachment]
	switch {
	case a == nil || from != "" && from != a.node:
		c.stranger(from, m.Attachment, out)
		return nil
	case m.N > a.deliveries.Sent():
		return fmt.Errorf("credit for %d of %d: %w", m.N, a.deliveries.Sent(), ErrMalformed)
	}
	c.touched = a
	a.lastHeard = at
	a.deliveries.Confirm(m.N)
	if a.timed != 0 && a.deliveries.Confirmed() >= a.timed {
		c.pace(a, time.Duration(at-a.timedFrom))
	}
	c.offer(a)
	return nil
}

// pace sends more at a time as long as a delivery is quickly credited, and little on
// a thin link, where all that is on its way holds up what is written now.
func (c *Core) pace(a *attachment, took time.Duration) {
	a.timed, a.budget = 0, nextBudget(a.budget, took)
	switch {
	case took > slowTrip:
		a.window = min(FirstWindow, c.cfg.Window)
	case took < quickTrip:
		a.window = min(2*a.window, c.cfg.Window)
	}
}

// stranger tells a node that its attachment is not known here, so that it need
// not wait for silence.
func (c *Core) stranger(from string, attachment uint64, out *CoreOutput) {
	out.fact(Ignored{"credit", "old attachment"})
	if from != "" {
		out.send(ToNode, from, Detach{Attachment: attachment})
	}
}

// stateBytes is at least the encoded size of s.
func stateBytes(s SpaceState) int {
	size := len(s.Space) + 16 + 10
	for _, f := range s.Feeds {
		size += len(f.Origin) + 2*(2+11+34) + 11 + 8
	}
	return size
}
