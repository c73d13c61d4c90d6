package loop

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// TestHistoryNeeded: the mode is in force until every feed that was stuck has gone on, or the edge has attached again.
func TestHistoryNeeded(t *testing.T) {
	t.Parallel()
	a, b := protocol.Feed{Space: "a", Origin: "edge-1~a"}, protocol.Feed{Space: "b", Origin: "edge-1~a"}
	o := &operator{}
	u := Uplink{host: o}
	for i, step := range []struct {
		in    protocol.EdgeInput
		facts []protocol.Fact
		want  string // in what the operator is told; empty: nothing is
	}{
		{protocol.PublishFailed{Feed: a, Kind: protocol.Unreadable}, nil, ""},
		{protocol.PublishFailed{Feed: a, Kind: protocol.LeftOut}, nil, "space a "},
		{protocol.PublishFailed{Feed: a, Kind: protocol.LeftOut}, nil, ""},
		{protocol.PublishFailed{Feed: b, Kind: protocol.LeftOut}, nil, "1 more"},
		{protocol.Published{Feed: a}, nil, "space b "},
		{protocol.Published{Feed: b}, nil, "is over"},
		{protocol.PublishFailed{Feed: a, Kind: protocol.LeftOut}, nil, "space a "},
		{protocol.Wake{}, []protocol.Fact{protocol.AttachGranted{}}, "is over"},
	} {
		o.told = nil
		u.noteStuck(step.in, step.facts)
		if got := strings.Join(o.told, "\n"); !strings.Contains(got, step.want) || (got == "") != (step.want == "") {
			t.Errorf("step %d: told %q, want %q", i, got, step.want)
		}
	}
}

// TestStoredAfterAStoreWasReplaced: what a core store said counts no more when it has lost its storage.
func TestStoredAfterAStoreWasReplaced(t *testing.T) {
	t.Parallel()
	f := protocol.Feed{Space: shop, Origin: "edge-1~a"}
	var u Uplink
	stored := func() bool { return u.Stored(shop, vclock.Dot{Origin: f.Origin, Seq: 3}) }
	u.stores.note(protocol.Wake{}, []protocol.Fact{protocol.AttachGranted{Required: 2}})
	for _, store := range []string{"core-1", "core-1", "core-2"} {
		if stored() {
			t.Fatalf("stored before the receipt of %s", store)
		}
		receipt := protocol.Receipt{Feed: f, Store: store, Head: protocol.Head{Seq: 3}}
		u.stores.note(protocol.Received{Message: protocol.Receipts{Receipts: []protocol.Receipt{receipt}}}, nil)
	}
	if !stored() {
		t.Fatal("not stored after the receipts of two stores")
	}
	if u.stores.note(protocol.Wake{}, []protocol.Fact{protocol.StoreReplaced{Store: "core-2"}}); stored() {
		t.Error("stored although one of the two stores was replaced")
	}
}
