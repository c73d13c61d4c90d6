package plan

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// The number of messages in a conversation.
const fewestMessages, mostMessages = 4, 12

// conversations draws the calls of a client that stays at one node and serves one customer after another. It opens a
// session for each, appends messages, and reads the session at the end.
func (p *Plan) conversations(l *Workload, client int, rng *rand.Rand) []Call {
	space := l.Spaces[client%len(l.Spaces)]
	sites := ClientNodes(p, l, space)
	if len(sites) == 0 {
		return nil
	}
	base := Call{Client: fmt.Sprintf("c%d", client), Node: sites[client/len(l.Spaces)%len(sites)], Space: space}
	var calls []Call
	var opened time.Duration
	customers, left := 0, 0
	for at := RandomPause(l.Every, rng); at < l.Until; at += l.Every/2 + RandomPause(l.Every/2, rng) {
		base.At = at
		if left == 0 || p.comesBack(base.Node, opened, at) {
			customers++
			base.Session = fmt.Sprintf("%s-%d", base.Client, customers)
			opened, left = at, fewestMessages+rng.IntN(mostMessages-fewestMessages+1)
			open := base
			open.Kind, open.Order, open.TTL = CallOpen, "turns", l.TTL
			calls = append(calls, open)
			continue
		}
		say := base
		say.Kind, say.Words, say.Batch = CallAppend, l.Words, 1+rng.IntN(max(l.Batch, 1))
		say.Core, say.Keyed = rng.Float64() < l.Core, rng.Float64() < l.Keyed
		if say.Keyed {
			say.Retries = RandomRetries([]string{base.Node}, rng)
		}
		p.varyCall(l, &say, rng)
		calls = append(calls, say)
		left = max(left-say.Batch, 0)
		if left == 0 {
			read := base
			read.Kind = CallRead
			calls = append(calls, read)
		}
	}
	return calls
}

// comesBack reports whether a node starts, or recovers from a fault of its own, in (from, to]. It may then lack a session
// that a client tried to open before.
func (p *Plan) comesBack(node string, from, to time.Duration) bool {
	between := func(at time.Duration) bool { return from < at && at <= to }
	return slices.ContainsFunc(p.Nodes, func(n NodePlan) bool { return between(n.Join) && n.Name == node }) ||
		slices.ContainsFunc(p.Faults, func(f Fault) bool {
			return between(f.At+f.For) && !OfNetwork(f.Kind) && slices.Contains(f.Nodes, node)
		})
}
