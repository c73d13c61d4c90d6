package trust

import (
	"encoding/json"
	"slices"

	"github.com/causeway-sync/causeway/internal/session/erase"
)

// A request to erase a label in all spaces is a record, because records reach every core node of every region, whichever
// spaces it holds. Edges do not get it.
const (
	everywhereRecord = "everywhere."
	takenRecord      = "taken." // a region has put the request into all spaces that it knew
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

// Untaken reports whether a region has yet to put a request into all its spaces. That is done once: the request says
// nothing about sessions in spaces that begin later.
func (l *Ledger) Untaken(q *Everywhere, region string) bool {
	return slices.Contains(q.Regions, region) && !l.Has(q.TakenRecord(region))
}
