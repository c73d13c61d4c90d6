package dense

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
)

// subjects are the things that clients write. Each has the request that makes the thing, and then steps that change it.
var subjects = []string{
	"say regenerate",
	"say answer reply",
	"say edit",
	"reply-as reply-as reply-as compact-shown",
	"turn turn erase-asker",
	"turn erase-asker patch",
	"put edit",
	"put edit retry clear",
	"put say reply",
	"put import say",
	"chain chain-fork chain-fork chain-redact sweep",
	"put forge-put say",
	"put say forge-old",
	"say-after say",
	"say-after say compact",
	"say-after say put reply",
	"say-after ghost say",
	"say-after say-after ghost",
	"say reuse-key add",
	"call result",
	"call claim claim complete",
	"call claim complete forge-claim",
	"call ask decide close",
	"call ask ask decide decide claim report",
	"say-any say-any forge-put",
	"patch patch add insert",
	"insert remove patch",
	"add patch",
	"nest nest choose",
	"nest patch add",
	"label label choose",
	"patch insert remove deadline free",
	"type type",
	"type retry",
	"ask-staff ask-staff staff-reply",
	"move move say",
	"label label open",
	"deadline say",
	"set-key deadline",
}

// removals are the ways to take a subject away.
var removals = []string{
	"", "", "clear", "clear", "compact", "compact cut", "rewrite", "redact", "redact clear", "expire renew", "erase",
}

// extras are groups of steps. A history has each group by an even chance.
var extras = []string{"retry retry", "pull-feed", "pull-one release", "sweep"}

// drawer makes a plan.
type drawer struct {
	*rand.Rand
	nodes int
	plan  plan
}

// draw returns the plan of a seed.
func draw(seed uint64) plan {
	d := drawer{Rand: rand.New(rand.NewPCG(seed, 1))}
	d.nodes = 2 + d.IntN(2)
	subject := strings.Fields(d.pick(subjects))
	menu, length := d.denseMenu(subject), 5+d.IntN(12)
	if d.IntN(200) == 0 {
		menu, length = d.longMenu(), 50+d.IntN(50)
	}

	d.addClocks()
	d.addStart(subject[0])
	hasGap := d.IntN(4) == 0
	if hasGap {
		d.addGap(subject)
	}
	d.add(subject[0])
	for range length {
		d.add(d.pick(menu))
	}
	if hasGap && d.IntN(2) == 0 { // the removals meet the gap at every node
		d.plan = append(d.plan, step{kind: syncStep}, step{0, "sweep", 0})
	}
	return d.plan
}

func (d *drawer) pick(list []string) string { return list[d.IntN(len(list))] }

// denseMenu returns the kinds of step for a short history. A kind that is listed twice is drawn twice as often.
func (d *drawer) denseMenu(subject []string) []string {
	menu := slices.Concat(subject, subject, strings.Fields(d.pick(removals)), []string{"pull"})
	for _, extra := range extras {
		if d.IntN(2) == 0 {
			menu = append(menu, strings.Fields(extra)...)
		}
	}
	if d.IntN(2) == 0 {
		menu = append(menu, d.pick(slices.Sorted(maps.Keys(requests))))
	}
	return menu
}

// longMenu returns the kinds of step for a long history. Most are messages, so that the session grows.
func (d *drawer) longMenu() []string {
	menu := strings.Fields(`say say say answer say-after reply compact
		pull pull pull pull-feed pull-one retry retry sweep`)
	menu = append(slices.Repeat(menu, 4), slices.Collect(maps.Keys(requests))...)
	slices.Sort(menu)
	return slices.DeleteFunc(menu, func(kind string) bool { return kind == "erase" || kind == "erase-asker" })
}

// add adds a step of a kind at any node.
func (d *drawer) add(kind string) {
	s := step{node: d.IntN(d.nodes), kind: kind, arg: d.IntN(12)}
	switch {
	case s.isPull():
		s.arg = (s.node + 1 + d.IntN(d.nodes-1)) % d.nodes
	case kind == "say-any" || strings.HasPrefix(kind, "forge"): // the argument is a seed
		s.arg = d.IntN(1000)
	}
	d.plan = append(d.plan, s)
}

// addClocks gives the nodes wrong clocks in half of the histories.
func (d *drawer) addClocks() {
	if d.IntN(2) == 0 {
		return
	}
	for node := range d.nodes {
		d.plan = append(d.plan, step{node, "clock", d.IntN(9)})
	}
}

// addStart opens the session, sometimes at two nodes. In half of the histories, all nodes begin with the subject.
func (d *drawer) addStart(first string) {
	opening := 0
	if d.IntN(3) == 0 {
		opening = d.IntN(12)
	}
	d.plan = append(d.plan, step{0, "open", opening})
	if d.IntN(8) == 0 {
		d.plan = append(d.plan, step{1, "open", d.IntN(12)})
	}
	if d.IntN(2) == 0 {
		d.plan = append(d.plan, step{0, first, d.IntN(12)})
	}
	d.plan = append(d.plan, step{kind: syncStep})
}

// addGap has a further node write something that only one of the others gets before the node vanishes.
func (d *drawer) addGap(subject []string) {
	lost := d.nodes
	kind := d.pick(append([]string{"say", subject[0]}, subject...))
	d.plan = append(d.plan, step{lost, kind, d.IntN(12)}, step{lost - 1, "pull", lost}, step{lost, "vanish", 0})
}
