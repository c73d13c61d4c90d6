package session_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/vclock"
)

// origins is a vector of n origins, of which the first moved ones have written once more.
func origins(n, moved int) vclock.Vector {
	dots := make([]vclock.Dot, n)
	for i := range dots {
		dots[i] = vclock.Dot{Origin: vclock.Origin(fmt.Sprintf("till-%d~%08x", i, uint32(i)*2654435761)), Seq: 5}
		if i < moved {
			dots[i].Seq++
		}
	}
	return vclock.Of(dots...)
}

func shorten(r *enginetest.Replica, id string, v vclock.Vector) string {
	r.TB.Helper()
	short, err := session.CheckpointsOf(r.Tx, enginetest.Space).Shorten(id, v)
	if err != nil {
		r.TB.Fatal(err)
	}
	return short.String()
}

func expand(r *enginetest.Replica, token string) (vclock.Vector, error) {
	v, err := session.ParseVersion(token)
	if err != nil {
		return vclock.Vector{}, err
	}
	return v.Vector(r.Tx, enginetest.Space)
}

func TestShortVersions(t *testing.T) {
	t.Parallel()
	core, edge, cutOff := enginetest.NewReplica(t, "core"), enginetest.NewReplica(t, "edge"), enginetest.NewReplica(t, "cut")
	for _, n := range []int{100, 1000, 2 * vclock.MaxWidth} {
		core.Do(session.CheckpointSession, session.Checkpoint{Held: origins(n, 0)})
	}
	core.Do(session.CheckpointSession, session.Checkpoint{Of: session.CheckpointOf("ann"), Held: origins(40, 0)})
	if again := core.Do(session.CheckpointSession, session.Checkpoint{Held: origins(100, 0)}); len(again.Ops) > 0 {
		t.Error("a checkpoint is written twice")
	}
	enginetest.SyncAll(core, edge)
	for _, c := range []struct {
		id    string
		v     vclock.Vector
		lists int // origins in the token; -1: all, in the long form
	}{
		{"", origins(99, 99), -1},
		{"", origins(100, 0), 0},
		{"", origins(102, 3), 5},
		{"", origins(1000, 1), 1},
		{"", origins(999, 99), 998}, // its sum is above that of a checkpoint which it does not include,
		{"", origins(2*vclock.MaxWidth+1, 0), 1},
		{"", origins(41, 0), -1},
		{"ann", origins(41, 0), 1},
		{session.SessionOf("ann", 3), origins(41, 0), 1},
		{"bob", origins(41, 0), -1},
		{"bob", origins(101, 0), 1}, // a version of the space
	} {
		token := shorten(core, c.id, c.v)
		v, err := session.ParseVersion(token)
		if err != nil || v.Short() != (c.lists >= 0) || v.Short() && v.Beyond.Len() != c.lists {
			t.Errorf("%d origins of %q: short %v with %d origins, %v; want %d", c.v.Len(), c.id, v.Short(), v.Beyond.Len(), err, c.lists)
		}
		if got, err := expand(edge, token); err != nil || got.Compare(c.v) != vclock.Equal || shorten(edge, c.id, c.v) != token {
			t.Errorf("%d origins of %q: another node reads %d origins, %v, or has another token", c.v.Len(), c.id, got.Len(), err)
		}
		if _, err := expand(cutOff, token); errors.Is(err, session.ErrNoCheckpoint) != v.Short() {
			t.Errorf("%d origins of %q at a node without checkpoints: %v", c.v.Len(), c.id, err)
		}
	}
}

func TestParseVersion(t *testing.T) {
	t.Parallel()
	whole := session.Version{Checkpoint: session.CheckpointID{7: 1}, Beyond: origins(2, 0), Seal: "AAAAAAAA"}
	if got, err := session.ParseVersion(whole.String()); err != nil || got.String() != whole.String() || got.Seal != whole.Seal {
		t.Errorf("ParseVersion(%s) = %+v, %v", whole, got, err)
	}
	id := whole.String()[:12]
	for _, bad := range []string{
		"~", "~AA", id, id + ".AAAAAAAA", id + "A", id + "AA.", id + "~AA", "~" + id + "AA", "~AAAAAAAAAAAAA", "~AAAAAAAAAABAA", "~AAAA\nAAAAAEAA",
	} {
		if got, err := session.ParseVersion(bad); !errors.Is(err, vclock.ErrMalformed) {
			t.Errorf("ParseVersion(%q) = %+v, %v", bad, got, err)
		}
	}
}

func TestCheckpointIsDue(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "core")
	due := func(v vclock.Vector, after time.Duration) bool {
		_, is, err := session.CheckpointsOf(r.Tx, enginetest.Space).Due("", v, 32, r.Wall+uint64(after.Milliseconds()))
		if err != nil {
			t.Fatal(err)
		}
		return is
	}
	if due(origins(31, 0), 0) || !due(origins(32, 0), 0) {
		t.Error("want the first checkpoint from 32 origins on")
	}
	r.Do(session.CheckpointSession, session.Checkpoint{Held: origins(100, 0)})
	for _, c := range []struct {
		n, moved int
		after    time.Duration
		want     bool
	}{{131, 0, 0, false}, {132, 0, 0, true}, {100, 100, 23 * time.Hour, false}, {100, 31, 24 * time.Hour, false}, {100, 32, 24 * time.Hour, true}} {
		if got := due(origins(c.n, c.moved), c.after); got != c.want {
			t.Errorf("due with %+v: %v", c, got)
		}
	}
}

// Checkpoints follow any number of origins, whether these come a few at a time or at once. Each has few parts, an origin is
// written only a few times, and versions stay short and mean what they did.
func TestCheckpointsBuildOnEachOther(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ origins, step int }{{6400, 32}, {30_000, 30_000}} {
		r, written := enginetest.NewReplica(t, "core"), 0
		var v vclock.Vector
		for n := c.step; n <= c.origins; n += c.step {
			for v = origins(n, n/c.step); ; {
				x, due, err := session.CheckpointsOf(r.Tx, enginetest.Space).Due("", v, 32, r.Wall)
				if err != nil {
					t.Fatal(err)
				}
				if !due {
					break
				}
				x.Chains = make([][32]byte, x.Held.Len())
				if written += x.Held.Len(); len(r.Do(session.CheckpointSession, x).Ops) == 0 {
					t.Fatalf("%d origins: a checkpoint that is known is due", n)
				}
			}
		}
		token := shorten(r, "", v)
		if got, err := expand(r, token); err != nil || got.Compare(v) != vclock.Equal || len(token) > 100 {
			t.Fatalf("%d origins: a version of %d B stands for %d origins, %v", c.origins, len(token), got.Len(), err)
		}
		short, _ := session.ParseVersion(token)
		if parts, err := session.CheckpointsOf(r.Tx, enginetest.Space).Parts(short.Checkpoint); err != nil || len(parts) > 12 || written > 6*c.origins {
			t.Errorf("%d origins: %d parts, %v; %d origins were written in all", c.origins, len(parts), err, written)
		}
	}
}

// A node that lacks an op of the latest checkpoints writes its own, until they cover what it holds. Then it stops.
func TestCheckpointsOfANodeThatLacksAnOp(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "core")
	lost := vclock.Dot{Origin: "gone~1", Seq: 1}
	write := func(v vclock.Vector) {
		for round := 0; ; round++ {
			own := vclock.Dot{Origin: "a~1", Seq: vclock.Seq(r.Wall)} // its feed grows with each checkpoint
			x, due, err := session.CheckpointsOf(r.Tx, enginetest.Space).Due("", v.With(own), 32, r.Wall)
			if err != nil || round == 5 {
				t.Fatalf("%d origins: %d checkpoints, %v", v.Len(), round, err)
			}
			if !due {
				return
			}
			r.Wall++
			r.Do(session.CheckpointSession, x)
		}
	}
	for i := range 6 {
		write(origins(7000+32*i, 0).With(lost))
	}
	write(origins(7200, 0))
}

// busyCore is a core whose nodes have one store and several clocks. All origins write between two looks.
type busyCore struct {
	*enginetest.Replica
	now  time.Time
	held vclock.Vector
}

func newBusyCore(t *testing.T) *busyCore {
	return &busyCore{enginetest.NewReplica(t, "core"), time.UnixMilli(1_760_000_000_000), origins(32, 0)}
}

// run has nodes whose clocks are so far off look every ten minutes, and counts the checkpoints that they write.
func (c *busyCore) run(length time.Duration, clocks ...time.Duration) (written int) {
	c.TB.Helper()
	for end := c.now.Add(length); c.now.Before(end); c.now = c.now.Add(10 * time.Minute) {
		for _, off := range clocks {
			for o, seq := range c.held.All() {
				c.held = c.held.With(vclock.Dot{Origin: o, Seq: seq + 1})
			}
			c.Wall = uint64(max(c.now.Add(off).UnixMilli(), 0))
			x, due, err := session.CheckpointsOf(c.Tx, enginetest.Space).Due("", c.held, 32, c.Wall)
			if err != nil {
				c.TB.Fatal(err)
			}
			if due {
				written += len(c.Do(session.CheckpointSession, x).Ops)
			}
		}
	}
	return written
}

// A checkpoint from the future does not put off the next one, and that one is good for a day.
func TestCheckpointFromTheFuture(t *testing.T) {
	t.Parallel()
	const day, year = 24 * time.Hour, 365 * 24 * time.Hour
	for _, c := range []struct {
		ahead, length time.Duration // of the wrong clock
	}{{5 * time.Hour, time.Minute}, {10 * year, time.Minute}, {10 * year, 2 * session.CheckpointTries * day}} {
		core := newBusyCore(t)
		core.run(c.length, c.ahead)
		got := []int{core.run(time.Minute, 0), core.run(day-10*time.Minute, 0), core.run(time.Minute, 0), core.run(3*day, 0)}
		if want := []int{1, 0, 1, 3}; !slices.Equal(got, want) {
			t.Errorf("after %+v: %v checkpoints at once, within the day, at its end, and in three more; want %v", c, got, want)
		}
	}
}

// Nodes whose clocks stay far apart write a few checkpoints a day.
func TestCheckpointsOfClocksApart(t *testing.T) {
	t.Parallel()
	const day, year = 24 * time.Hour, 365 * 24 * time.Hour
	for _, clocks := range [][]time.Duration{{0, time.Second}, {0, 5 * time.Hour}, {0, year}, {year, 0}, {0, -100 * year}, {-year, year, 0}} {
		if got := newBusyCore(t).run(5*day, clocks...); got < 5 || got > 5*session.CheckpointTries+1 {
			t.Errorf("clocks that are off by %v: %d checkpoints in five days", clocks, got)
		}
	}
}

// Clients cannot change the checkpoints, and a node that does not know them has the same digest.
func TestCheckpointsStayOutOfSight(t *testing.T) {
	t.Parallel()
	r, earlier := enginetest.NewReplica(t, "core"), enginetest.NewReplica(t, "edge")
	op := r.Do(session.CheckpointSession, session.Checkpoint{Held: origins(40, 0)}).Ops[0]
	op.Body = session.Unknown{Kind: session.LastKind + 1}
	if _, err := merge.Apply(earlier.Tx, op); err != nil || earlier.Digest(session.CheckpointSession) != r.Digest(session.CheckpointSession) {
		t.Errorf("the digests differ, or %v", err)
	}
	for _, do := range []session.Action{session.OpenSession{}, session.OpenSession{Renew: true}, session.EraseSession{}, session.ClearSession{},
		session.Import{Open: &session.ImportedOpening{}}} {
		if _, err := r.Try(session.Command{Session: session.CheckpointSession, Do: do}); !errors.Is(err, session.ErrInvalid) {
			t.Errorf("%T in the session of checkpoints: %v", do, err)
		}
	}
	r.Do("s", session.OpenSession{})
	if _, err := r.Try(session.Command{Session: "s", Do: session.Checkpoint{Held: origins(40, 0)}}); !errors.Is(err, session.ErrInvalid) {
		t.Errorf("checkpoint in a session of a client: %v", err)
	}
}

// shownWhole is all that depends on what authors had seen.
func shownWhole(r *enginetest.Replica, id string) string {
	r.TB.Helper()
	changes, _, err := views.Changes(r.Tx, enginetest.Space, id, vclock.Vector{}, 0)
	if err != nil {
		r.TB.Fatal(err)
	}
	model, err := modelview.Page(r.Tx, enginetest.Space, id, session.Query{Model: true, Last: 1000})
	if err != nil {
		r.TB.Fatal(err)
	}
	return r.Dump(id) + enginetest.Marshal(r.TB, r.Messages(id, session.Query{Explain: true}), changes, model)
}

// converse has many replicas write, reply to old messages, repeat each other, call tools and answer calls. It gives what
// was answered and what each shows, and how many ops have a base.
func converse(t *testing.T, seed uint64, short bool) (shown string, based int) {
	rng := rand.New(rand.NewPCG(seed, 1))
	all := []*enginetest.Replica{enginetest.NewReplica(t, "core")}
	for i := range 20 {
		all = append(all, enginetest.NewReplica(t, fmt.Sprint("edge-", i)))
	}
	writers := all[1:]
	writers[0].Do("s", session.OpenSession{Order: session.Order(seed % 2)})
	if short {
		all[0].Do(session.CheckpointSession, session.Checkpoint{Of: session.CheckpointOf("s"), Held: origins(1, 0)})
	}
	var order []*enginetest.Replica // who wrote each op
	catchUp := func(r *enginetest.Replica, upTo int) {
		written := map[*enginetest.Replica]int{}
		for _, from := range order[:max(upTo, 0)] {
			if written[from]++; written[from] > len(r.Feeds[from.Origin]) {
				r.Pull(from, from.Origin, 1)
			}
		}
	}
	for _, r := range writers {
		r.Pull(all[0], all[0].Origin, -1)
		r.Pull(writers[0], writers[0].Origin, -1)
	}
	order = append(order, writers[0])
	var out strings.Builder
	for i := range 120 {
		r := writers[rng.IntN(min(len(writers), 3+i%2*i))]
		catchUp(r, len(order)-rng.IntN(3)*rng.IntN(6))
		draft, seen := enginetest.Say(fmt.Sprint(i)), r.Messages("s", session.Query{})
		switch rng.IntN(6) {
		case 0:
			if len(seen) > 0 {
				draft.Parent = &seen[rng.IntN(len(seen))].ID
			}
		case 1:
			draft = session.Draft{Role: "assistant", ToolCalls: fmt.Appendf(nil, `[{"id":"c%d","function":{"name":"f"}}]`, rng.IntN(8))}
		case 2:
			draft.Role, draft.ToolCallID = "tool", fmt.Sprint("c", rng.IntN(8))
		}
		r.Wall += uint64(10 * i)
		w, err := r.Keyed("s", fmt.Sprint(i/2+rng.IntN(4)), session.Append{Messages: []session.Draft{draft, enginetest.Say("more")}})
		fmt.Fprintln(&out, w.Version, w.Replayed, err)
		for i := 0; i < len(w.Ops) && !w.Replayed; i++ {
			order = append(order, r)
		}
	}
	for _, r := range writers {
		for _, b := range r.Feeds[r.Origin] {
			if op, err := session.DecodeOp(b); err == nil && op.Base != 0 {
				based++
			}
		}
	}
	for _, r := range writers[:3] {
		catchUp(r, len(order))
		out.WriteString(shownWhole(r, "s") + r.Digest("s"))
	}
	enginetest.Expect(t, writers[:3], "s")
	return out.String(), based
}

// A conversation with short dependencies shows exactly what the same one shows with whole ones.
func TestShortDepsChangeNothing(t *testing.T) {
	t.Parallel()
	need.Full(t)
	for seed := range uint64(6) {
		want, none := converse(t, seed, false)
		got, based := converse(t, seed, true)
		if got != want || none > 0 || based < 50 {
			t.Errorf("seed %d: same: %v; %d ops have a base, and %d without a checkpoint", seed, got == want, based, none)
		}
	}
}

// The op of a message does not grow with the origins that wrote long ago.
func TestShortDepsAreFlat(t *testing.T) {
	t.Parallel()
	size := func(n int) int {
		r := enginetest.NewReplica(t, "till")
		r.Do("s", session.OpenSession{})
		r.Do(session.CheckpointSession, session.Checkpoint{Of: session.CheckpointOf("s"), Held: origins(1, 0)})
		for o := range origins(n, 0).All() {
			r.Origin = o
			r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("good morning")}})
		}
		r.Origin = "till~today"
		r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("1"), enginetest.Say("2"), enginetest.Say("3")}})
		return len(r.Feeds[r.Origin][2])
	}
	if few, many := size(50), size(500); many > few+2 {
		t.Errorf("the op has %d bytes after 50 origins, and %d after 500", few, many)
	}
}

// The token of a page of sessions holds a version of the space.
func TestPageTokenIsShort(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "core")
	for _, id := range []string{"a", "b", "c"} {
		r.Do(id, session.OpenSession{})
	}
	held := origins(1000, 0).With(r.Do(session.CheckpointSession, session.Checkpoint{Held: origins(1000, 0)}).Ops[0].Dot)
	q := listing.ListQuery{Limit: 1, Held: &held}
	var listed []string
	for more := true; more; more = q.After != "" {
		docs, next, err := listing.List(r.Tx, enginetest.Space, q)
		if q.After = next; err != nil || len(next) > 100 {
			t.Fatalf("token of %d bytes, %v", len(next), err)
		}
		for _, d := range docs {
			listed = append(listed, d.ID)
		}
		if len(listed) == 1 { // it moves to the front, and is listed at the end
			held = held.With(r.Do("a", session.Move{To: "active"}).Ops[0].Dot)
		}
	}
	if got := strings.Join(listed, " "); got != "c b a" {
		t.Errorf("listed are %s", got)
	}
}

// Without a checkpoint, the token of a page still fits into an address and is taken back, and no session is missed.
func TestPageTokenOfAWideSpace(t *testing.T) {
	t.Parallel()
	for _, n := range []int{1000, vclock.MaxWidth + 1, 5 * vclock.MaxWidth} {
		r := enginetest.NewReplica(t, "core")
		held := origins(n, 0)
		for _, id := range []string{"a", "b", "c"} {
			held = held.With(r.Do(id, session.OpenSession{}).Ops[0].Dot)
		}
		q := listing.ListQuery{Limit: 1, Held: &held}
		var listed []string
		for more := true; more; more = q.After != "" {
			docs, next, err := listing.List(r.Tx, enginetest.Space, q)
			if err != nil || len(next) > 80<<10 {
				t.Fatalf("%d origins: token of %d bytes, %v", n, len(next), err)
			}
			q.After = next
			for _, d := range docs {
				listed = append(listed, d.ID)
			}
			if len(listed) == 1 { // it moves to the front, and is listed at the end
				held = held.With(r.Do("a", session.Move{To: "active"}).Ops[0].Dot)
			}
		}
		if got := strings.Join(listed, " "); got != "c b a" {
			t.Errorf("%d origins: listed are %s", n, got)
		}
	}
}
