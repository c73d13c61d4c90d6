package trust_test

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"math"
	mathrand "math/rand/v2"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// traffic is what an exchange has moved.
type traffic struct {
	questions, bytes, records, names int // bytes, records and names are those of the answers
	returned, refused                int // records that the edge sent back, and that its ledger did not take
}

// coreNode answers the questions of an edge.
type coreNode func(trust.NewsAsk) trust.NewsTold

// process is a core node with these records. run names its process.
func process(t testing.TB, l *trust.Ledger, run uint64) coreNode {
	return func(ask trust.NewsAsk) trust.NewsTold {
		if len(ask.Records) == 0 {
			return l.News(run, ask)
		}
		good, _ := l.Returned(ask.Records) // the tests look at what the core has afterwards
		addAll(t, l, good...)
		return trust.NewsTold{}
	}
}

// sent returns a message as the other side reads it, and its size.
func sent[T any](t testing.TB, message T) (got T, size int) {
	t.Helper()
	data, err := json.Marshal(message)
	if err == nil {
		err = json.Unmarshal(data, &got)
	}
	if err != nil {
		t.Fatal(err)
	}
	return got, len(data)
}

// fetch does what an edge does when it asks for news.
func fetch(t testing.TB, f *trust.Fetch, edge *trust.Ledger, core coreNode) (moved traffic, err error) {
	t.Helper()
	for ask, more := f.Begin(edge), true; more; {
		moved.questions++
		if moved.questions > 100 {
			t.Fatal("the exchange does not end")
		}
		ask, _ = sent(t, ask)
		told, size := sent(t, core(ask))
		moved.bytes += size
		moved.records += len(told.All())
		if told.List != nil {
			moved.names += len(told.List.Names)
		}
		for _, r := range told.All() {
			if _, err := edge.Add(r); err != nil {
				moved.refused++
			}
		}
		if ask, more, err = f.Next(edge, told); err != nil {
			return moved, err
		}
	}
	for _, back := range f.Returns(edge) {
		core(back)
		moved.returned += len(back.Records)
	}
	return moved, nil
}

func mustFetch(t testing.TB, f *trust.Fetch, edge *trust.Ledger, core coreNode) traffic {
	t.Helper()
	moved, err := fetch(t, f, edge, core)
	if err != nil {
		t.Fatal(err)
	}
	return moved
}

// exchange is the first exchange of an edge that has just started.
func exchange(t testing.TB, edge, core *trust.Ledger) traffic {
	t.Helper()
	return mustFetch(t, new(trust.Fetch), edge, process(t, core, 1))
}

// revocations makes records of revoked tokens, which are not in the order of their names.
func (f founded) revocations(t testing.TB, count int) (list []trust.Record) {
	t.Helper()
	for range count {
		list = append(list, f.record(t, trust.TokenRecord(rand.Text()), struct{}{}))
	}
	return list
}

func mustAgree(t testing.TB, edge, core *trust.Ledger, records int) {
	t.Helper()
	if !bytes.Equal(edge.Sum(), core.Sum()) || edge.Shared() != records {
		t.Errorf("the edge has %d records and the core %d, want the same %d", edge.Shared(), core.Shared(), records)
	}
}

func TestRevocationCostsAsTheFirst(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	edge, core := acme.ledger(t), acme.ledger(t)
	var f trust.Fetch
	var first int
	for i, r := range acme.revocations(t, 602) {
		addAll(t, core, r)
		moved := mustFetch(t, &f, edge, process(t, core, 1))
		if i == 0 {
			first = moved.bytes
		}
		if !edge.Has(r.Name) || moved.questions != 1 || moved.records != 1 || moved.returned != 0 || moved.bytes > 2*first {
			t.Fatalf("revocation %d moves %+v, want one record in one answer of about %d bytes", i+1, moved, first)
		}
	}
}

// TestEdgeFetchesWhatItLacks: the edge has just started, so it knows nothing of the core node that it asks.
func TestEdgeFetchesWhatItLacks(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	const count = 900
	all := acme.revocations(t, count)
	reversed := slices.Clone(all[:890])
	slices.Reverse(reversed)
	for name, c := range map[string]struct {
		edge, core []trust.Record
		want       traffic
	}{
		"new":                      {nil, all, traffic{records: count}},
		"up to date":               {all, all, traffic{}},
		"away or restored":         {reversed, all, traffic{records: 10}},
		"new at this core node":    {all[:890], slices.Concat(reversed, all[890:]), traffic{records: 10}},
		"short of an early record": {all[1:], all, traffic{records: 2, names: count}},
		"from another region":      {all[500:], all, traffic{records: 500 + 400, names: count}},
		"ahead of the core":        {all, all[:890], traffic{names: 890, returned: 10}},
		"both ahead and behind":    {all[1:], all[:count-1], traffic{records: 1, names: count - 1, returned: 1}},
	} {
		edge, core := acme.ledger(t, c.edge...), acme.ledger(t, c.core...)
		got := exchange(t, edge, core)
		got.questions, got.bytes = 0, 0
		if got != c.want {
			t.Errorf("an edge that is %s: moved %+v, want %+v", name, got, c.want)
		}
		mustAgree(t, edge, core, count)
	}
}

// TestLastingDifference: the edge has a record of a revoked core node, which the restored core does not take back.
func TestLastingDifference(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	stolen := founded{root: acme.root, issuer: acme.newIssuer(t, "core-2")}
	both := append(acme.revocations(t, 50), acme.record(t, "revoked."+trust.DismissalID(stolen.issuer.Certificate), trust.Revoked{Node: "core-2"}))
	edge, core := acme.ledger(t, slices.Concat(both, stolen.revocations(t, 1))...), acme.ledger(t, both...)
	var f trust.Fetch
	mustFetch(t, &f, edge, process(t, core, 1))
	for _, c := range []struct {
		run   uint64
		names int
	}{{1, 1}, {1, 1}, {2, 54}, {2, 1}} {
		r := acme.revocations(t, 1)[0]
		addAll(t, core, r)
		if got := mustFetch(t, &f, edge, process(t, core, c.run)); !edge.Has(r.Name) || got.records != 1 || got.names != c.names || got.returned != 1 {
			t.Errorf("process %d: moved %+v, want the new record, %d names, and one record back", c.run, got, c.names)
		}
	}
}

// TestLongListOfNames: the names take two pages, and the edge is at another core node for the second one.
func TestLongListOfNames(t *testing.T) {
	t.Parallel()
	need.Full(t)
	acme := found(t, "acme")
	const count = 4100
	all := acme.revocations(t, count)
	edge, first := acme.ledger(t, all[1:]...), acme.ledger(t, all...)
	second, questions := acme.ledger(t, append(all[10:], all[:10]...)...), 0
	got := mustFetch(t, new(trust.Fetch), edge, func(ask trust.NewsAsk) trust.NewsTold {
		questions++
		if questions <= 2 {
			return process(t, first, 1)(ask)
		}
		return process(t, second, 2)(ask)
	})
	mustAgree(t, edge, second, count)
	if got.names != 4096+count || got.returned != 0 {
		t.Errorf("moved %+v, want one page of the first list, the whole second list, and nothing back", got)
	}
}

// TestAnyCoreNodeMayAnswer has each question answered by one of three core nodes.
// Whatever that exchange has left, the next one with a single core node makes both sides equal.
func TestAnyCoreNodeMayAnswer(t *testing.T) {
	t.Parallel()
	need.Full(t)
	acme := found(t, "acme")
	all := acme.revocations(t, 500)
	for seed := range uint64(9) {
		random := mathrand.New(mathrand.NewPCG(seed, 0))
		some := func(count int) *trust.Ledger {
			random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
			return acme.ledger(t, all[:count]...)
		}
		edge, books := some(random.IntN(100)), []*trust.Ledger{some(480), some(480), some(480)}
		cores := []coreNode{process(t, books[0], 1), process(t, books[1], 2), process(t, books[2], 3)}
		var f trust.Fetch
		if _, err := fetch(t, &f, edge, func(ask trust.NewsAsk) trust.NewsTold { return cores[random.IntN(3)](ask) }); err != nil {
			t.Logf("seed %d: the edge asks again after: %v", seed, err)
		}
		mustFetch(t, &f, edge, cores[seed%3])
		if !bytes.Equal(edge.Sum(), books[seed%3].Sum()) {
			t.Errorf("seed %d: the edge has %d records, and the core node %d", seed, edge.Shared(), books[seed%3].Shared())
		}
	}
}

// A core node that is too old answers without a sum. The edge must not ask it for ever.
func TestAnswerWithoutASumEndsTheExchange(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	page := trust.NewsTold{Records: acme.revocations(t, 1), More: true}
	var f trust.Fetch
	if _, err := fetch(t, &f, acme.ledger(t), func(trust.NewsAsk) trust.NewsTold { return page }); err == nil {
		t.Error("the exchange has ended without an error")
	}
}

// TestMapsMoveBothWays: maps are not part of the sum.
func TestMapsMoveBothWays(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	placed, err := trust.SignMap(rand.Reader, acme.root, &region.Map{Number: 1, Regions: []string{"eu"},
		Rules: []region.Rule{{Pattern: "*", Regions: []string{"eu"}}}})
	if err != nil {
		t.Fatal(err)
	}
	both := acme.revocations(t, 5)
	edge, core, restored := acme.ledger(t, both...), acme.ledger(t, append(both, placed)...), acme.ledger(t, both...)
	if got := exchange(t, edge, core); !edge.Has(placed.Name) || got.records != 1 || got.returned != 0 {
		t.Errorf("moved %+v, want the map to the edge", got)
	}
	if got := exchange(t, edge, restored); !restored.Has(placed.Name) || got.names != 0 || got.returned != 1 {
		t.Errorf("moved %+v, want the map to the core", got)
	}
}

// TestRefusedRecordHidesNoOther: the edge cannot take one record of the core node.
func TestRefusedRecordHidesNoOther(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	all := acme.revocations(t, 5)
	edge, core := acme.ledger(t, all[4]), acme.ledger(t, all...)
	var f trust.Fetch
	got := mustFetch(t, &f, edge, func(ask trust.NewsAsk) trust.NewsTold {
		told := core.News(1, ask)
		for i, r := range told.Records {
			if r.Name == all[1].Name {
				told.Records[i].Signature = nil
			}
		}
		return told
	})
	if got.refused == 0 || edge.Shared() != 4 {
		t.Errorf("moved %+v, and the edge has %d records, want 4", got, edge.Shared())
	}
	mustFetch(t, &f, edge, process(t, core, 1))
	mustAgree(t, edge, core, 5)
}

func TestListedRecordDoesNotCome(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	all := acme.revocations(t, 2)
	core := acme.ledger(t, all...)
	_, err := fetch(t, new(trust.Fetch), acme.ledger(t, all[1]), func(ask trust.NewsAsk) trust.NewsTold {
		told := core.News(1, ask)
		told.Records = nil
		return told
	})
	if err == nil {
		t.Error("the exchange succeeds, so the edge would not ask again")
	}
}

// TestEdgeGetsOnlyItsKinds: no question shows an edge an invitation or another edge, and no number is out of range.
func TestEdgeGetsOnlyItsKinds(t *testing.T) {
	t.Parallel()
	acme := found(t, "acme")
	core, revoked := acme.enrolled(t, 1), acme.revocations(t, 1)[0]
	addAll(t, core, acme.record(t, "invitation.x", trust.Invited{Secret: []byte("secret")}), revoked)
	asks := []trust.NewsAsk{{}, {Names: []string{"invitation.x", "use.0.0", "unknown", revoked.Name}}}
	for _, seen := range []int{math.MinInt, -1, 0, 1, 2, math.MaxInt} {
		asks = append(asks, trust.NewsAsk{Seen: &seen}, trust.NewsAsk{List: &trust.Cursor{Run: 1, Seen: seen}})
	}
	for i, ask := range asks {
		var got, want []string
		told := core.News(1, ask)
		for _, r := range told.All() {
			got = append(got, r.Name)
		}
		if told.List != nil {
			got = append(got, told.List.Names...)
		}
		if i > 0 && i < 8 { // the first question asks for nothing
			want = []string{revoked.Name}
		}
		if !slices.Equal(got, want) {
			t.Errorf("question %d gets %v, want %v", i, got, want)
		}
	}
}
