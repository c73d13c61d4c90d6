package core

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/store/inventory"
)

// A stolen till is erased after its replacement has joined. No other device of that name is hit.
func TestRevokeReplacedDevice(t *testing.T) {
	t.Parallel()
	ctx, f, must := t.Context(), startFounded(t), mustIn(t)
	f.join(t, "till-7")
	stolenData, stolen := f.join(t, "till-7")
	f.grant(t, "till-7", "store-43") // a second certificate of that key
	data, present := f.join(t, "till-7")
	till, key := runTill(t, data, "till-7", func(*edge.Config) {}), trust.KeyID(stolen.Certificate())
	if _, err := link.Administer(ctx, f.data, trust.Revocation("till-7", "AAAA-AAAA")); err == nil {
		t.Error("a key that nobody has was revoked")
	}
	ask := trust.Revocation("till-7", strings.ToLower(key))
	must(link.Administer(ctx, f.data, ask))
	ask.Erase = true
	must(link.Administer(ctx, f.data, ask))
	e, err := openTill(t, stolenData)
	must(e, err)
	ended := make(chan error, 1)
	go func() { ended <- e.Run(ctx) }()
	await(t, "the stolen till ends", func() bool { return len(ended) > 0 })
	if err := <-ended; !errors.Is(err, inventory.ErrOrdered) {
		t.Errorf("the stolen till ends with %v", err)
	}
	n := f.nodeNamed(t, "till-7", trust.AdminAsk{})
	if n.State == "revoked" || n.Erase != "" || len(n.Earlier) != 2 || n.Earlier[0].Erase != "" || n.Earlier[1].Erase != trust.EraseDelivered {
		t.Errorf("the list has %+v", n)
	}
	atCore, err := client.New("http://" + f.Addr())
	must(atCore, err)
	must(till.Session("store-42", "s").Open(ctx, client.Opening{}))
	await(t, "the replacement syncs", func() bool { _, err := atCore.Session("store-42", "s").Document(ctx); return err == nil })
	must(link.Administer(ctx, f.data, trust.Revocation("till-7", trust.KeyID(present.Certificate()))))
	if n := f.nodeNamed(t, "till-7", trust.AdminAsk{}); n.State != "revoked" || n.Erase != "" {
		t.Errorf("after its own revocation the replacement is %+v", n)
	}
}

// Only a device that keeps its store, and proves its old key, is left out of the disks that an erasure has not reached.
func TestNewKeyIsNoReplacedDevice(t *testing.T) {
	t.Parallel()
	f, must := startFounded(t), mustIn(t)
	_, lost := f.join(t, "till-7")
	data, _ := f.join(t, "till-7")
	joinAgain := func(keepsStore bool) string {
		own, err := link.JoinWith(t.Context(), data, f.invite(t, trust.Invited{Node: "till-7", Spaces: tillSpaces}), "", trust.Needs{}, keepsStore)
		must(own, err)
		return trust.KeyID(own.Certificate())
	}
	wantLeft := func(want ...string) {
		t.Helper()
		var got []string
		for _, n := range f.replaced() {
			got = append(got, trust.KeyID(n.Certificate))
		}
		if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
			t.Errorf("the devices that have left are %q, want %q", got, want)
		}
	}
	joinAgain(true)
	copied := joinAgain(true)
	wantLeft(trust.KeyID(lost.Certificate()))
	joinAgain(false)
	wantLeft(trust.KeyID(lost.Certificate()), copied)
}
