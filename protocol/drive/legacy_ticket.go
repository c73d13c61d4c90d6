package drive

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Nodes do not call what is in this file: each start takes a new origin. It is kept for programs that were written for
// an earlier release.

// Ticket says that a store has all that was written under an origin up to the end of a run. It lets an edge with
// neighbours ask the core for the next run, in place of taking a new origin. The zero Ticket is none.
//
// Only an orderly stop stores a ticket. After a crash the store looks like a copy that was made while the run went
// on, and neighbours may have later ops.
//
// Deprecated: take a new origin at each start, with [origins.Adopt].
type Ticket struct {
	Origin vclock.Origin
	Run    uint64
}

var ticketKey = []byte("n/ticket")

// Suspend stores a ticket when the node stops, if it still writes under the origin present. The node takes a new
// origin in the same transaction, so that a write which comes later does not make the ticket wrong.
//
// Deprecated: take a new origin at each start, with [origins.Adopt].
func Suspend(tx session.Tx, rep *replica.Replica, id origins.Identity, present vclock.Origin, t Ticket) (vclock.Origin, error) {
	if err := rep.Settle(tx); err != nil || rep.Origin() != present {
		return "", err
	}
	if t.Origin != present {
		if used, err := isUsed(tx, present); used || err != nil {
			return "", err
		}
	}
	if err := tx.Put(ticketKey, append(binary.BigEndian.AppendUint64(nil, t.Run), t.Origin...)); err != nil {
		return "", fmt.Errorf("keep ticket: %w", err)
	}
	return origins.Renew(tx, rep, id)
}

// TakeTicket removes the ticket from the store and returns it. Each start calls it before [origins.Adopt]. There is
// none if the node wrote after it was stored.
//
// Deprecated: take a new origin at each start, with [origins.Adopt].
func TakeTicket(tx session.Tx) (Ticket, error) {
	b, damaged, err := storeread.Optional(tx, ticketKey)
	if err == nil && (b != nil || damaged) {
		err = tx.Delete(ticketKey)
	}
	if err != nil || len(b) <= 8 {
		return Ticket{}, err
	}
	last, _, err := storeread.Optional(tx, replica.OriginKey)
	if err != nil || last == nil {
		return Ticket{}, err
	}
	if used, err := isUsed(tx, vclock.Origin(last)); used || err != nil {
		return Ticket{}, err
	}
	return Ticket{Origin: vclock.Origin(b[8:]), Run: binary.BigEndian.Uint64(b)}, nil
}

// Resume has the node write under an earlier origin, of which the core has granted it a run. It returns that
// origin. It changes nothing and returns none if the node has left the origin present or has written under it, or
// if an op of the earlier one waits: see [replica.ErrOvertakes].
//
// Deprecated: take a new origin at each start, with [origins.Adopt].
func Resume(tx session.Tx, rep *replica.Replica, present, earlier vclock.Origin) (vclock.Origin, error) {
	if err := rep.Settle(tx); err != nil || rep.Origin() != present {
		return "", err
	}
	if used, err := isUsed(tx, present); used || err != nil {
		return "", err
	}
	if waits, err := replica.Overtakes(tx, earlier); waits || err != nil {
		return "", err
	}
	if err := tx.Put(replica.OriginKey, []byte(earlier)); err != nil {
		return "", fmt.Errorf("resume origin %s: %w", earlier, err)
	}
	rep.RenewTentatively(earlier)
	return earlier, nil
}

// isUsed reports whether an origin has a feed in the store, or damage hides that.
func isUsed(r session.Reader, origin vclock.Origin) (bool, error) {
	spaces, err := replica.Spaces(r)
	var head protocol.Head
	for i := 0; i < len(spaces) && err == nil && head.Seq == 0; i++ {
		head, err = replica.HeadOf(r, protocol.Feed{Space: spaces[i], Origin: origin})
	}
	damage, err := storeread.SplitDamage(err)
	return head.Seq > 0 || damage != nil, err
}

// vote is what a core store keeps of the latest run of an origin that it was asked for.
type vote struct {
	run                   uint64
	granted               bool
	instance, incarnation string
}

func voteKey(origin vclock.Origin) []byte { return append([]byte("n/vote/"), origin...) }

func (v vote) encode() []byte {
	b := binary.BigEndian.AppendUint64([]byte{0}, v.run)
	if v.granted {
		b[0] = 1
	}
	return append(append(append(b, v.instance...), 0), v.incarnation...)
}

// parseVote gives the zero vote for what is none.
func parseVote(b []byte) vote {
	if len(b) < 9 {
		return vote{}
	}
	instance, incarnation, _ := bytes.Cut(b[9:], []byte{0})
	return vote{run: binary.BigEndian.Uint64(b[1:]), granted: b[0] == 1, instance: string(instance), incarnation: string(incarnation)}
}

// Vote answers a ResumeAsk for a core store; the answer is sent after the commit. The store grants a run to the
// first process that asks for it. It must know an earlier run, from its present incarnation: a store that was
// wiped or restored may have forgotten a vote.
//
// Deprecated: take a new origin at each start, with [origins.Adopt].
func Vote(tx session.Tx, store protocol.CoreConfig, ask protocol.ResumeAsk) (protocol.ResumeTold, error) {
	told := protocol.ResumeTold{Ask: ask, Store: store.Node, Stores: store.Stores, StoresRequired: store.StoresRequired}
	key := voteKey(ask.Origin)
	b, _, err := storeread.Optional(tx, key)
	if err != nil {
		return told, fmt.Errorf("read vote for %s: %w", ask.Origin, err)
	}
	last := parseVote(b)
	if last.run >= ask.Run {
		told.Granted = last.granted && last.run == ask.Run && last.instance == ask.Instance
		return told, nil
	}
	told.Granted = last.incarnation == store.Incarnation
	return told, tx.Put(key, vote{ask.Run, told.Granted, ask.Instance, store.Incarnation}.encode())
}

var sharesKey = []byte("n/near")

// Shares reports whether a new origin is due because of neighbours: they are synced with
// now, or were in the run before. It keeps that in mind for the next start.
//
// Deprecated: take a new origin at each start, with [origins.Adopt].
func Shares(tx session.Tx, near bool) (bool, error) {
	b, err := tx.Get(sharesKey)
	damage, err := storeread.SplitDamage(err)
	before := b != nil || damage != nil
	switch {
	case err != nil:
	case near:
		err = tx.Put(sharesKey, []byte{1})
	case before:
		err = tx.Delete(sharesKey)
	}
	if err != nil {
		return false, fmt.Errorf("remember neighbours: %w", err)
	}
	return near || before, nil
}

// Overtakes reports whether a new origin is due because something that was written under the one
// of the store waits: see [replica.ErrOvertakes].
//
// Deprecated: take a new origin at each start, with [origins.Adopt].
func Overtakes(r session.Reader) (bool, error) {
	own, damaged, err := storeread.Optional(r, replica.OriginKey)
	if own == nil || damaged || err != nil {
		return false, err // Adopt takes a new one
	}
	yes, err := replica.Overtakes(r, vclock.Origin(own))
	_, err = storeread.SplitDamage(err) // what is damaged is repaired later
	return yes, err
}
