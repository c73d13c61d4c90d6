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

// remaking says how a kind of record is rebuilt from other records of the store.
type remaking uint8

const (
	noRemake    remaking = iota
	headAgain            // from the op records
	spaceAgain           // likewise
	cursorAgain          // as if nothing were released: the stores are asked
	emptyAgain           // its key says it all
	packAgain            // as ops that are to be fetched
	foldAgain            // from what is beside it
	newestAgain          // from the sessions of the name
	dropIt               // nothing depends on it
	ownAgain             // what a running node knows by itself
)

// remakes lists the kinds by what their keys begin with.
var remakes = []struct {
	prefix string
	parts  int // of the key behind the prefix, divided by zero bytes, at least
	how    remaking
}{
	{"f/", 2, headAgain},
	{"h/", 3, packAgain},
	{"e/", 3, foldAgain},
	{"p/", 1, spaceAgain},
	{"w/", 3, emptyAgain}, // that an op waits; without the time, followers get it at once
	{"a/", 2, emptyAgain}, // that a session was active
	{"b/", 2, emptyAgain}, // that a session has a label
	{"d/", 2, emptyAgain}, // that sessions with a label may be due for erasure; the check begins anew
	{"x/", 2, emptyAgain}, // when to look at a session
	{"v/", 2, emptyAgain}, // that a session is over
	{"R/", 2, emptyAgain}, // that values were replaced; their time begins anew
	{"G/", 3, emptyAgain}, // that removed ops are to be emptied; all earlier slots are looked at
	{"H/", 2, emptyAgain}, // that hearsay is to be settled; the whole log is looked at
	{"g/", 2, emptyAgain}, // that an erased session is to be purged
	{"q/", 2, emptyAgain}, // that its bytes may still be on the disk
	{"k/", 2, emptyAgain}, // that a space is deleted
	{"m/", 3, emptyAgain}, // that a stand-in was applied
	{"t/", 3, emptyAgain}, // that an op is an erasure
	{"T/", 3, emptyAgain}, // that a request to erase by label has caused it
	{"j/", 4, emptyAgain}, // that an op names files
	{"r/", 2, emptyAgain}, // that a session has new ops of that kind
	{"W/", 3, emptyAgain}, // that ops may lack a voucher
	{"D/", 2, emptyAgain}, // that a feed differs from the baseline
	{"B/", 2, dropIt},     // the baseline; all feeds differ until the next one
	{"V/", 2, dropIt},     // a voucher; the core signs again when the ops change
	{"c/", 3, dropIt},     // second copies of hashes: the ops' records have them too
	{"i/", 2, newestAgain},
	{"z/fence/", 1, emptyAgain},
	{"u/", 2, cursorAgain},
	{"y/", 3, dropIt},              // an answer kept for retries: they get the present state
	{"n/stream/", 1, dropIt},       // the stream is read from its beginning
	{"n/age", 1, dropIt},           // notices of sessions that are over tell it, nearly
	{"n/guest/", 1, dropIt},        // the space is fetched again
	{"n/report/", 1, dropIt},       // the edge tells it again
	{"n/erased/", 1, dropIt},       // likewise
	{"n/awaited/", 1, dropIt},      // the wait for the edge begins again
	{"n/relabel/", 1, dropIt},      // the erasure goes by the labels that the node has
	{"n/rollout/", 1, dropIt},      // applications say again what they think of a version
	{"n/core/", 1, emptyAgain},     // the core confirms the feed again
	{"n/part", 1, dropIt},          // the core tells it again
	{"n/contests", 1, dropIt},      // the neighbours' questions tell it again
	{"n/vote/", 1, dropIt},         // the store grants no run of the origin until it was asked again
	{"n/ticket", 1, dropIt},        // the next start takes a new origin
	{"n/names", 1, dropIt},         // the names are noted again
	{"n/kinds", 1, dropIt},         // the sessions are looked through again
	{"n/rules", 1, dropIt},         // likewise
	{"n/labels", 1, dropIt},        // the labels are listed again
	{"n/migrations", 1, dropIt},    // migrations are safe to repeat
	{"n/foreign", 1, emptyAgain},   // only its presence counts
	{"n/inplace", 1, emptyAgain},   // likewise
	{"n/keeps", 1, emptyAgain},     // likewise
	{"n/replaced", 1, emptyAgain},  // likewise
	{"n/restored/", 1, emptyAgain}, // likewise
	{"n/filled", 1, dropIt},        // a store with ops counts as filled
	{"n/backup", 1, dropIt},        // the next backup writes it again
	{"n/everywhere/", 1, dropIt},   // the trust records have the request
	{"n/ids", 1, dropIt},           // the feeds show which cluster the store belongs to
	{"n/clock", 1, ownAgain},
	{"n/origin", 1, ownAgain},
	{"n/cluster", 1, ownAgain},
}

func remakingOf(key []byte) (how remaking, rest []byte) {
	for _, k := range remakes {
		if rest, ok := bytes.CutPrefix(key, []byte(k.prefix)); ok && bytes.Count(rest, []byte{0})+1 >= k.parts {
			return k.how, rest
		}
	}
	return noRemake, nil
}

// Remake makes the damaged record at key anew, for which [PlanFor] says so. A
// record that is sound by now is left alone. Where reads of a space may have
// ended at the record, the space is named: its feeds are touched after the
// commit ([feedheads.Changes.Touch]), so that they go on. told gives what the machines know of a feed
// ([feedheads.Changes.Head]); nil: there are none.
func Remake(tx session.Tx, rep *replica.Replica, id origins.Identity, key []byte, told func(protocol.Feed) protocol.Head) (
	space string, err error,
) {
	how, rest := remakingOf(key)
	_, err = tx.Get(key)
	damage, err := storeread.SplitDamage(err)
	if err != nil || damage == nil && (how == emptyAgain || how == dropIt || how == foldAgain) {
		return "", err
	}
	first, second, _ := bytes.Cut(rest, []byte{0})
	f := protocol.Feed{Space: string(first), Origin: vclock.Origin(second)}
	switch how {
	case headAgain:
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
	case packAgain:
		f, err := replica.RemakePack(tx, key)
		if err != nil {
			return "", fmt.Errorf("make emptied ops of %s of %s anew: %w", f.Origin, f.Space, err)
		}
		return f.Space, nil
	case foldAgain:
		f, err := replica.RemakeFold(tx, key)
		if err != nil {
			return "", fmt.Errorf("make fold of %s of %s anew: %w", f.Origin, f.Space, err)
		}
		return f.Space, nil
	case spaceAgain:
		if err := replica.RemakeSpace(tx, string(rest)); err != nil {
			return "", fmt.Errorf("make record of space %s anew: %w", rest, err)
		}
		return string(rest), nil
	case cursorAgain:
		return "", replica.KeepReleased(tx, f, 0)
	case emptyAgain:
		return "", tx.Put(key, nil)
	case dropIt:
		return "", tx.Delete(key)
	case newestAgain:
		return "", session.RemakeNewest(tx, key)
	case ownAgain:
		return "", remakeOwn(tx, rep, id, key)
	default:
		return "", ErrNoRepair
	}
}

// LeftLost gives the damage that is left when the record at key was made anew: ops
// that are to be fetched, in this order, since each is proved by the one before.
func LeftLost(r session.Reader, key []byte) ([]error, error) {
	switch how, _ := remakingOf(key); how {
	case packAgain:
		return session.LostOps(r, key)
	case foldAgain:
		return replica.LostChain(r, key)
	default:
		return nil, nil
	}
}

// remakeOwn writes anew what the node is and how far its clock went.
func remakeOwn(tx session.Tx, rep *replica.Replica, id origins.Identity, key []byte) error {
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

// MendStart looks for damage among the records that a node reads when it starts
// and makes the first that it finds anew; it is called before [origins.Adopt]. It
// returns the record's key, nil if all can be read: the caller commits and calls
// again. An error that wraps [session.ErrCorrupt] is damage that cannot be
// repaired without other nodes: the node cannot start.
func MendStart(tx session.Tx) (key []byte, err error) {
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
	if how, _ := remakingOf(bad.Key); how == ownAgain {
		return nil, err // not read above
	}
	_, err = Remake(tx, nil, origins.Identity{}, bad.Key, nil)
	if other, ok := errors.AsType[*session.CorruptError](err); ok {
		if ended, err := remakeEnd(tx, other.Key); ended || err != nil {
			return other.Key, err
		}
	}
	return bad.Key, err
}

// remakeEnd takes away what is damaged at the end of a feed whose head is damaged too, if no
// op is lost by that: nobody can tell how far it went, and its numbers must not be used again.
func remakeEnd(tx session.Tx, key []byte) (ended bool, err error) {
	var f protocol.Feed
	how, _ := remakingOf(key)
	what, _ := PlanFor(key)
	switch {
	case how == packAgain || how == foldAgain:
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
