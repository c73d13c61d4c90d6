package repair

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/sync/guests"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// remakeMethod says how a kind of record is rebuilt from other records of the store.
type remakeMethod uint8

const (
	noRemake       remakeMethod = iota
	remakeHead                  // from the op records
	remakeSpace                 // likewise
	resetCursor                 // as if nothing were released: the stores are asked
	writeEmpty                  // its key says it all
	remakePack                  // as ops that are to be fetched
	remakeFold                  // from what is beside it
	remakeNewest                // from the sessions of the name
	deleteRecord                // nothing depends on it
	remakeFromNode              // what a running node knows by itself
)

// remakes lists the kinds by what their keys begin with.
var remakes = []struct {
	prefix string
	parts  int // of the key behind the prefix, divided by zero bytes, at least
	how    remakeMethod
}{
	{"f/", 2, remakeHead},
	{"h/", 3, remakePack},
	{"e/", 3, remakeFold},
	{"p/", 1, remakeSpace},
	{"w/", 3, writeEmpty},   // that an op waits; without the time, followers get it at once
	{"a/", 2, writeEmpty},   // that a session was active
	{"b/", 2, writeEmpty},   // that a session has a label
	{"d/", 2, writeEmpty},   // that sessions with a label may be due for erasure; the check begins anew
	{"x/", 2, writeEmpty},   // when to look at a session
	{"v/", 2, writeEmpty},   // that a session is over
	{"R/", 2, writeEmpty},   // that values were replaced; their time begins anew
	{"G/", 3, writeEmpty},   // that removed ops are to be emptied; all earlier slots are looked at
	{"H/", 2, writeEmpty},   // that hearsay is to be settled; the whole log is looked at
	{"g/", 2, writeEmpty},   // that an erased session is to be purged
	{"q/", 2, writeEmpty},   // that its bytes may still be on the disk
	{"k/", 2, writeEmpty},   // that a space is deleted
	{"m/", 3, writeEmpty},   // that a stand-in was applied
	{"t/", 3, writeEmpty},   // that an op is an erasure
	{"T/", 3, writeEmpty},   // that a request to erase by label has caused it
	{"j/", 4, writeEmpty},   // that an op names files
	{"r/", 2, writeEmpty},   // that a session has new ops of that kind
	{"W/", 3, writeEmpty},   // that ops may lack a voucher
	{"D/", 2, writeEmpty},   // that a feed differs from the baseline
	{"B/", 2, deleteRecord}, // the baseline; all feeds differ until the next one
	{"V/", 2, deleteRecord}, // a voucher; the core signs again when the ops change
	{"c/", 3, deleteRecord}, // second copies of hashes: the ops' records have them too
	{"i/", 2, remakeNewest},
	{"z/fence/", 1, writeEmpty},
	{"u/", 2, resetCursor},
	{"y/", 3, deleteRecord},            // an answer kept for retries: they get the present state
	{"n/stream/", 1, deleteRecord},     // the stream is read from its beginning
	{"n/age", 1, deleteRecord},         // notices of sessions that are over tell it, nearly
	{"n/alone", 1, writeEmpty},         // only its presence counts
	{"n/hidden/", 1, deleteRecord},     // the sweep finds the session overdue again
	{"n/guest/", 1, deleteRecord},      // the space is fetched again
	{"n/report/", 1, deleteRecord},     // the edge tells it again
	{"n/erased/", 1, deleteRecord},     // likewise
	{"n/awaited/", 1, deleteRecord},    // the wait for the edge begins again
	{"n/relabel/", 1, deleteRecord},    // the erasure goes by the labels that the node has
	{"n/rollout/", 1, deleteRecord},    // applications say again what they think of a version
	{"n/core/", 1, writeEmpty},         // the core confirms the feed again
	{"n/part", 1, deleteRecord},        // the core tells it again
	{"n/contests", 1, deleteRecord},    // the neighbours' questions tell it again
	{"n/vote/", 1, deleteRecord},       // the store grants no run of the origin until it was asked again
	{"n/ticket", 1, deleteRecord},      // the next start takes a new origin
	{"n/names", 1, deleteRecord},       // the names are noted again
	{"n/kinds", 1, deleteRecord},       // the sessions are looked through again
	{"n/rules", 1, deleteRecord},       // likewise
	{"n/labels", 1, deleteRecord},      // the labels are listed again
	{"n/migrations", 1, deleteRecord},  // migrations are safe to repeat
	{"n/foreign", 1, writeEmpty},       // only its presence counts
	{"n/inplace", 1, writeEmpty},       // likewise
	{"n/keeps", 1, writeEmpty},         // likewise
	{"n/replaced", 1, writeEmpty},      // likewise
	{"n/restored/", 1, writeEmpty},     // likewise
	{"n/filled", 1, deleteRecord},      // a store with ops counts as filled
	{"n/backup", 1, deleteRecord},      // the next backup writes it again
	{"n/everywhere/", 1, deleteRecord}, // the trust records have the request
	{"n/ids", 1, deleteRecord},         // the feeds show which cluster the store belongs to
	{"n/decider/", 1, deleteRecord},    // the slot of the space has the statement
	{"n/lent/", 1, deleteRecord},       // the next reservation writes it again
	{"n/clock", 1, remakeFromNode},
	{"n/origin", 1, remakeFromNode},
	{"n/cluster", 1, remakeFromNode},
}

func remakeMethodOf(key []byte) (how remakeMethod, rest []byte) {
	for _, k := range remakes {
		if rest, ok := bytes.CutPrefix(key, []byte(k.prefix)); ok && bytes.Count(rest, []byte{0})+1 >= k.parts {
			return k.how, rest
		}
	}
	return noRemake, nil
}

// Remake rebuilds the damaged record at key from other records of the store. [PlanFor] says for which keys it works.
// Remake leaves a record alone that is sound by now. If readers of a space may have stopped at the record, Remake
// returns that space, and the caller touches its feeds after the commit ([feedheads.Changes.Touch]).
// told returns the head that the state machines know of a feed ([feedheads.Changes.Head]). It is nil before they run.
func Remake(tx session.Tx, rep *replica.Replica, id origins.Identity, key []byte, told func(protocol.Feed) protocol.Head) (
	space string, err error,
) {
	how, rest := remakeMethodOf(key)
	_, err = tx.Get(key)
	damage, err := storeread.SplitDamage(err)
	if err != nil || damage == nil && (how == writeEmpty || how == deleteRecord || how == remakeFold) {
		return "", err
	}
	first, second, _ := bytes.Cut(rest, []byte{0})
	f := protocol.Feed{Space: string(first), Origin: vclock.Origin(second)}
	switch how {
	case remakeHead:
		known, err := feedheads.SecondHead(tx, f)
		if err != nil {
			return "", err
		}
		if known.Seq == 0 && told != nil {
			known = told(f)
		}
		if _, err := replica.RemakeHead(tx, f, known); err != nil {
			return "", fmt.Errorf("make head of %s of %s anew: %w", f.Origin, f.Space, err)
		}
		return f.Space, nil
	case remakePack:
		f, err := replica.RemakePack(tx, key)
		if err != nil {
			return "", fmt.Errorf("make emptied ops of %s of %s anew: %w", f.Origin, f.Space, err)
		}
		return f.Space, nil
	case remakeFold:
		f, err := replica.RemakeFold(tx, key)
		if err != nil {
			return "", fmt.Errorf("make fold of %s of %s anew: %w", f.Origin, f.Space, err)
		}
		return f.Space, nil
	case remakeSpace:
		if err := replica.RemakeSpace(tx, string(rest)); err != nil {
			return "", fmt.Errorf("make record of space %s anew: %w", rest, err)
		}
		return string(rest), nil
	case resetCursor:
		return "", replica.KeepReleased(tx, f, 0)
	case writeEmpty:
		return "", tx.Put(key, nil)
	case deleteRecord:
		return "", tx.Delete(key)
	case remakeNewest:
		return "", session.RemakeNewest(tx, key)
	case remakeFromNode:
		return "", writeNodeRecord(tx, rep, id, key)
	default:
		return "", ErrNoRepair
	}
}

// remainingDamage returns the ops that are still to be fetched after the record at key was remade. They must be fetched
// in this order, because each op is proved by the op before it.
func remainingDamage(r session.Reader, key []byte) ([]error, error) {
	switch how, _ := remakeMethodOf(key); how {
	case remakePack:
		return session.LostOps(r, key)
	case remakeFold:
		return replica.LostChain(r, key)
	default:
		return nil, nil
	}
}

// writeNodeRecord writes the record of the node's origin, cluster or clock bound again.
func writeNodeRecord(tx session.Tx, rep *replica.Replica, id origins.Identity, key []byte) error {
	if err := rep.Settle(tx); err != nil {
		return err
	}
	switch {
	case bytes.Equal(key, replica.OriginKey):
		return tx.Put(key, []byte(rep.Origin()))
	case bytes.Equal(key, origins.ClusterKey):
		return tx.Put(key, []byte(id.Cluster))
	default:
		return rep.KeepBound(tx)
	}
}

// RepairBeforeStart looks for damage among the records that a start reads, and remakes the first damaged record.
// It returns the record's key, or nil if all are sound. The caller commits and calls again, all before [origins.Adopt].
// An error that wraps [session.ErrCorrupt] is damage that needs other nodes for its repair, so the node cannot start.
func RepairBeforeStart(tx session.Tx) (key []byte, err error) {
	err = feedheads.Check(tx) // a damaged op does not stop a start
	if err == nil {
		_, err = replica.Fenced(tx)
	}
	if err == nil {
		_, err = guests.GuestsKept(tx)
	}
	if err == nil {
		_, err = health.ReportsKept(tx)
	}
	if err == nil {
		err = rollout.Kept(tx, func(string, string, rollout.Own) {})
	}
	bad, ok := errors.AsType[*session.CorruptError](err)
	if !ok {
		return nil, err
	}
	if how, _ := remakeMethodOf(bad.Key); how == remakeFromNode {
		return nil, err // not read above
	}
	_, err = Remake(tx, nil, origins.Identity{}, bad.Key, nil)
	if other, ok := errors.AsType[*session.CorruptError](err); ok {
		if ended, err := trimDamagedEnd(tx, other.Key); ended || err != nil {
			return other.Key, err
		}
	}
	return bad.Key, err
}

// trimDamagedEnd removes a damaged record at the end of a feed whose head is damaged too, if that loses no op.
// The length of the feed is then unknown, so the node gives up the origin, and uses no number twice.
func trimDamagedEnd(tx session.Tx, key []byte) (ended bool, err error) {
	var f protocol.Feed
	how, _ := remakeMethodOf(key)
	what, _ := PlanFor(key)
	switch {
	case how == remakePack || how == remakeFold:
		f, err = replica.RemakeEnd(tx, key)
	case what.Op != nil:
		if b, err := tx.Get(key); b != nil || err != nil {
			return false, nil // more than a mark that something was there
		}
		f = what.Op.Feed
		err = session.DropRecord(tx, f.Space, vclock.Dot{Origin: f.Origin, Seq: what.Op.Seq})
	default:
		return false, nil
	}
	if err != nil {
		return true, err
	}
	kept, _, err := storeread.Optional(tx, replica.OriginKey)
	if err == nil && vclock.Origin(kept) == f.Origin {
		err = tx.Delete(replica.OriginKey) // Adopt takes a new one
	}
	return true, err
}
