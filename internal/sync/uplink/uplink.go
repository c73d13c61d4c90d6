package uplink

import (
	"math/rand/v2"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/sync/guests"
	"github.com/causeway-sync/causeway/internal/sync/ingest"
	"github.com/causeway-sync/causeway/internal/sync/neighbours"
	"github.com/causeway-sync/causeway/internal/sync/refill"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Config is what an [Uplink] needs besides its host.
type Config struct {
	Machine  protocol.EdgeConfig
	Settings syncconfig.Settings
	// Refill decides which other core nodes a core node visits; nil elsewhere.
	Refill *refill.Refill
	// Near reaches the other edges of the site; nil: they are left alone. Neighbours says
	// whom to ask.
	Near       neighbours.Transport
	Neighbours *peers.Neighbours
	// ReadOnly reports whether the edge may only read a space; it may be nil. Neighbours refuse ops of such a space from
	// this edge, so none are offered.
	ReadOnly func(space string) bool
	// Leaves is [neighbours.Config.Leaves].
	Leaves func(space string) bool
	// Ahead fetches the sessions that clients of an edge ask for while their spaces are on their way; nil: none are.
	Ahead AheadHost
	// AheadOps is how many ops of a space the edge must lack for that; zero: [AheadOps].
	AheadOps int
}

// Uplink keeps a node in step with the core: it sends the node's writes, and stores those of other nodes. It is the loop
// around [protocol.Edge].
type Uplink struct {
	// The parts of the uplink. Like the uplink itself, they take one call at a time.
	Availability *Availability
	Guests       *guests.Carrier  // nil if the node takes no guest spaces
	Neighbours   *neighbours.Sync // nil if the node does not sync with neighbours
	Peers        *refill.Runner   // nil unless this is one of several core nodes

	host    Host
	cfg     Config
	machine *protocol.Edge
	state   state
	looping bool // run is on the call stack

	checkpoints storedCheckpoints

	inputs   []protocol.EdgeInput // for the machine, in order
	facts    []protocol.Fact      // not acted on yet
	outcomes []protocol.EdgeInput // of rewrites that another one followed at once
	// When the machine, Peers and Guests want their next call; zero if they want none.
	wake, visit, carry protocol.Instant

	core     string          // see AttachedTo
	history  string          // see HistorySource
	unread   []protocol.Feed // feeds that have grown and whose heads are damaged
	cursors  Cursors
	rebasing rebasing
	kept     keptAcks
	unproven *heldAcks // nil if no confirmation has to wait. See noteAcks
	region   string    // of the last InRegion
	stores   storeHeads
	alerts   alerts

	origin     vclock.Origin // that the machine writes under
	nextOrigin vclock.Origin // that noteOrigin has queued; no head may overtake it
	toLeave    originToLeave
	heldUp     HeldUp

	deliveries []protocol.Ingest  // that wait for a commit
	committing *ingest.Deliveries // that are being committed, or nil
	returning  int                // running commits that bring back lost ops of this node; inputs wait for them

	unanswered []protocol.OpAsk // damaged ops of this node that no other node had
	lost       LostOps
	toldUntil  protocol.Instant // see grantCounts
}

// New returns an uplink, which does nothing before [Uplink.Start].
func New(host Host, cfg Config, rng *rand.Rand) (*Uplink, error) {
	u := &Uplink{host: host, cfg: cfg, origin: cfg.Machine.Origin}
	u.alerts = alerts{host: host, atEdge: u.atEdge(), stallAfter: cfg.Machine.StallAfter}
	u.checkpoints.around = u.around
	cfg.Machine.Checkpoints, cfg.Machine.Confirms = &u.checkpoints, u.atEdge()
	cfg.Machine.Paces, cfg.Machine.Peer = u.atEdge(), cfg.Refill != nil
	var err error
	if u.machine, err = protocol.NewEdge(cfg.Machine, rng); err != nil {
		return nil, err
	}
	u.Peers = refill.NewRunner(host, cfg.Refill, u.run)
	if cfg.Near != nil {
		near := neighbours.Config{Machine: &cfg.Machine, Transport: cfg.Near, Schedule: cfg.Neighbours, ReadOnly: cfg.ReadOnly, Leaves: cfg.Leaves}
		u.Neighbours = neighbours.New(host, neighbourLoop{u}, near, rng)
	}
	if cfg.Settings.GuestIdle > 0 && !cfg.Machine.Everything {
		if u.Guests, err = guests.NewCarrier(host, &cfg.Machine, cfg.Settings, u.run); err != nil {
			return nil, err
		}
	}
	u.Availability = &Availability{host: host, loop: u, cfg: &u.cfg, held: u.machine.Held, guests: u.Guests, peers: u.Peers}
	return u, u.Availability.open()
}

// neighbourLoop implements [neighbours.Loop].
type neighbourLoop struct{ u *Uplink }

func (l neighbourLoop) Queue(ins ...protocol.EdgeInput)              { l.u.inputs = append(l.u.inputs, ins...) }
func (l neighbourLoop) Run()                                         { l.u.run() }
func (l neighbourLoop) LeaveOrigin(origin vclock.Origin, why string) { l.u.leave(origin, why) }

func (l neighbourLoop) Ingest(frames []*protocol.Frame, then func([]replica.Ingested, []error, error)) {
	l.u.ingest(frames, then)
}

// Input gives the machine an input, behind those that wait.
func (u *Uplink) Input(in protocol.EdgeInput) {
	u.inputs = append(u.inputs, in)
	u.run()
}

// Wake goes on with what is due, and with feeds that have moved.
func (u *Uplink) Wake() { u.Input(protocol.Wake{}) }

// Hurry is [protocol.Edge.Hurry].
func (u *Uplink) Hurry(space string) {
	if u.machine.Hurry(u.host.Now(), space) {
		u.Wake()
	}
}

// Waiting is how many inputs and deliveries wait.
func (u *Uplink) Waiting() (inputs, deliveries int) { return len(u.inputs), len(u.deliveries) }

// run steps the machine until nothing is left to do.
func (u *Uplink) run() {
	if u.looping || u.is(stateNew) || u.is(stateEnded) {
		return
	}
	u.looping = true
	for u.ready() {
		if len(u.inputs) == 0 {
			if u.giveUpLost() {
				continue
			}
			if !u.turn() {
				break
			}
		}
		u.noteMoved()
		in := u.inputs[0]
		u.inputs[0] = nil // the array outlives it, and a start queues one for each feed
		u.inputs = u.inputs[1:]
		if !u.stale(in) {
			u.step(in)
		}
	}
	u.looping = false
	if !u.is(stateEnded) {
		u.host.Wake(u.due())
		u.Availability.serve()
	}
}

// turn lets the parts do what is due, and reports whether they have queued inputs.
func (u *Uplink) turn() bool {
	at, before := u.host.Now(), len(u.inputs)
	var move *protocol.LinkUp
	move, u.visit = u.Peers.Turn(at)
	if move != nil {
		u.inputs = append(u.inputs, *move)
	}
	var carry *protocol.Carry
	carry, u.carry = u.Guests.Turn(at)
	if carry != nil {
		u.inputs = append(u.inputs, *carry)
	}
	u.Neighbours.Turn()
	u.reloadIncompleteSpaces()
	return len(u.inputs) > before
}

// noteMoved puts the heads of feeds that have moved before all other inputs, which may
// refer to what was written. The head of a damaged feed follows when it is repaired.
//
// What the node writes may follow ops of an earlier origin that come back to it. The machine
// hears of those first, or it would send up what follows them ahead of them.
func (u *Uplink) noteMoved() {
	if u.nextOrigin != "" {
		return
	}
	moved := u.host.ChangedFeeds()
	if len(moved) == 0 {
		return
	}
	u.Neighbours.FeedsGrew(moved)
	feeds := make([]protocol.Feed, len(moved))
	isNew := map[protocol.Feed]bool{}
	for i, h := range moved {
		feeds[i] = h.Feed
		u.rebasing.add(h.Space)
		if h.Origin.Node() == u.cfg.Machine.Node {
			isNew[h.Feed] = u.machine.Held(h.Feed) == 0
		}
	}
	u.around("read heads", func(r session.Reader) (damage, err error) {
		heads, left, damage, err := feedheads.EdgeHeads(r, feeds)
		if err == nil {
			err = addBegan(r, heads, isNew)
		}
		u.unread = append(u.unread, left...)
		slices.SortStableFunc(heads, func(a, b protocol.Persisted) int { return u.writes(a.Feed) - u.writes(b.Feed) })
		first := make([]protocol.EdgeInput, 0, len(heads)+len(u.inputs))
		for _, p := range heads {
			first = append(first, p)
		}
		u.inputs = append(first, u.inputs...)
		return damage, err
	})
	u.noteOrigin()
}

// noteOrigin tells the machine of an origin that the node took outside this loop: after a resume, or when the hybrid
// clock was put back. The machine must know the origin before it hears of that origin's feeds, or it would take the
// new ops for ones that the core gave back. For the same reason it hears of the former origin's feeds first.
func (u *Uplink) noteOrigin() {
	next := protocol.NewOrigin{Origin: u.host.Origin()}
	if next.Origin == u.origin || u.is(stateRewriting) || slices.Contains(u.inputs, protocol.EdgeInput(next)) {
		return
	}
	var before, after []protocol.EdgeInput
	for _, in := range u.inputs {
		first := false
		switch in := in.(type) {
		case protocol.Persisted:
			first = in.Origin != next.Origin
		case protocol.NewOrigin, protocol.Replaced:
			first = true
		}
		if first {
			before = append(before, in)
		} else {
			after = append(after, in)
		}
	}
	u.inputs, u.nextOrigin = slices.Concat(before, []protocol.EdgeInput{next}, after), next.Origin
}

// writes is 1 for a feed that the node writes now, else 0.
func (u *Uplink) writes(f protocol.Feed) int {
	if f.Origin == u.origin {
		return 1
	}
	return 0
}

// around runs a read that can go on despite a damaged record. The host repairs that record. Any other error stops the node.
func (u *Uplink) around(doing string, read func(session.Reader) (damage, err error)) {
	if err := u.host.ViewAround(read); err != nil {
		u.host.Fail(doing, err)
	}
}

func (u *Uplink) step(in protocol.EdgeInput) {
	u.host.BeforeStep(in)
	if err := u.heldUp.Told(in, u.host.View); err != nil {
		u.host.Fail("look at what is to be made again", err)
	}
	out, err := u.machine.Step(u.host.Now(), in)
	u.host.Stepped(in, &out, err)
	if err != nil {
		return
	}
	if in, ok := in.(protocol.NewOrigin); ok {
		u.origin = in.Origin
		if u.origin == u.nextOrigin {
			u.nextOrigin = ""
		}
	}
	if _, cut := in.(protocol.Replaced); cut { // the op of a checkpoint may be gone
		u.checkpoints = storedCheckpoints{around: u.around}
	}
	u.wake = out.WakeAt
	u.noteCore(in, out.Facts)
	u.stores.note(in, out.Facts)
	u.alerts.noteStuck(in, &out)
	u.alerts.notePaused(in, out.Facts, u.core != "")
	u.Peers.Observe(in, out.Facts)
	guestsChanged := u.Guests.Observe(in, &out)
	u.Availability.observe(in, out.Facts, guestsChanged)
	u.Neighbours.Observe(u.host.Now(), in, out.Facts)
	u.noteAcks(in, &out)
	u.carryOut(&out)
}

func (u *Uplink) carryOut(out *protocol.EdgeOutput) {
	u.deliveries = append(u.deliveries, out.Ingest...)
	u.commit()
	for _, l := range out.Lookup {
		u.around("look up a chain", func(r session.Reader) (damage, err error) {
			at, damage, err := Lookup(r, l)
			if err == nil {
				u.inputs = slices.Insert(u.inputs, 0, protocol.EdgeInput(at))
			}
			return damage, err
		})
	}
	for _, a := range out.Ask {
		u.host.Ask(a)
	}
	for _, p := range out.Publish {
		if u.Neighbours.Yields(u.host.Now(), p.Feed) {
			u.inputs = append(u.inputs, Failed(p.Feed, p.Attempt, protocol.Unknown))
			continue
		}
		u.host.Publish(p)
	}
	for _, m := range out.Send {
		u.host.Send(m)
	}
	u.facts = append(u.facts, out.Facts...)
	u.react()
}

// KeepProgress stores what the core has confirmed since the last call. A host calls it before it stops, so that an edge
// that restarts without its link shows no false backlog. After a crash, the next attach makes up for it.
func (u *Uplink) KeepProgress() {
	if list := u.cursors.Take(); len(list) > 0 {
		u.host.KeepLater("outbox cursors", func(tx session.Tx) error { return KeepCursors(tx, list) })
	}
	u.keepAcks()
}

// Tick does what is due from time to time, each [KeepEvery].
func (u *Uplink) Tick() {
	u.KeepProgress()
	u.rebaseSpaces()
	u.machine.Unload(u.host.Now())
	u.Guests.Tick()
	u.Availability.tick()
	var unstored []protocol.FeedSeq
	if u.core != "" && u.atEdge() {
		unstored = u.machine.Unstored()
	}
	stalled := u.alerts.watchStall(u.host.Now(), unstored)
	u.Neighbours.Tick(stalled)
	u.askStores()
	u.host.Touch(u.unread)
	u.unread = nil
	u.noteOrigin()
	u.run()
	if !u.ready() {
		return // what is held up stays so until the next time
	}
	if what, ok := u.heldUp.Next(u.host.Now()); ok {
		u.reissue(what)
		u.run()
	} else if u.toLeave.origin == u.host.Origin() { // the last renew failed, or had to wait
		u.renew(u.toLeave.why)
		u.run()
	}
}

// due returns when the uplink wants to be woken. It is zero if no timer is needed, as during a rewrite.
func (u *Uplink) due() protocol.Instant {
	var next protocol.Instant
	if u.Busy() {
		return next
	}
	for _, at := range []protocol.Instant{u.wake, u.visit, u.carry, u.Neighbours.WakeAt()} {
		if at != 0 && (next == 0 || at < next) {
			next = at
		}
	}
	return next
}

// atEdge reports whether the node is no core node.
func (u *Uplink) atEdge() bool { return u.cfg.Refill == nil && !u.cfg.Machine.UploadOnly }

// AttachedTo names the core node that an edge is attached to; empty: none.
func (u *Uplink) AttachedTo() string { return u.core }

// Settled reports whether what the edge knows of the core's copy of a space holds: a core node has answered the whole attach, in
// which a restored core shows what it lacks. No delivery of the space may wait for its commit either.
func (u *Uplink) Settled(space string) bool {
	ofSpace := func(in protocol.Ingest) bool {
		return slices.ContainsFunc(in.Frames, func(f protocol.Frame) bool { return f.Space == space })
	}
	return u.ready() && u.core != "" && u.unproven == nil && u.committing == nil && !slices.ContainsFunc(u.deliveries, ofSpace)
}

// HistorySource names the core node that an edge may ask for its old messages; empty: none. That node stays the source while
// the edge is detached because it cannot store a delivery, since the repair that lets it store again may need those messages.
func (u *Uplink) HistorySource() string { return u.history }

// noteCore keeps what [Uplink.AttachedTo] and [Uplink.HistorySource] give.
func (u *Uplink) noteCore(in protocol.EdgeInput, facts []protocol.Fact) {
	if _, down := in.(protocol.LinkDown); down {
		u.history = ""
	}
	for _, f := range facts {
		switch f := f.(type) {
		case protocol.AttachGranted:
			u.core, u.history = f.Core, f.Core
		case protocol.AttachFailed:
			u.core, u.history = "", ""
		case protocol.AttachmentLost:
			u.core = ""
			if f.Reason != "ingest" {
				u.history = ""
			}
		}
	}
}
