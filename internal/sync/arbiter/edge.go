package arbiter

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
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
		owned, err := storeread.OneEntry(tx, []byte(ownedPrefix), nil, false)
		if damage, ok := errors.AsType[*session.CorruptError](err); ok {
			owned.Key, err = damage.Key, nil
		}
		if err != nil || owned.Key == nil {
			return err
		}
		if err := tx.Delete(owned.Key); err != nil {
			return err
		}
	}
}

// DecidesAlone reports whether an edge may decide a claim without the core. Call it in the transaction that writes the claim.
func DecidesAlone(r session.Reader, edge string, ask protocol.ClaimAsk) (bool, error) {
	consented, err := storeread.HasAny(r, []byte(consentPrefix+claimHash(ask)))
	if consented || err != nil {
		return false, err
	}
	if ask.Author != "" {
		return ask.Author == edge, nil
	}
	return Owns(r, ask.Space)
}

// EdgeHost is an edge as its [Edge] sees it. Update, AskClaim and AwaitAck block.
type EdgeHost interface {
	View(read func(session.Reader) error) error
	// Update commits a transaction, which may run more than once.
	Update(do func(session.Tx) error) error
	// Wall is the time in milliseconds since 1970.
	Wall() uint64
	// Keeps reports whether the edge may write a space and carries it for good, not for a guest. named says that its
	// configuration names the space, which is not default.
	Keeps(space string) (keeps, named bool)
	// Behind reports whether the edge lacks ops that the core had when the edge attached.
	Behind(space string) bool
	// AwaitAck waits until the core's quorum has all ops of a version. It reports false when the time is up.
	AwaitAck(space string, version vclock.Vector) bool
	// AskClaim asks the core nodes. It returns nil if no core node answers in time.
	AskClaim(ask protocol.ClaimAsk) *protocol.ClaimTold
}

// Edge is an edge's side of the ownership of spaces. The edge calls [Edge.Settle] for a space when it has attached, when
// it first writes there, when the core reminds it, and after [SettleEvery]. Calls for one space must not overlap.
type Edge struct {
	Host EdgeHost
	Node string
}

// RetryAfter is the pause before the next call of [Edge.Settle], after a number of calls in a row have failed to settle
// a space.
func RetryAfter(failures int) time.Duration {
	return min(25*time.Millisecond<<min(failures, 12), time.Minute)
}

// Settle asks the core who owns a space, and stores the answer. It gives the space up if another edge writes there too,
// or if this edge no longer keeps it. writes says that the edge is about to write there. reminded says that the core
// takes the edge for the owner. Settle reports false if it must be called again soon.
func (e Edge) Settle(space string, writes, reminded bool) (settled bool, err error) {
	var owns bool
	var heads []vclock.Dot
	err = e.Host.View(func(r session.Reader) (err error) {
		owns, err = Owns(r, space)
		if err == nil {
			heads, err = e.ownHeads(r, space)
		}
		return err
	})
	if err != nil {
		return false, err
	}
	keeps, named := e.Host.Keeps(space)
	writes = keeps && (writes || len(heads) > 0)
	wants := writes || keeps && named
	if !wants && !owns && !reminded {
		return true, nil
	}
	if !wants && owns { // first, because the core does not listen to an edge that has lost the right to write
		if err := e.setOwned(space, false); err != nil {
			return false, err
		}
		owns = false
	}

	ask := protocol.ClaimAsk{Kind: protocol.AskForSpace, Space: space, Session: "space", Key: "space", By: e.Node, Strict: true}
	if writes {
		ask.Kind = protocol.AskAsWriter
	}
	told := e.Host.AskClaim(ask)
	if told == nil || told.Space == 0 && told.Waits == "" { // the home is away
		return false, nil
	}
	mine := wants && told.Space == protocol.SpaceYours
	if mine && !owns && e.Host.Behind(space) { // it may lack claims
		return false, nil
	}
	if mine != owns {
		if err := e.setOwned(space, mine); err != nil {
			return false, err
		}
	}
	listed := told.Space == protocol.SpaceYours || told.Space == protocol.SpaceReserved
	if told.Space == protocol.SpaceContested || listed && !wants {
		ask.Over = ownershipTerm(told.At)
		return e.giveUpSpace(ask)
	}
	return told.Waits == "", nil
}

// giveUpSpace tells the core that the edge no longer decides in a space, once the core has all that the edge has decided.
func (e Edge) giveUpSpace(ask protocol.ClaimAsk) (done bool, err error) {
	heads, err := storeread.Value(e.Host.View, func(r session.Reader) ([]vclock.Dot, error) { return e.ownHeads(r, ask.Space) })
	if err != nil || len(heads) > 0 && !e.Host.AwaitAck(ask.Space, vclock.Of(heads...)) {
		return false, err
	}
	texts := make([]string, len(heads))
	for i, head := range heads {
		texts[i] = head.String()
	}
	ask.Kind, ask.Heads = protocol.AskGiveUp, strings.Join(texts, ",")
	told := e.Host.AskClaim(ask)
	return told != nil && told.Space != 0, nil
}

// ownHeads returns the last op of each feed that this edge has written in a space.
func (e Edge) ownHeads(r session.Reader, space string) (own []vclock.Dot, err error) {
	heads, err := replica.Heads(r, space)
	for _, h := range heads {
		if h.Origin.Node() == e.Node && h.Seq > 0 {
			own = append(own, vclock.Dot{Origin: h.Origin, Seq: h.Seq})
		}
	}
	return own, err
}

func (e Edge) setOwned(space string, owns bool) error {
	return e.Host.Update(func(tx session.Tx) error {
		if owns {
			return tx.Put([]byte(ownedPrefix+space), []byte{1})
		}
		return tx.Delete([]byte(ownedPrefix + space))
	})
}

// Consent lets the core decide another node's claim, which this edge could decide alone. It does nothing if the edge has
// a claim that stands against it: that claim is on its way to the core.
func (e Edge) Consent(ask protocol.ClaimAsk) error {
	if e.Host.Behind(ask.Space) { // the claims of a session that came ahead of its space are not in the ledger yet
		return nil
	}
	key, now := []byte(consentPrefix+claimHash(ask)), e.Host.Wall()
	var held *protocol.ClaimTold
	err := e.Host.Update(func(tx session.Tx) (err error) {
		held, _, err = JudgeClaim(tx, ask)
		if held != nil || err != nil {
			return err
		}
		if err := pruneConsents(tx, key, now); err != nil {
			return err
		}
		return tx.Put(key, binary.BigEndian.AppendUint64(nil, now))
	})
	if err != nil {
		return fmt.Errorf("consent to a claim in session %s: %w", ask.Session, err)
	}
	if held == nil {
		ask.Kind, ask.Remind = protocol.AskConsent, ""
		e.Host.AskClaim(ask) // if this is lost, the core reminds the edge again
	}
	return nil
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
