package membership_test

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/cluster/gossip"
	"github.com/causeway-sync/causeway/internal/cluster/membership"
	"github.com/causeway-sync/causeway/protocol/peers"
)

func TestCheckGossip(t *testing.T) {
	t.Parallel()
	card := peers.Card{Cluster: "shops", Node: "core-1", Role: peers.Core, API: "127.0.0.1:1", NATS: "127.0.0.1:2"}
	for _, c := range []struct {
		cfg  gossip.Config
		want string
	}{
		{gossip.Config{}, ""},
		{gossip.Config{Listen: "[::1]:7401", Join: []string{"[2001:db8::1]:7401", "core-2.shop:7401"}}, ""},
		{gossip.Config{Listen: "0.0.0.0:7401"}, "gossip: got"},
		{gossip.Config{Listen: "0.0.0.0:7401", KeyFile: "keys"}, ""},
		{gossip.Config{Join: []string{"core-2"}}, "join[0]: got"},
		{gossip.Config{Join: []string{"core-2:0"}}, "join[0]: got"},
		{gossip.Config{Listen: "127.0.0.1:1", Advertise: strings.Repeat("x", 500)}, "advertise: got"},
	} {
		c.cfg.Card = card
		err := membership.CheckGossip(c.cfg, false)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("CheckGossip(%+v) = %v, want %q", c.cfg, err, c.want)
		}
	}
}
