package credentials_test

import (
	"crypto/rand"
	"errors"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// TestTake has nodes join of which the core node knows no more than they ask for, and looks at
// what they read when they start.
func TestTake(t *testing.T) {
	t.Parallel()
	founder := t.TempDir()
	core, err := credentials.Found(founder, "acme", "core-1", credentials.Settings{})
	if err != nil {
		t.Fatal(err)
	}
	root, err := credentials.RootKey(founder)
	if err != nil {
		t.Fatal(err)
	}
	spaces := []trust.Grant{{Space: "store-42", Write: true}}
	for _, who := range []trust.Identity{
		{Cluster: "acme", Role: peers.Edge, Name: "till-7", Spaces: spaces}, {Cluster: "acme", Role: peers.Core, Name: "core-2"},
	} {
		data := filepath.Join(t.TempDir(), who.Name)
		i := trust.Invitation{Cores: []string{"core.acme.example:7201"}, Core: who.Role == peers.Core}
		if _, err := credentials.NewJoining(data, i); err != nil {
			t.Fatal(err)
		}
		j, err := credentials.NewJoining(data, i) // it asks again with the key of the first try
		if err != nil {
			t.Fatal(err)
		}
		j.Root = core.Root
		ask, err := j.Ask("")
		if err != nil {
			t.Fatal(err)
		}
		key, err := trust.RequestedKey(ask.Key)
		if err != nil {
			t.Fatal(err)
		}
		c, err := trust.NewNode(rand.Reader, time.Now(), core.Issuer, who, key)
		if who.Role == peers.Core {
			c, err = trust.NewIssuer(rand.Reader, time.Now(), root, who.Name, "", key)
		}
		if err != nil {
			t.Fatal(err)
		}
		if _, err := j.Take(trust.JoinTold{Code: "invitation_used"}); !errors.Is(err, trust.ErrUsed) {
			t.Errorf("%s is refused: %v", who.Name, err)
		}
		if _, err := j.Take(trust.JoinTold{Certificate: c.Raw, Issuer: core.Issuer.Certificate.Raw, Name: who.Name}); err != nil {
			t.Fatal(err)
		}
		own, err := credentials.Load(data)
		if err != nil {
			t.Fatal(err)
		}
		who.Region = "main"
		if !reflect.DeepEqual(own.Who, who) || len(own.Issuers()) != 1 || !reflect.DeepEqual(own.Settings.Cores, i.Cores) ||
			(own.Issuer.Key != nil) != (who.Role == peers.Core) {
			t.Errorf("%s is %+v with settings %+v", who.Name, own.Who, own.Settings)
		}
	}
}

func TestJoiningAgainKeepsTheRecords(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	core, err := credentials.Found(t.TempDir(), "acme", "core-1", credentials.Settings{})
	must(err)
	data, names := t.TempDir(), []string{"revoked.first", "revoked.second"}
	who := trust.Identity{Cluster: "acme", Role: peers.Edge, Name: "till-7", Spaces: []trust.Grant{{Space: "shop"}}}
	var i trust.Invitation
	i.Of(trust.Fingerprint(core.Root))
	for _, name := range names {
		i.ID[0]++
		j, err := credentials.NewJoining(data, i)
		must(err)
		j.Root = core.Root
		ask, err := j.Ask("")
		must(err)
		key, err := trust.RequestedKey(ask.Key)
		must(err)
		c, err := trust.NewNode(rand.Reader, time.Now(), core.Issuer, who, key)
		must(err)
		record, err := trust.Sign(rand.Reader, core.Issuer, name, []byte(`{"node":"till-8"}`))
		must(err)
		_, err = j.Take(trust.JoinTold{Certificate: c.Raw, Issuer: core.Issuer.Certificate.Raw, Records: []trust.Record{record}})
		must(err)
	}
	own, err := credentials.Load(data)
	must(err)
	records, err := own.OpenRecords(data, must)
	must(err)
	records.Read(func(b *trust.Ledger) {
		for _, name := range names {
			if !b.Has(name) {
				t.Errorf("the edge lacks the record %s", name)
			}
		}
	})
}
