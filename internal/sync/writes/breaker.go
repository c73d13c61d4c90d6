package writes

import (
	"errors"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// The fallbacks of an [Outcome]: why the core did not do what a client asked for.
const (
	NoCore          = "no_core"          // the node is configured without a core
	CoreTimeout     = "core_timeout"     // the core did not answer in time
	CoreUnreachable = "core_unreachable" // the breaker is open, so the core was not asked
)

const (
	// BreakerTrips is how many failures in a row open the breaker.
	BreakerTrips = 3
	// ProbeEvery is the pause between two calls of [Breaker.Probe].
	ProbeEvery = time.Second
	// ProbeTimeout is how long the core may take to answer [BreakerHost.Ping].
	ProbeTimeout = 2 * time.Second
)

// BreakerHost does the work of a [Breaker].
type BreakerHost interface {
	// Lock and Unlock guard the breaker, which the goroutines of all writes share.
	Lock()
	Unlock()
	View(read func(session.Reader) error) error
	// Origin is the origin under which the node writes.
	Origin() vclock.Origin
	// HasCore reports whether the node is configured with a core.
	HasCore() bool
	// Lacking is [backlog.Acks.Lacking].
	Lacking(space string, version vclock.Vector) vclock.Vector
	// Awaited gives an input to the uplink of an edge.
	Awaited(in protocol.Awaited)
	// Ping asks the core nodes for the time, and tells whether one answered within [ProbeTimeout].
	Ping(then func(answered bool))
	// Tripped is called under the lock when the breaker opens or closes.
	Tripped(open bool)
}

// Breaker is the circuit breaker between a node and its core. While the core does not answer, a write at level core
// and a claim of a tool call fall back at once, and do not each wait for a timeout.
//
// The breaker opens after [BreakerTrips] failures in a row. It closes as soon as the node hears from the core again,
// by [Breaker.Heard] or by [Breaker.Probe]. No client waits for a probe.
type Breaker struct {
	Host BreakerHost

	failures       int // in a row
	probing        bool
	firm, fellBack uint64
}

// Status returns the state of the breaker ("closed", "open", or "half-open" during a probe), how often the core did
// what a client asked for, and how often the node fell back.
func (b *Breaker) Status() (state string, firm, fellBack uint64) {
	b.Host.Lock()
	defer b.Host.Unlock()
	switch {
	case b.failures < BreakerTrips:
		state = "closed"
	case b.probing:
		state = "half-open"
	default:
		state = "open"
	}
	return state, b.firm, b.fellBack
}

// Open reports whether requests fall back without asking the core.
func (b *Breaker) Open() bool {
	state, _, _ := b.Status()
	return state != "closed"
}

// Heard closes the breaker, because the core has attached the node or has taken more of its ops.
func (b *Breaker) Heard() { b.note(true) }

// note counts whether the core did what it was asked for.
func (b *Breaker) note(ok bool) {
	b.Host.Lock()
	defer b.Host.Unlock()
	wasOpen := b.failures >= BreakerTrips
	b.failures++
	if ok {
		b.failures = 0
	}
	if open := b.failures >= BreakerTrips; open != wasOpen {
		b.Host.Tripped(open)
	}
}

func (b *Breaker) locked(do func()) {
	b.Host.Lock()
	defer b.Host.Unlock()
	do()
}

// ask runs a client's request to the core, unless the breaker is open. The fallback is empty if the request succeeded.
// A failure counts against the core only if the request says that the core was silent.
func (b *Breaker) ask(client Host, space string, request func(done func(ok, silent bool)), then func(fallback string)) {
	fallBack := func(why string) {
		b.locked(func() { b.fellBack++ })
		then(why)
	}
	switch {
	case !b.Host.HasCore():
		fallBack(NoCore)
	case !client.Reaches(space):
		fallBack(RegionAway)
	case b.Open():
		fallBack(CoreUnreachable)
	default:
		request(func(ok, silent bool) {
			if ok || silent && client.Goes() { // a client that went away says nothing about the core
				b.note(ok)
			}
			if !ok {
				fallBack(CoreTimeout)
				return
			}
			b.locked(func() { b.firm++ })
			then("")
		})
	}
}

// AwaitCore waits for a write at level core: until the core's quorum holds the ops of needs, which are the write's ops and
// their causes, and then until the core has the files of the write's large values. The fallback is empty if both happened
// in time.
func AwaitCore(h Host, space string, needs vclock.Vector, then func(fallback string)) {
	files := func(fallback string) {
		if fallback != "" {
			then(fallback)
			return
		}
		h.AwaitFiles(func(stored bool) {
			if !stored { // a slow upload does not count against the core
				fallback = CoreTimeout
			}
			then(fallback)
		})
	}
	b := h.Breaker()
	lacking := b.Host.Lacking(space, needs)
	if lacking.IsEmpty() {
		b.locked(func() { b.firm++ })
		files("")
		return
	}
	origin := b.Host.Origin()
	request := func(done func(ok, silent bool)) {
		if causes := lacking.Without(origin); !causes.IsEmpty() {
			b.Host.Awaited(protocol.Awaited{Space: space, Ops: causes})
		}
		h.AwaitAck(space, needs, func(held bool) { // nor do slow causes, if the core has taken the write itself
			done(held, !held && b.Host.Lacking(space, needs).At(origin) > 0)
		})
	}
	b.ask(h, space, request, func(fallback string) {
		// A node that heals a fork takes a new origin and moves its ops. What the core holds under their numbers may be
		// other ops then.
		if fallback == "" && b.Host.Origin() != origin {
			fallback = CoreTimeout
		}
		files(fallback)
	})
}

// Probe tries the core if the breaker is open. While the node has ops that the core lacks, an answer to a ping proves
// too little: a core node without a quorum answers too. Then the breaker stays open until the core takes ops.
func (b *Breaker) Probe(done func()) {
	if !b.Open() {
		done()
		return
	}
	b.locked(func() { b.probing = true })
	end := func(answered bool) {
		b.note(answered)
		b.locked(func() { b.probing = false })
		done()
	}
	if behind, err := b.behind(); behind || err != nil { // the next probe reads the store again
		end(false)
		return
	}
	b.Host.Ping(end)
}

// behind reports whether the node has written ops that the core's quorum is not known to hold.
func (b *Breaker) behind() (behind bool, err error) {
	origin := b.Host.Origin()
	err = b.Host.View(func(r session.Reader) error {
		spaces, err := replica.Spaces(r)
		for _, space := range spaces {
			head, headErr := replica.HeadOf(r, protocol.Feed{Space: space, Origin: origin})
			err = errors.Join(err, headErr)
			behind = behind || !b.Host.Lacking(space, vclock.Of(vclock.Dot{Origin: origin, Seq: head.Seq})).IsEmpty()
		}
		return err
	})
	return behind, err
}
