package ledger

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// A second grant is excused only for a core node to which the network has not brought the first claim with its causes.
func TestLedgerKnowsRivalClaims(t *testing.T) {
	t.Parallel()
	opened, claimed := vclock.Dot{Origin: "edge-1~a", Seq: 1}, vclock.Dot{Origin: "edge-2~a", Seq: 1}
	open := &Op{Dot: opened, Body: session.Open{}}
	claim := &Op{Dot: claimed, Deps: vclock.Of(opened), Body: session.Claim{Key: "k"}}
	for _, c := range []struct {
		name string
		ops  []*Op
		ask  protocol.ClaimAsk
		want bool
	}{
		{"the claim has come", []*Op{open, claim}, protocol.ClaimAsk{Key: "k"}, true},
		{"its cause has not", []*Op{claim}, protocol.ClaimAsk{Key: "k"}, false},
		{"another call", []*Op{open, claim}, protocol.ClaimAsk{Key: "other"}, false},
		{"a takeover of it", []*Op{open, claim}, protocol.ClaimAsk{Key: "k", Over: claimed.String()}, false},
	} {
		if got := (Disk{Received: c.ops}).HasRival(c.ask); got != c.want {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}
