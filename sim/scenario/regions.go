package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/sim/plan"
)

// checkRegions checks the number of core nodes in each region, and that each edge is of one of the regions.
func (b *builder) checkRegions(v *value) {
	names, cores := b.plan.Regions(), map[string]int{}
	for _, n := range b.plan.Nodes {
		if n.Core {
			cores[cmp.Or(n.Region, region.Main)]++
		} else if n.Region != "" && !slices.Contains(names, n.Region) {
			b.fail(v, fmt.Sprintf("edge %s in region %s", n.Name, n.Region), "a region with core nodes: "+strings.Join(names, ", "))
		}
	}
	if len(names) == 0 {
		b.fail(v, "0 core nodes", "1, 3 or 5")
	}
	for _, name := range names {
		got := fmt.Sprintf("%d core nodes", cores[name])
		if len(names) > 1 {
			got += " in region " + name
		}
		if !slices.Contains([]int{1, 3, 5}, cores[name]) {
			b.fail(v, got, "1, 3 or 5")
		}
	}
}

// placements reads the list under "place".
func (b *builder) placements(v *value) {
	names := b.plan.Regions()
	for _, item := range b.list(v) {
		var p plan.Placement
		o := b.object(item, "at", "spaces", "in", "pin", "remove", "by")
		b.when(o, "at", &p.At)
		b.text(o.at("spaces"), &p.Pattern)
		b.texts(o.at("in"), &p.Regions)
		b.boolean(o.at("pin"), &p.Pin)
		b.text(o.at("remove"), &p.Remove)
		b.text(o.at("by"), &p.By)
		if places := p.Pattern != "" && len(p.Regions) > 0; places == (p.Remove != "") {
			b.expect(item, "spaces with in, or remove")
		}
		for _, name := range append(slices.Clone(p.Regions), p.Remove, p.By) {
			if name != "" && !slices.Contains(names, name) && !b.drawn {
				b.fail(item, "region "+name, "a region with core nodes: "+strings.Join(names, ", "))
			}
		}
		b.plan.Place = append(b.plan.Place, p)
	}
	slices.SortStableFunc(b.plan.Place, func(p, q plan.Placement) int { return cmp.Compare(p.At, q.At) })
}

func placementText(p *plan.Placement) flow {
	return flow{}.span("at", p.At).text("spaces", p.Pattern).names("in", p.Regions).flag("pin", p.Pin).text("remove", p.Remove).text("by", p.By)
}
