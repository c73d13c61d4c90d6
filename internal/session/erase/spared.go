package erase

import (
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
)

// A node that does not know of a request gives a session the label, and dates that write after the request. Either the person
// has come back, or a clock was wrong. No node can tell which, so the request spares the session, and its report names it.

// SparedByDates lists the sessions of a space that only their dates spare from the requests for a label. That includes shared
// sessions in which the dates spare some of the person's turns. The names are those that clients see.
func SparedByDates(r session.Reader, space string, label session.Digest) (names []string, _ error) {
	requests, err := session.ErasureRequestsFor(r, space, label)
	if err != nil {
		return nil, err
	}
	everywhere, err := EverywhereFor(r, label)
	if err != nil || len(requests) == 0 && everywhere == nil {
		return nil, err
	}
	ids, due, err := Labelled(r, space, label)
	if due || err != nil { // the node has yet to judge them
		return nil, err
	}
	for _, id := range ids {
		spared := len(requests) == 0 // the space came later, and no date has called for the cluster's request; see [Everywhere.Store]
		if !spared {
			if spared, err = isSparedByDates(r, space, id, requests); err != nil {
				return nil, err
			}
		}
		if !spared {
			continue
		}
		name, err := session.ShownName(r, space, id)
		if err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, nil
}

func isSparedByDates(r session.Reader, space, id string, requests []session.ErasureRequest) (bool, error) {
	if due, err := session.ErasureDue(r, space, id, requests); due != nil || err != nil {
		return false, err
	}
	if due, err := session.ErasureDue(r, space, id, session.Undated(requests)); due != nil || err != nil {
		return due != nil, err
	}
	return hasTurnSparedByDate(r, space, id, requests)
}

// hasTurnSparedByDate looks at a session that a departure has left with the person's name, because it has spared some of her
// turns. It reads the log of such a session.
func hasTurnSparedByDate(r session.Reader, space, id string, requests []session.ErasureRequest) (bool, error) {
	m, err := session.HeadAt(r, space, id)
	if err != nil || m.Gone() {
		return false, err
	}
	label := requests[0].Body.Label
	tags := m.AskersNamed(label)
	departed := false
	for _, tag := range tags {
		receipts, err := session.ReceiptsAt(r, space, session.ReceiptLabel(id, tag))
		if err != nil {
			return false, err
		}
		departed = departed || len(receipts) > 0
	}
	if !departed {
		return false, nil
	}
	src := &session.Source{Reader: r, Space: space, Session: id, Head: m}
	p := pass{src: src, requests: slices.Clone(requests), departure: &session.Departure{}, back: map[string]uint64{},
		hers: func(tag string) bool { return slices.Contains(tags, tag) }}
	for i := range p.requests { // no date spares a turn from a request whose own time is not trusted
		p.requests[i].Body.At.Trust = clocksync.Unsynced
	}
	// The pass gets no names, because the departure has written those again behind the spared turns. So the result includes a
	// turn at a node that knew of the request, and had not seen the departure yet.
	for p.slot < m.Slots && len(p.redactions) == 0 {
		if err := p.next(); err != nil {
			return false, err
		}
	}
	return len(p.redactions) > 0, nil
}
