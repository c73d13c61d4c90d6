package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/vclock"
)

// Bounds of a comparison.
const (
	runSessions   = 256                    // whose digests are compared as one
	maxNamed      = 1000                   // differing sessions that are named; the others are counted
	comparePause  = 200 * time.Millisecond // before a state that moves is looked at again
	sessionLooks  = 10                     // at a session that is being written to
	absentSession = "0000000000000000000000000000000000000000000000000000000000000000"
)

// side is a node whose state is compared.
type side struct {
	c    *client.Client
	name string // known once it has answered
	at   string // the core node that c's node asks; empty: c's node itself
	held vclock.Vector
}

// digest asks for a session or, without one, for a run of the space's sessions.
func (s *side) digest(ctx context.Context, space, id string, q url.Values) (d service.Digest, err error) {
	if q == nil {
		q = url.Values{}
	}
	q.Set("at", s.at)
	err = apiGet(ctx, s.c, client.Path(space, id, "/digest?"+q.Encode()), &d)
	if client.IsCode(err, "session_not_found") {
		return service.Digest{Session: id, Digest: absentSession}, nil
	}
	if err != nil {
		return d, err
	}
	if s.name = cmp.Or(d.Node, s.name); s.at != "" {
		s.at = s.name // the same from now on
	}
	return d, nil
}

// run hashes the sessions behind one name up to another, or as many as fit.
func (s *side) run(ctx context.Context, space, after, through string, each bool) (service.Digest, error) {
	return s.digest(ctx, space, "", url.Values{"after": {after}, "through": {through}, "each": {strconv.FormatBool(each)},
		"limit": {strconv.Itoa(runSessions)}, "brief": {"true"}})
}

// look notes what the node holds of a space.
func (s *side) look(ctx context.Context, space string) error {
	d, err := s.digest(ctx, space, "", url.Values{"limit": {"1"}})
	if err == nil {
		s.held, err = vclock.ParseRecord(d.Version)
	}
	return err
}

// repair has the node look at a session, of which the other side says otherwise.
func (s *side) repair(ctx context.Context, space, id string, ours, other service.Digest) error {
	members := map[string]string{"version": other.Version, "digest": other.Digest}
	if ordersDiffer(ours.Order, other.Order) {
		members["order"] = other.Order
	}
	body := rawjson.MustMarshal(members)
	path := client.Path(space, id, "/repair")
	return s.c.Do(ctx, client.Call{Method: http.MethodPost, Path: path, Body: body}, nil)
}

// ordersDiffer reports whether two nodes list messages in different orders.
//
// Shim for 0.8.0: a node of that release sends no digest of the order, which [compared] reports.
func ordersDiffer(a, b string) bool { return a != "" && b != "" && a != b }

// showAlike reports whether both nodes could read their sessions, and have the same state and order.
func showAlike(a, b service.Digest) bool {
	return a.Digest != "" && a.Digest == b.Digest && !ordersDiffer(a.Order, b.Order)
}

// gap is a run of ops that a node lacks.
type gap struct {
	Node   string        `json:"node"`
	Origin vclock.Origin `json:"origin"`
	From   vclock.Seq    `json:"from"`
	To     vclock.Seq    `json:"to"`
}

func (s *side) gaps(goal vclock.Vector) (list []gap) {
	for o, seq := range goal.All() {
		if held := s.held.At(o); held < seq {
			list = append(list, gap{s.name, o, held + 1, seq})
		}
	}
	return list
}

// difference is a session that two nodes show differently at one version, or of
// which one does not show all that it holds.
type difference struct {
	Session  string `json:"session"`
	Repaired string `json:"repaired,omitempty"` // at which node
	Detail   string `json:"detail,omitempty"`   // why it is not
}

// compared is the outcome for one space.
type compared struct {
	Space     string       `json:"space"`
	Result    string       `json:"result"`  // "equal", "lagging", "different", "not_carried" by the other
	Version   string       `json:"version"` // what the comparison covers
	Sessions  int          `json:"sessions"`
	Repaired  int          `json:"repaired"`
	Different int          `json:"different"` // still
	Pending   int          `json:"pending"`   // sessions that lack ops at one side, or are being written to
	Lacks     []gap        `json:"lacks"`
	Differing []difference `json:"differing"` // repaired or not; at most 1000
	// OrderUnchecked says that one of the nodes is too old to tell in which order it lists messages.
	OrderUnchecked bool `json:"order_unchecked,omitempty"`

	goal vclock.Vector
}

// comparison compares two nodes and has them repair what differs.
type comparison struct {
	node, with *side
	wait       time.Duration
	dry        bool
	found      func(space string, d difference) // is told at once
}

func (c *comparison) space(ctx context.Context, space string) (*compared, error) {
	out := &compared{Space: space, Lacks: []gap{}, Differing: []difference{}}
	if err := c.meet(ctx, out); err != nil {
		return out, err
	}
	for after := ""; ; {
		a, b, err := c.runs(ctx, space, after)
		if err == nil && !showAlike(a, b) {
			err = c.each(ctx, out, after, a.Next)
		}
		if err != nil {
			return out, err
		}
		out.OrderUnchecked = out.OrderUnchecked || a.Digest != "" && a.Order == "" || b.Digest != "" && b.Order == ""
		out.Sessions += max(a.Sessions, b.Sessions)
		if after = a.Next; after == "" {
			break
		}
	}
	switch {
	case out.Different > 0:
		out.Result = "different"
	case len(out.Lacks) > 0 || out.Pending > 0:
		out.Result = "lagging"
	default:
		out.Result = "equal"
	}
	return out, nil
}

// meet waits until both nodes hold what either held at the beginning. Later
// writes do not put that off.
func (c *comparison) meet(ctx context.Context, out *compared) error {
	until := time.Now().Add(c.wait)
	for {
		for _, s := range []*side{c.node, c.with} {
			if err := s.look(ctx, out.Space); err != nil {
				return err
			}
		}
		if out.goal.IsEmpty() {
			out.goal = c.node.held.Merge(c.with.held)
			out.Version = out.goal.String()
		}
		lacks := append(c.node.gaps(out.goal), c.with.gaps(out.goal)...)
		if len(lacks) == 0 {
			return nil
		}
		if !time.Now().Before(until) {
			out.Lacks = lacks
			return nil
		}
		if err := lifecycle.Sleep(ctx, comparePause); err != nil {
			return err
		}
	}
}

// runs hashes the next sessions at both nodes, up to the same name.
func (c *comparison) runs(ctx context.Context, space, after string) (a, b service.Digest, err error) {
	for through := ""; ; through = b.Next {
		if a, err = c.node.run(ctx, space, after, through, false); err != nil {
			return a, b, err
		}
		if b, err = c.with.run(ctx, space, after, a.Next, false); err != nil || b.Next == a.Next {
			return a, b, err
		}
	}
}

// each compares the sessions of a run one by one.
func (c *comparison) each(ctx context.Context, out *compared, after, through string) error {
	shown := make(map[string][2]service.SessionDigest)
	for i, s := range []*side{c.node, c.with} {
		for from := after; ; {
			d, err := s.run(ctx, out.Space, from, through, true)
			if err != nil {
				return err
			}
			for _, one := range d.Each {
				both := shown[one.Session]
				both[i] = one
				shown[one.Session] = both
			}
			if from = d.Next; from == through {
				break
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(shown)) {
		a, b := shown[id][0], shown[id][1]
		if a.Version == b.Version && a.Digest == b.Digest && a.Digest != "" && !ordersDiffer(a.Order, b.Order) {
			continue
		}
		if err := c.session(ctx, out, id); err != nil {
			return err
		}
	}
	return nil
}

// verdict is how two nodes stand to each other in one session.
type verdict uint8

const (
	same    verdict = iota
	moving          // something was written lately, or a damaged record is being repaired
	behind          // one of them lacks ops
	differs         // something is wrong
)

// session settles how the two nodes stand in a session, and has it repaired.
func (c *comparison) session(ctx context.Context, out *compared, id string) error {
	for try := 1; ; try++ {
		a, b, err := c.both(ctx, out.Space, id)
		if err != nil {
			return err
		}
		v, err := c.judge(a, b, len(out.Lacks) > 0)
		if err != nil {
			return err
		}
		unreadable := a.Digest == "" || b.Digest == ""
		switch {
		case v == same:
			return nil
		case v == moving && try < sessionLooks:
			if err := lifecycle.Sleep(ctx, comparePause); err != nil {
				return err
			}
		case v == differs || unreadable:
			return c.settle(ctx, out, id, a, b)
		default:
			out.Pending++
			return nil
		}
	}
}

func (c *comparison) both(ctx context.Context, space, id string) (a, b service.Digest, err error) {
	if a, err = c.node.digest(ctx, space, id, nil); err == nil {
		b, err = c.with.digest(ctx, space, id, nil)
	}
	return a, b, err
}

func (c *comparison) judge(a, b service.Digest, lagging bool) (verdict, error) {
	switch {
	case a.Digest == "" || b.Digest == "":
		return moving, nil
	case a.Version == b.Version && showAlike(a, b):
		return same, nil
	case a.Version == b.Version:
		return differs, nil
	case lagging:
		return behind, nil
	}
	va, err := vclock.ParseRecord(a.Version)
	if err != nil {
		return same, err
	}
	vb, err := vclock.ParseRecord(b.Version)
	if hides(va, vb, c.node.held) || hides(vb, va, c.with.held) {
		return differs, err
	}
	return moving, err
}

// hides reports whether a session lacks ops of its other replica that its node holds.
func hides(at, other, held vclock.Vector) bool {
	for o, seq := range other.All() {
		if at.At(o) < seq && seq <= held.At(o) {
			return true
		}
	}
	return false
}

// settle has a differing session built again, first at the node, then at the other.
func (c *comparison) settle(ctx context.Context, out *compared, id string, a, b service.Digest) error {
	d, err := c.mend(ctx, out.Space, id, a, b)
	if err != nil {
		return err
	}
	if d.Repaired != "" {
		out.Repaired++
	} else {
		out.Different++
	}
	if len(out.Differing) < maxNamed {
		out.Differing = append(out.Differing, d)
		c.found(out.Space, d)
	}
	return nil
}

func (c *comparison) mend(ctx context.Context, space, id string, a, b service.Digest) (difference, error) {
	d := difference{Session: id}
	if c.dry {
		d.Detail = "left as it is"
		return d, nil
	}
	var refused []string
	for _, step := range []struct {
		at          *side
		ours, other *service.Digest
	}{{c.node, &a, &b}, {c.with, &b, &a}} {
		if step.at.at != "" || step.other.Digest == "" && step.ours.Digest != "" {
			continue // it is only asked, or there is nothing to hold it against
		}
		other := *step.other
		other.Digest = cmp.Or(other.Digest, absentSession)
		if err := step.at.repair(ctx, space, id, *step.ours, other); err != nil {
			if ctx.Err() != nil {
				return d, err
			}
			refused = append(refused, fmt.Sprintf("%s: %v", step.at.name, err))
			continue
		}
		var err error
		if a, b, err = c.both(ctx, space, id); err != nil {
			return d, err
		}
		if a.Version == b.Version && showAlike(a, b) {
			d.Repaired = step.at.name
			return d, nil
		}
	}
	d.Detail = c.advice(refused)
	return d, nil
}

// advice says what to do about a session that stays different.
func (c *comparison) advice(refused []string) string {
	switch {
	case len(refused) > 0:
		return strings.Join(refused, "; ")
	case c.with.at != "":
		return fmt.Sprintf("%s shows what its ops say; look at %s: causeway verify --node URL-OF-%[2]s --with URL-OF-%[1]s",
			c.node.name, c.with.name)
	default:
		return "both show what their ops say; compare their versions (causeway status) and upgrade the older one"
	}
}
