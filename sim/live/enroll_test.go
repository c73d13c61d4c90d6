package live_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/sim/live"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/sim/scenario"
)

// A scenario that ships holds with nodes that have certificates, of which one is revoked and
// joins again.
func TestShippedScenarioWithIdentities(t *testing.T) {
	t.Parallel()
	need.Full(t)
	p, err := scenario.LoadShipped("split-core", 1)
	if err != nil {
		t.Fatal(err)
	}
	p.Identities = true
	out := p.Nodes[len(p.Nodes)-1].Name
	p.Faults = append(p.Faults,
		plan.Fault{Kind: plan.Revoke, At: p.Length * 3 / 4, For: p.Length / 6, Nodes: []string{out}})
	opt := options(t)
	opt.Speed = 60
	r, err := live.Run(t.Context(), p, 1, opt)
	if err != nil {
		t.Fatal(err)
	}
	report(t, r)
	wantJudged(t, r)
	for _, n := range p.Nodes {
		dirs, err := filepath.Glob(filepath.Join(opt.Dir, "*", n.Name))
		if err != nil || len(dirs) != 1 || !credentials.Exist(dirs[0]) {
			t.Errorf("%s has no credentials: %q, %v", n.Name, dirs, err)
		}
	}
	dirs, err := filepath.Glob(filepath.Join(opt.Dir, "*", p.Nodes[0].Name))
	if err != nil || len(dirs) != 1 {
		t.Fatalf("directories %q, %v", dirs, err)
	}
	own, err := credentials.Load(dirs[0])
	if err != nil {
		t.Fatal(err)
	}
	records, err := own.OpenRecords(dirs[0], func(err error) { t.Error(err) })
	if err != nil {
		t.Fatal(err)
	}
	revoked := 0
	records.Read(func(b *trust.Ledger) {
		for _, r := range b.Records() {
			if strings.HasPrefix(r.Name, "revoked.") {
				revoked++
			}
		}
		if slices.ContainsFunc(b.Nodes(), func(n trust.Node) bool { return n.Revoked }) {
			t.Error("who joined again is still out")
		}
	})
	if revoked != 1 {
		t.Errorf("%d certificates were revoked, want 1", revoked)
	}
}
