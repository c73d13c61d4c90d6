package plan

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"
)

// AllCalls gives the explicit calls of the plan and those that its workload
// draws from the seed, ascending by time.
func (p *Plan) AllCalls(seed uint64) []Call {
	calls := append(slices.Clone(p.Calls), p.expand(Rand(seed, "calls"), Rand(seed, "calls", "details"))...)
	slices.SortStableFunc(calls, func(a, b Call) int { return cmp.Compare(a.At, b.At) })
	return calls
}

// expand draws the calls of a plan's workload.
func (p *Plan) expand(rng, details *rand.Rand) []Call {
	if p.Workload == nil {
		return nil
	}
	l := *p.Workload
	l.Every = cmp.Or(l.Every, time.Second)
	l.Until = cmp.Or(l.Until, p.Length)
	l.Sessions = max(l.Sessions, 1)
	l.Clients = max(l.Clients, 1)
	if len(l.Spaces) == 0 {
		l.Spaces = []string{"default"}
	}
	if len(l.Mix) == 0 {
		l.Mix = DefaultMix
	}
	var calls []Call
	if l.Words > 0 {
		for i := range l.Clients {
			calls = append(calls, p.conversations(&l, i, rng)...)
		}
		return calls
	}
	for _, space := range l.Spaces {
		calls = append(calls, p.openings(&l, space)...)
	}
	for i := range l.Clients {
		calls = append(calls, p.clientCalls(&l, fmt.Sprintf("c%d", i), i, rng)...)
	}
	for i := range calls {
		p.varyCall(&l, &calls[i], details)
	}
	return calls
}

// lateRetry is how long after a call a late retry of it comes, at least: longer
// than a stream remembers message ids.
const lateRetry = DedupWindow + 10*time.Second

// extraSessions are those that anybody opens, in any way, and more than once.
const extraSessions = 3

// replyReach is among how many of the last messages a reply finds its parent.
const replyReach = 12

// varyCall adds the rare options to a call: conditions, large values, parents, versions, late retries and reused keys.
func (p *Plan) varyCall(l *Workload, c *Call, rng *rand.Rand) {
	write := !IsRead(c.Kind)
	if c.Client != "opener" && l.Mix[CallOpen] > 0 && (c.Kind == CallOpen && rng.IntN(2) == 0 || rng.IntN(8) == 0) {
		c.Session = fmt.Sprintf("o%d", rng.IntN(extraSessions))
	}
	if c.Kind == CallOpen && c.Client != "opener" { // once more, at another node perhaps
		c.Order, c.TTL = orderOfSession(c.Session), l.TTL
		if c.Session[0] == 'o' && rng.IntN(2) == 0 {
			c.Order = "chat"
		}
	}
	if write && c.Kind != CallOpen && l.Match > 0 && rng.Float64() < l.Match {
		c.IfMatch = true
	}
	c.Remote = c.Core && l.Remote > 0 && rng.Float64() < l.Remote
	c.Large = MayBeLarge(c.Kind) && l.Large > 0 && rng.Float64() < l.Large
	c.After = c.Kind == CallAppend && l.After > 0 && rng.Float64() < l.After
	c.Reply = c.Kind == CallAppend && l.Reply > 0 && rng.Float64() < l.Reply
	if c.Reply {
		c.Target = rng.IntN(replyReach)
	}
	if write && c.Keyed && l.Late > 0 && rng.Float64() < l.Late {
		r := Retry{After: lateRetry + time.Duration(rng.Int64N(int64(lateRetry))), Always: rng.IntN(2) == 0}
		if sites := ClientNodes(p, l, c.Space); rng.IntN(2) == 0 && len(sites) > 0 {
			r.Node = sites[rng.IntN(len(sites))]
		}
		c.Retries = append(c.Retries, r)
	}
	if (c.Kind == CallAppend || c.Kind == CallPatch) && len(c.Retries) == 0 {
		c.Reuse = rng.Float64() < l.Reuse
	}
}

// DefaultMix is how often clients ask for what.
var DefaultMix = map[CallKind]int{CallAppend: 50, CallPatch: 15, CallRead: 12, CallEdit: 5, CallRedact: 1, CallAdd: 6, CallInsert: 4,
	CallRemove: 2, CallMove: 3, CallErase: 0, CallChanges: 1}

// moves are what clients ask for; an ended session is of little use, so that it
// is reopened more often than ended.
var moves = [...]string{"active", "paused", "active", "paused", "active", "reopened", "reopened", "ended"}

// ClientNodes returns the nodes that the clients of a space can call.
func ClientNodes(p *Plan, l *Workload, space string) []string {
	var list []string
	for _, n := range p.Nodes {
		at := !n.Core && n.Serves(space)
		if len(l.Nodes) > 0 {
			at = slices.Contains(l.Nodes, n.Name)
		}
		if at || n.Core && l.AtCores {
			list = append(list, n.Name)
		}
	}
	return list
}

// Serves reports whether a node answers requests about a space.
func (n *NodePlan) Serves(space string) bool {
	return n.Core || n.Guests > 0 || space == "default" || slices.Contains(n.Spaces, "*") || slices.Contains(n.Spaces, space)
}

// openings opens each session at one node, early on.
func (p *Plan) openings(l *Workload, space string) []Call {
	var calls []Call
	sites := ClientNodes(p, l, space)
	if len(sites) == 0 {
		return nil
	}
	for from := time.Duration(0); ; from += l.Turnover {
		for s := range l.Sessions {
			c := Call{At: from + time.Duration(s+1)*time.Millisecond, Client: "opener", Node: sites[s%len(sites)],
				Space: space, Session: l.session(s, from), Kind: CallOpen, TTL: l.TTL, Keyed: true}
			c.Order = orderOfSession(c.Session)
			calls = append(calls, c)
			if l.Turnover > 0 {
				c.At, c.Kind, c.To, c.Order, c.TTL = from+l.Turnover, CallMove, "ended", "", 0
				calls = append(calls, c)
			}
		}
		if l.Turnover == 0 || from+l.Turnover >= l.Until {
			return calls
		}
	}
}

// session names the session that has a number at a time.
func (l *Workload) session(n int, at time.Duration) string {
	if l.Turnover == 0 || at < l.Turnover {
		return fmt.Sprintf("s%d", n)
	}
	return fmt.Sprintf("s%d-%d", n, at/l.Turnover)
}

// orderOfSession makes one session in three a group chat.
func orderOfSession(name string) string {
	name, _, _ = strings.Cut(strings.TrimPrefix(name, "s"), "-")
	if n, err := strconv.Atoi(name); err == nil && n%3 == 2 {
		return "chat"
	}
	return "turns"
}

// clientCalls draws the calls of one client.
func (p *Plan) clientCalls(l *Workload, name string, i int, rng *rand.Rand) []Call {
	var calls []Call
	space := l.Spaces[i%len(l.Spaces)]
	sites := ClientNodes(p, l, space)
	if len(sites) == 0 {
		return nil
	}
	site := sites[i/len(l.Spaces)%len(sites)]
	for at := RandomPause(l.Every, rng); at < l.Until; at += RandomPause(l.Every, rng) {
		if rng.Float64() < l.Roam {
			site = sites[rng.IntN(len(sites))]
		}
		session := 0
		if rng.Float64() >= l.Same {
			session = rng.IntN(l.Sessions)
		}
		c := Call{At: at, Client: name, Node: site, Space: space, Session: l.session(session, at), Kind: randomKind(l.Mix, rng),
			Target: rng.IntN(SetCount), Core: rng.Float64() < l.Core, Keyed: rng.Float64() < l.Keyed}
		switch c.Kind {
		case CallAppend:
			c.Batch = 1 + rng.IntN(max(l.Batch, 1))
		case CallMove:
			c.To = moves[rng.IntN(len(moves))]
		case CallPatch:
			c.IfMatch = rng.IntN(8) == 0
		}
		if c.Keyed && !IsRead(c.Kind) {
			c.Retries = RandomRetries(sites, rng)
		}
		calls = append(calls, c)
	}
	return calls
}

// RandomRetries draws how a client asks again: soon, here or elsewhere, and now and
// then although it was answered.
func RandomRetries(sites []string, rng *rand.Rand) []Retry {
	var list []Retry
	after := time.Duration(0)
	for range rng.IntN(3) {
		after += time.Duration(100+rng.IntN(9000)) * time.Millisecond
		r := Retry{After: after, Always: rng.IntN(4) == 0}
		if rng.IntN(3) == 0 {
			r.Node = sites[rng.IntN(len(sites))]
		}
		list = append(list, r)
	}
	return list
}

// RandomPause draws an exponential pause.
func RandomPause(mean time.Duration, rng *rand.Rand) time.Duration {
	return max(time.Duration(rng.ExpFloat64()*float64(mean)), time.Microsecond)
}

// randomKind chooses a kind by weight.
func randomKind(mix map[CallKind]int, rng *rand.Rand) CallKind {
	total := 0
	for k := CallOpen; k <= CallText; k++ {
		total += mix[k]
	}
	at := rng.IntN(max(total, 1))
	for k := CallOpen; k <= CallText; k++ {
		at -= mix[k]
		if at < 0 {
			return k
		}
	}
	return CallRead
}

// TextCount is how many texts of a session clients edit.
const TextCount = 2

// MayBeLarge reports whether calls of this kind have a use for [Call.Large].
func MayBeLarge(k CallKind) bool { return k == CallAppend || k == CallEdit || k == CallPatch }

// Rand returns the random source for one purpose, so that a change to one part of a run does not affect the others.
func Rand(seed uint64, purpose ...string) *rand.Rand {
	h := fnv.New64a()
	for _, p := range purpose {
		h.Write([]byte(p)) // a hash never returns an error
		h.Write([]byte{0})
	}
	return rand.New(rand.NewPCG(seed, h.Sum64()))
}

// IsRead reports whether a call changes nothing.
func IsRead(k CallKind) bool { return k == CallRead || k == CallChanges }

// SetCount is how many sets of a session the drawn calls are about.
const SetCount = 8
