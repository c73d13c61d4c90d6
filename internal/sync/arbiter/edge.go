package arbiter

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

const (
	// ownedPrefix, followed by a space, is the key of the record that makes this edge the owner.
	ownedPrefix = "n/owned/"
	// consentPrefix, followed by a [claimHash], is the key of the time at which this edge consented to that claim.
	consentPrefix = "n/consent/"
	// consentAge is how long an edge keeps a consent. The claim that it was for has long arrived by then.
	consentAge = 30 * SlotAge
	// consentsPruned is how many other consents each new one looks at.
	consentsPruned = 4
	// lentPrefix, followed by a space, is the key of the time at which another node last asked for a lock there.
	lentPrefix = "n/lent/"
)

// The values of the record that [Owns] reads.
const (
	ownedSince080 byte = 1 // Shim for 0.8.0: the core may lack what the edge has decided by the rules of that release
	owned         byte = 2
)

// Owns reports whether this edge owns a space. Call it in the transaction that relies on the answer: giving a space up
// is a commit too, so the two cannot cross. A damaged record counts as none.
func Owns(r session.Reader, space string) (bool, error) {
	record, _, err := storeread.Optional(r, []byte(ownedPrefix+space))
	return record != nil, err
}

// DisownAll deletes the records that [Owns] reads. A store that was copied or has lost commits may have such a record
// although the space was given up.
func DisownAll(tx session.Tx) error {
	for {
		record, err := storeread.OneEntry(tx, []byte(ownedPrefix), nil, false)
		if damage, ok := errors.AsType[*session.CorruptError](err); ok {
			record.Key, err = damage.Key, nil
		}
		if err != nil || record.Key == nil {
			return err
		}
		if err := tx.Delete(record.Key); err != nil {
			return err
		}
	}
}

// DecidesLocks reports whether this edge takes the locks of a space without the core. While other nodes want locks there,
// the owner asks the core as they do. Otherwise it would overwrite the keys that they have reserved, and could starve them.
func DecidesLocks(r session.Reader, space string, now uint64) (bool, error) {
	if owns, err := Owns(r, space); !owns || err != nil {
		return false, err
	}
	lent, _, err := storeread.Optional(r, []byte(lentPrefix+space))
	if len(lent) != 8 || err != nil {
		return err == nil, err
	}
	at := binary.BigEndian.Uint64(lent)
	return max(at, now)-min(at, now) >= uint64(reservationTime.Milliseconds()), nil // the clock may have been set back
}

// Call is what a node's store knows of the call that a claim names.
type Call struct {
	views.CallAuthor
	// Past says that the call is a graph's, and is not open in the session. A subgraph's messages are stored only when
	// it ends, and until then other nodes claim its calls without knowing an author.
	Past bool
}

// Describe tells the core, in a question, who decides the claim. Nodes may take a claim over after its calling message is
// gone, so the owner of the space is asked for a takeover, not the author.
func (c Call) Describe(ask *protocol.ClaimAsk) {
	ask.CoreCall = c.Stored && c.Edge == "" && !c.Past
	if ask.Over == "" && c.Edge != "" {
		ask.Author, ask.Written = c.Edge, c.Written
	}
}

// DecidesAlone reports whether an edge may decide a claim without the core. Call it in the transaction that writes the claim.
func DecidesAlone(r session.Reader, edge string, ask protocol.ClaimAsk, call Call) (bool, error) {
	consented, err := storeread.HasAny(r, []byte(consentPrefix+claimHash(ask)))
	switch {
	case consented || err != nil:
		return false, err
	case call.Stored && call.Edge != edge:
		return false, nil
	case call.Stored && !call.Past && ask.Over == "":
		handed, err := handedBefore(r, ask.Space)
		return call.Written >= handed && err == nil, err
	case !call.Stored && session.CallerOf(ask.Key) != "": // the calling message is gone here, and may name another decider
		return false, nil
	}
	return Owns(r, ask.Space)
}

// EdgeHost is an edge as its [Edge] sees it. Update, AskClaim, AwaitAck and Pause block.
type EdgeHost interface {
	View(read func(session.Reader) error) error
	// Update commits a transaction, which may run more than once.
	Update(do func(session.Tx) error) error
	// Wall is the time in milliseconds since 1970.
	Wall() uint64
	// Keeps reports whether the edge may write a space and carries it for good, not for a guest. named says that it
	// does so by the space's name, and not as one of all spaces.
	Keeps(space string) (keeps, named bool)
	// Behind reports whether the edge lacks ops that the core had when the edge attached.
	Behind(space string) bool
	// AwaitAck waits until the core's quorum has all ops of a version. It reports false when the time is up.
	AwaitAck(space string, version vclock.Vector) bool
	// AskClaim asks the core nodes. It returns nil if no core node answers in time.
	AskClaim(ask protocol.ClaimAsk) *protocol.ClaimTold
	Pause(d time.Duration)
}

// Edge is an edge's side of the ownership of spaces. The edge calls [Edge.Settle] for a space when it has attached, when
// rights have changed, when the core reminds it, and after [SettleEvery]. Calls for one space must not overlap.
type Edge struct {
	Host EdgeHost
	Node string
}

// RetryAfter is the pause before the next call of [Edge.Settle], after a number of calls in a row have failed to settle
// a space.
func RetryAfter(failures int) time.Duration {
	return min(25*time.Millisecond<<min(failures, 12), time.Minute)
}

// Settled is the outcome of [Edge.Settle].
type Settled uint8

// The outcomes.
const (
	Unanswered Settled = iota // nothing is known; call again soon
	Owned                     // the space is the edge's own
	Arriving                  // it is the edge's own, but a step is left; call again soon
	Leaving                   // the core still takes the edge for the owner; call again soon
	Awaited                   // another edge has yet to give the space up; call again soon
	Foreign                   // the core or another edge decides
)

// Done reports whether the space needs no call of [Edge.Settle] soon.
func (s Settled) Done() bool { return s == Owned || s == Foreign }

// Own reports whether the edge is to decide the calls that it writes in the space.
func (s Settled) Own() bool { return s == Owned || s == Arriving }

// Settle asks the core whose a space is, and stores the answer. It gives the space up if the core says so, or if this
// edge no longer keeps it. reminded says that the core takes the edge for the owner.
func (e Edge) Settle(space string, reminded bool) (Settled, error) {
	record, err := storeread.Value(e.Host.View, func(r session.Reader) ([]byte, error) {
		record, _, err := storeread.Optional(r, []byte(ownedPrefix+space))
		return slices.Clone(record), err
	})
	if err != nil {
		return Unanswered, err
	}
	keeps, named := e.Host.Keeps(space)
	if !named && record == nil && !reminded {
		return Foreign, nil
	}
	if !keeps && record != nil { // first, because the core does not listen to an edge that has lost the right to write
		if err := e.setOwned(space, false); err != nil {
			return Unanswered, err
		}
		record = nil
	}
	ask, err := e.askAbout(space, named, record)
	if err != nil {
		return Unanswered, err
	}
	told := e.Host.AskClaim(ask)
	if told == nil || told.Space == 0 && told.Waits == "" { // the home is away
		return Unanswered, nil
	}
	if keeps && told.Space == protocol.SpaceYours {
		return e.takeSpace(ask, told.Heads, record)
	}
	if record != nil {
		if err := e.setOwned(space, false); err != nil {
			return Unanswered, err
		}
	}
	switch {
	case told.Waits != "":
		return Awaited, nil
	case told.Space == protocol.SpaceNotYours:
		return Foreign, nil
	case keeps && told.Space == protocol.SpaceReserved:
		return Arriving, nil
	}
	ask.Over = ownershipTerm(told.At)
	return e.giveUpSpace(ask)
}

// askAbout returns the question about a space. record is the one that [Owns] reads.
func (e Edge) askAbout(space string, named bool, record []byte) (ask protocol.ClaimAsk, err error) {
	ask = protocol.ClaimAsk{Kind: protocol.AskForSpace, Space: space, Session: "space", Key: "space", By: e.Node, Strict: true}
	if named {
		ask.Kind = protocol.AskAsWriter
	}
	ask.Standing = protocol.StandingHolds
	if record == nil {
		ask.Standing = protocol.StandingLacks
	}
	if slices.Equal(record, []byte{ownedSince080}) { // Shim for 0.8.0: the core keeps asking for consents until it has these ops.
		sent := false
		ask.Heads, sent, err = e.awaitOwnOps(space)
		if !sent {
			ask.Standing = protocol.StandingUnknown
		}
	}
	return ask, err
}

// takeSpace stores that the edge owns a space, once it has the ops of the core's heads.
func (e Edge) takeSpace(ask protocol.ClaimAsk, heads string, record []byte) (Settled, error) {
	if ask.Standing == protocol.StandingUnknown {
		return Arriving, nil
	}
	if slices.Equal(record, []byte{owned}) {
		return Owned, nil
	}
	for pause := RetryAfter(0); record == nil; pause *= 2 {
		has, err := storeread.Value(e.Host.View, func(r session.Reader) (bool, error) { return hasHeads(r, ask.Space, heads) })
		if has && !e.Host.Behind(ask.Space) {
			break
		}
		if err != nil || pause > time.Second {
			return Arriving, err
		}
		e.Host.Pause(pause)
	}
	if err := e.setOwned(ask.Space, true); err != nil {
		return Arriving, err
	}
	return Owned, nil
}

// giveUpSpace tells the core that the edge no longer decides in a space, once the core has all that the edge has decided.
func (e Edge) giveUpSpace(ask protocol.ClaimAsk) (Settled, error) {
	heads, sent, err := e.awaitOwnOps(ask.Space)
	if !sent {
		return Leaving, err
	}
	ask.Kind, ask.Heads = protocol.AskGiveUp, heads
	told := e.Host.AskClaim(ask)
	if told == nil || told.Space != protocol.SpaceNotYours {
		return Leaving, nil
	}
	return Foreign, nil
}

// awaitOwnOps waits until the core has all that this edge has written in a space, and returns the heads of those feeds.
func (e Edge) awaitOwnOps(space string) (heads string, sent bool, _ error) {
	all, err := storeread.Value(e.Host.View, func(r session.Reader) (vclock.Vector, error) { return replica.Vector(r, space) })
	var dots []vclock.Dot
	for origin, seq := range all.All() {
		if origin.Node() == e.Node {
			dots = append(dots, vclock.Dot{Origin: origin, Seq: seq})
		}
	}
	own := vclock.Of(dots...)
	if err != nil || len(dots) > 0 && !e.Host.AwaitAck(space, own) {
		return "", false, err
	}
	return formatHeads(own), true, nil
}

func (e Edge) setOwned(space string, owns bool) error {
	return e.Host.Update(func(tx session.Tx) error {
		if owns {
			return tx.Put([]byte(ownedPrefix+space), []byte{owned})
		}
		return errors.Join(tx.Delete([]byte(ownedPrefix+space)), tx.Delete([]byte(lentPrefix+space)))
	})
}

// Consent lets the core decide another node's claim or lock, which this edge could decide alone. It sends nothing if the
// edge has a write that stands against it: that write is on its way to the core.
func (e Edge) Consent(ask protocol.ClaimAsk) error {
	if e.Host.Behind(ask.Space) { // the claims of a session that came ahead of its space are not in the ledger yet
		return nil
	}
	now, consents := e.Host.Wall(), false
	err := e.Host.Update(func(tx session.Tx) (err error) {
		if ask.Kind == protocol.AskLock {
			consents, err = lendLocks(tx, ask, now)
		} else {
			consents, err = leaveClaim(tx, ask, now)
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("consent to a claim in session %s: %w", ask.Session, err)
	}
	if consents {
		e.Host.AskClaim(consentTo(ask)) // if this is lost, the core reminds the edge again
	}
	return nil
}

// lendLocks notes for [DecidesLocks] that another node wants a lock, and reports whether the edge consents to the step.
func lendLocks(tx session.Tx, ask protocol.ClaimAsk, now uint64) (bool, error) {
	if ask.Lock.Step == protocol.LockReserve || ask.Lock.Waits {
		if err := tx.Put([]byte(lentPrefix+ask.Space), binary.BigEndian.AppendUint64(nil, now)); err != nil {
			return false, err
		}
	}
	if ask.Lock.Step == protocol.LockCancel { // it needs no consent
		return false, nil
	}
	return consentsToLock(tx, ask, now)
}

// leaveClaim stores that the edge will not decide a claim alone, and reports false if it has decided it already.
func leaveClaim(tx session.Tx, ask protocol.ClaimAsk, now uint64) (bool, error) {
	if held, _, err := JudgeClaim(tx, ask); held != nil || err != nil {
		return false, err
	}
	key := []byte(consentPrefix + claimHash(ask))
	if err := pruneConsents(tx, key, now); err != nil {
		return false, err
	}
	return true, tx.Put(key, binary.BigEndian.AppendUint64(nil, now))
}

// pruneConsents deletes the old ones among the consents that follow a key. Keys are hashes, so each gets its turn.
func pruneConsents(tx session.Tx, from []byte, now uint64) error {
	var old [][]byte
	seen := 0
	for e, err := range tx.Scan([]byte(consentPrefix), from, false) {
		if err != nil {
			if _, err := storeread.SplitDamage(err); err != nil {
				return err
			}
			break // a damaged consent stays, and still counts
		}
		if len(e.Value) == 8 && !(NodeEvent{At: binary.BigEndian.Uint64(e.Value)}).within(consentAge, now) {
			old = append(old, slices.Clone(e.Key))
		}
		seen++
		if seen == consentsPruned {
			break
		}
	}
	for _, key := range old {
		if err := tx.Delete(key); err != nil {
			return err
		}
	}
	return nil
}
