package trust_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/auth/trust"
)

func request(n int) *trust.Everywhere {
	at := clocksync.Stamp{Wall: uint64(day.Add(time.Hour).UnixMilli())}
	return &trust.Everywhere{ID: fmt.Sprintf("all~%016x", n), Key: "user", At: at, Regions: []string{"main"}}
}

// TestErasuresCostOnce: an edge fetches each request once, and gives a restored core only those that it lacks.
func TestErasuresCostOnce(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	edge, core, restored := acme.ledger(t), acme.ledger(t), acme.ledger(t)
	const count, lost = 400, 3
	idle := exchange(t, edge, core)
	for n := range count {
		r := acme.record(t, request(n).Record(), request(n))
		addAll(t, core, r)
		if n < count-lost {
			addAll(t, restored, r)
		}
	}
	if moved := exchange(t, edge, core); moved != idle || !edge.ErasuresDiffer(core.News(1, edge.Ask())) {
		t.Errorf("the exchange about nodes moves %+v, want %+v and a sign that the requests differ", moved, idle)
	}
	erasures := trust.Fetch{Erasures: true}
	if moved := mustFetch(t, &erasures, edge, process(t, core, 1)); moved.records != count || edge.ErasuresDiffer(core.News(1, edge.Ask())) {
		t.Errorf("the first exchange moves %+v, want %d records and no difference after it", moved, count)
	}
	if moved := mustFetch(t, &erasures, edge, process(t, restored, 2)); moved.returned != lost || restored.EverywhereCount() != count {
		t.Errorf("the exchange with the restored core moves %+v, want %d returned", moved, lost)
	}
	if !edge.ErasuresDiffer(trust.NewsTold{Sum: edge.Sum()}) {
		t.Error("an answer without the sum of the requests counts as agreement")
	}
}

func TestForgedErasureIsRefused(t *testing.T) {
	t.Parallel()
	acme, q := found(t, "acme"), request(1)
	changed := acme.record(t, q.Record(), q)
	q.Label[0]++
	changed.Body = acme.record(t, q.Record(), q).Body
	for name, r := range map[string]trust.Record{
		"for another label":    changed,
		"of another cluster":   found(t, "acme").record(t, q.Record(), q),
		"without a signature":  {Name: q.Record(), Body: changed.Body},
		"that it was taken up": acme.record(t, q.TakenRecord("main"), struct{}{}),
	} {
		if good, err := acme.ledger(t).Returned([]trust.Record{r}); len(good) > 0 || !errors.Is(err, trust.ErrRecord) {
			t.Errorf("a record %s: %d taken, %v", name, len(good), err)
		}
	}
}

// TestReturnedRequestSparesLaterSpaces: one edge has joined before the request, and one after it.
func TestReturnedRequestSparesLaterSpaces(t *testing.T) {
	t.Parallel()
	acme, q := found(t, "acme"), request(1)
	r := acme.record(t, q.Record(), q)
	l := acme.ledger(t, r)
	for i, name := range []string{"earlier", "later"} {
		who := till("acme")
		who.Name, who.Spaces = name, []trust.Grant{{Space: name, Write: true}}
		chain := acme.chain(t, day.Add(time.Duration(2*i)*time.Hour), who)
		addAll(t, l, acme.record(t, "use."+name+".0", trust.Joined{Node: chain[0].Raw, Turn: 1}))
	}
	want := func(stored bool, named ...string) {
		t.Helper()
		if gotNamed, gotStored := l.Reach(q, "main"); !slices.Equal(gotNamed, named) || gotStored != stored {
			t.Errorf("Reach = %v, %v, want %v, %v", gotNamed, gotStored, named, stored)
		}
	}
	want(true, "earlier", "later")
	addAll(t, l, acme.record(t, r.BackRecord(), struct{}{}))
	want(false, "earlier")
	addAll(t, l, acme.record(t, q.TakenRecord("main"), struct{}{}))
	want(false)
}
