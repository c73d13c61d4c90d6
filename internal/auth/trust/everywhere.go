package trust

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/session/erase"
)

// A request to erase a label in all spaces is a record, because records reach every core node of every region, whichever
// spaces it holds. Edges keep it too, only to give it back to a core that has lost it. Like the request's op in their own
// spaces, the record has the hash of the label, and not its value.
const (
	everywhereRecord = "everywhere."
	takenRecord      = "taken." // a region has put the request into all spaces that it knew
	// backRecord says that an edge has given the request back. It sorts before the request, and so is passed on first.
	backRecord = "back."
)

// Everywhere is the record of such a request.
type Everywhere struct {
	erase.Everywhere
	Regions []string `json:"regions"` // that the cluster had then; the last one was asked
}

// Record names the record.
func (q *Everywhere) Record() string { return everywhereRecord + q.ID }

// AskedIn reports whether a core node of this region has taken the request from its client.
func (q *Everywhere) AskedIn(region string) bool {
	return len(q.Regions) > 0 && q.Regions[len(q.Regions)-1] == region
}

// TakenRecord names the record in which a region says that it has taken the request up.
func (q *Everywhere) TakenRecord(region string) string { return takenRecord + q.ID + "." + region }

// IsEverywhere reports whether the record is a request to erase a label in all spaces.
func (r Record) IsEverywhere() bool { return strings.HasPrefix(r.Name, everywhereRecord) }

// BackRecord names the record in which a core node says that an edge has given this record of a request back.
func (r Record) BackRecord() string { return backRecord + strings.TrimPrefix(r.Name, everywhereRecord) }

// CameBack reports whether the core had lost a request, and has got it back from an edge.
func (l *Ledger) CameBack(q *Everywhere) bool { return l.Has(backRecord + q.ID) }

// Reach says which spaces a region is to write a request into: the named ones, and with stored all that it stores. Any other
// space gets the request only if a session there has the label by a write that is dated before the request.
//
// A request that came back is taken up late. By then the person may have returned in a space that began after the request, where
// no write can name the request. So only the spaces of earlier certificates get it unconditionally.
func (l *Ledger) Reach(q *Everywhere, region string) (named []string, stored bool) {
	if !l.Untaken(q, region) {
		return nil, false
	}
	late := l.CameBack(q)
	for _, n := range l.Nodes() {
		if !late || n.Certificate.NotBefore.Before(q.At.Time().Truncate(time.Second)) {
			named = append(named, n.Named()...)
		}
	}
	return named, !late
}

func (l *Ledger) addEverywhere(body []byte) error {
	var q Everywhere
	err := json.Unmarshal(body, &q)
	if err == nil {
		l.everywhere = append(l.everywhere, q)
	}
	return err
}

// EverywhereAfter returns the requests in the order in which this process got them, after the first so many.
func (l *Ledger) EverywhereAfter(seen int) []Everywhere { return slices.Clone(l.everywhere[seen:]) }

// EverywhereCount returns how many requests there are.
func (l *Ledger) EverywhereCount() int { return len(l.everywhere) }

// Untaken reports whether a region has yet to put a request into all its spaces. That is done once: the request says
// nothing about sessions in spaces that begin later.
func (l *Ledger) Untaken(q *Everywhere, region string) bool {
	return slices.Contains(q.Regions, region) && !l.Has(q.TakenRecord(region))
}
