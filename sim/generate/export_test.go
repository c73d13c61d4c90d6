package generate

import (
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// CrowdedPlan has together what few drawn plans with small limits have: guests, damaged ops in a row, and a give-up.
func CrowdedPlan() *plan.Plan {
	d := generator{rng: plan.Rand(1, "crowd"), shape: Shape{Cores: 3, Edges: 2}}
	d.plan = plan.Plan{Length: 40 * time.Second, Settle: settleTime, SmallLimits: true, Messages: true, AheadOps: 1,
		Net: plan.Quality{Delay: 20 * time.Millisecond}, Expect: plan.Expect{Converge: true},
		Workload: &plan.Workload{Every: time.Second, Roam: 0.5, Spaces: []string{"default", "store-42"}}}
	d.nodes()
	for i := range d.plan.Nodes {
		if n := &d.plan.Nodes[i]; !n.Core {
			n.Spaces, n.Join, n.Guests = nil, 0, 5*time.Second
			for _, at := range []time.Duration{5, 10, 15} {
				d.plan.Faults = append(d.plan.Faults, plan.Fault{Kind: plan.BitFlip, At: at * time.Second, Class: "op", Nodes: []string{n.Name}})
			}
		}
	}
	d.crowd()
	d.damageUnsent()
	return &d.plan
}

// PilePlans returns a plan for each pile, in a cluster in which nothing else goes wrong.
func PilePlans() (plans []*plan.Plan) {
	for _, pile := range piles {
		d := generator{rng: plan.Rand(1, "pile"), shape: Shape{Cores: 3, Edges: 2}}
		d.plan = plan.Plan{Settle: settleTime, Net: plan.Quality{Delay: 20 * time.Millisecond}, Expect: plan.Expect{Converge: true}}
		d.nodes()
		pile(&d, d.pileUp())
		plans = append(plans, &d.plan)
	}
	return plans
}
