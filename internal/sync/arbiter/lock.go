package arbiter

import (
	"encoding/json"
	"fmt"
	"math"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// A lock is a Redis key. The core never reads the key: the asking node finds it free in its own store, and the core makes
// sure that the node has seen all that the last holder was told. So a release needs no question, and may be any write.
//
// A node reserves the key's slot, writes the key, waits until the core has the write, and confirms. Only then is its client
// told. The slot now names the write, and the next asker must have that write. A renewal names a later write in the same way.
// A reservation that runs out can be taken over safely, because its confirmation then fails.
//
// The owner of a space takes locks without the core, so each step of another node needs its consent; see [consentsToLock].

// reservationTime is how long a reservation keeps other askers out. It matters only if its node falls silent.
const reservationTime = 10 * time.Second

const lockSlotSuffix = ".lock"

type lockState string

const (
	lockFree     lockState = ""
	lockReserved lockState = "reserved"
	lockHeld     lockState = "held"
)

// lockSlot is what the slot of a lock holds, as JSON.
type lockSlot struct {
	State lockState `json:"state,omitempty"`
	By    string    `json:"by"`
	Node  string    `json:"node,omitempty"`
	Until uint64    `json:"until,omitempty"` // when the state ends, by the core's clock
	Mark  uint64    `json:"mark,omitempty"`  // of the holder's value

	// These describe the key's session after the holder's write.
	Space      string        `json:"space,omitempty"`
	Generation uint64        `json:"generation,omitempty"`
	Origin     vclock.Origin `json:"origin,omitempty"`
	Seq        vclock.Seq    `json:"seq,omitempty"`
	Sum        uint64        `json:"sum,omitempty"` // of the version, which is too large for a slot

	Turns lockTurns `json:"turns,omitzero"`
}

// lockQuestion is a question about a lock, with what the core knows beside the slot.
type lockQuestion struct {
	protocol.ClaimAsk
	generation uint64        // of the key's session at the asker
	version    vclock.Vector // of that session
	behind     bool          // the core's store has writes to the session that the asker lacks
	owner      bool          // the asker owns the space, so it may have taken the lock without the slot
	now        uint64
}

func newLockQuestion(ask protocol.ClaimAsk, now uint64) (lockQuestion, error) {
	version, err := vclock.ParseRecord(ask.Lock.Version)
	if err != nil {
		return lockQuestion{}, fmt.Errorf("version of lock %s: %w", ask.Session, err)
	}
	_, generation := session.NameOf(ask.Session)
	return lockQuestion{ClaimAsk: ask, generation: generation, version: version, now: now}, nil
}

func lockRefused() *protocol.ClaimTold {
	return &protocol.ClaimTold{Outcome: protocol.ClaimHeld, By: "another client", Lock: true}
}

// decideLock answers [protocol.ClaimWon] if the step is granted, and else [protocol.ClaimHeld].
func (a Arbiter) decideLock(ask protocol.ClaimAsk, then func(*protocol.ClaimTold, error)) {
	q, err := newLockQuestion(ask, a.Host.Wall())
	if err != nil {
		then(nil, err)
		return
	}
	name, _ := session.NameOf(ask.Session)
	subject := ClaimSlot(protocol.ClaimAsk{Space: ask.Space, Session: name, Key: ask.Key}) + lockSlotSuffix // one for all generations
	if ask.Lock.Waits {                                                                                     // an owner that takes the lock again and again must wait for its turn too
		s, err := a.stated(ask.Space)
		if err != nil {
			then(nil, err)
			return
		}
		if s.Owner != "" && s.Owner != ask.Node {
			a.Host.Remind(s.Owner, ask)
		}
	}
	if ask.Lock.Step == protocol.LockCancel {
		a.changeLock(subject, q, slotTries, then)
		return
	}
	answer := func(told *protocol.ClaimTold, err error) {
		if err == nil && told.Waits != "" { // an owner never consents to an asker that lacks its writes
			q.behind, err = storeread.Value(a.Host.View, q.lacksWrites)
			if q.behind {
				told = lockRefused()
			}
		}
		then(told, err)
	}
	a.grantWithConsent(ask, answer, func(owner string, then func(*protocol.ClaimTold, error)) {
		q.owner = owner == ask.Node
		q.behind, err = storeread.Value(a.Host.View, q.lacksWrites)
		if err != nil {
			then(nil, err)
			return
		}
		a.changeLock(subject, q, slotTries, then)
	})
}

// consentsToLock reports whether the owner of a space, whose store r is, consents to another node's step. The asker must
// have all that the owner has written to the key. Before the asker's client is told, the owner must also have the asker's
// write, so that it finds the key taken in a cut.
func consentsToLock(r session.Reader, ask protocol.ClaimAsk, now uint64) (bool, error) {
	q, err := newLockQuestion(ask, now)
	if err != nil {
		return false, err
	}
	if behind, err := q.lacksWrites(r); behind || err != nil || ask.Lock.Step == protocol.LockReserve {
		return !behind && err == nil, err
	}
	held, err := session.Vector(r, ask.Space, ask.Session)
	return held.Includes(q.version), err
}

// lacksWrites reports whether the store has writes to the key's session that the asker lacks. That covers keys without a
// slot. A session that is over does not count, because the asker may have forgotten it.
func (q lockQuestion) lacksWrites(r session.Reader) (bool, error) {
	name, _ := session.NameOf(q.Session)
	id, err := session.Locate(r, q.Space, name)
	if err != nil {
		return false, err
	}
	head, err := session.HeadAt(r, q.Space, id)
	if err != nil || head == nil || !head.Visible() || head.ExpiresAt() != 0 && head.ExpiresAt() <= q.now {
		return false, err
	}
	_, generation := session.NameOf(id)
	return generation > q.generation || generation == q.generation && !q.version.Includes(head.Vector), nil
}

func (a Arbiter) changeLock(subject string, q lockQuestion, tries int, then func(*protocol.ClaimTold, error)) {
	granted := &protocol.ClaimTold{Outcome: protocol.ClaimWon, Lock: true}
	if tries == 0 {
		then(nil, fmt.Errorf("slot %s is taken again and again", subject))
		return
	}
	a.Host.Slot(subject, func(stored []byte, seq uint64, err error) {
		var slot lockSlot
		if err == nil && stored != nil {
			err = json.Unmarshal(stored, &slot)
		}
		if err != nil {
			then(nil, fmt.Errorf("lock %s: %w", q.Session, err))
			return
		}
		q.now = a.Host.Wall()
		next, ok := slot.judge(q)
		data, err := json.Marshal(next)
		switch {
		case err != nil:
			then(nil, err)
		case !ok:
			then(lockRefused(), nil)
		case next == slot:
			then(granted, nil)
		default:
			a.Host.TakeSlot(subject, data, seq, func(took bool) {
				if !took {
					a.changeLock(subject, q, tries-1, then)
					return
				}
				then(granted, nil)
			})
		}
	})
}

// judge reports whether a step is granted, and returns what the slot holds then. Each core node judges each question, so
// a step that was granted is granted again, and a late copy of an earlier step changes nothing.
func (s lockSlot) judge(q lockQuestion) (next lockSlot, granted bool) {
	mine := s.By == q.By
	running := q.now < s.Until
	switch q.Lock.Step {
	case protocol.LockReserve:
		if mine {
			return s, s.State == lockReserved
		}
		until, turns := q.now+uint64(reservationTime.Milliseconds()), s.Turns.at(q.now)
		next = lockSlot{State: lockReserved, By: q.By, Node: q.Node, Until: until, Turns: turns.afterGrant(q.Node)}
		return next, !s.takenFor(q) && !q.behind && turns.allows(q.Node)
	case protocol.LockConfirm:
		if mine && s.State == lockReserved {
			return s.heldBy(q), true
		}
		return s, mine && s.State == lockHeld
	case protocol.LockCancel:
		if mine && s.State == lockReserved {
			return lockSlot{State: lockFree, By: q.By, Turns: s.Turns}, true
		}
		if q.Lock.Waits && (s.State != lockReserved || s.Node != q.Node) { // or the word is from before the node's turn
			s.Turns = s.Turns.at(q.now).with(q.Node, q.Lock.Mark == 0 && !s.takenFor(q), q.now)
		}
		return s, true
	case protocol.LockRenew:
		if mine {
			return s, true
		}
		// A merge can bring back the value of a former holder, whose renewal must still fail.
		taken := running && (s.State == lockReserved || s.Mark != q.Lock.Mark && !q.owner) || !s.seenBy(q)
		return s.heldBy(q), !taken && !q.behind
	}
	return s, false
}

// takenFor reports whether the lock is not free, although the asker finds it so.
func (s lockSlot) takenFor(q lockQuestion) bool {
	return q.now < s.Until && (s.State == lockReserved || !s.seenBy(q) || s.endsEarlyAt(q))
}

// seenBy reports whether the asker has the holder's write, if the slot names one.
func (s lockSlot) seenBy(q lockQuestion) bool {
	return q.generation > s.Generation || q.generation == s.Generation && q.version.At(s.Origin) >= s.Seq
}

// endsEarlyAt reports whether another node finds a running lock free only by its own clock. That is so if nothing was
// written to the key's session after the holder's write.
func (s lockSlot) endsEarlyAt(q lockQuestion) bool {
	return q.Node != s.Node && q.generation == s.Generation && q.version.Sum() == s.Sum
}

func (s lockSlot) heldBy(q lockQuestion) lockSlot {
	origin := vclock.Origin(q.Lock.Origin)
	until := uint64(math.MaxUint64)
	if q.Lock.Span != 0 {
		until = q.now + q.Lock.Span
	}
	return lockSlot{
		State: lockHeld, By: q.By, Node: q.Node, Until: until, Mark: q.Lock.Mark,
		Space: q.Space, Generation: q.generation, Origin: origin, Seq: q.version.At(origin), Sum: q.version.Sum(), Turns: s.Turns,
	}
}
