package ahead_test

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/sync/ahead"
	"github.com/causeway-sync/causeway/internal/sync/changelog"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/sync/startup"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

const space = "shop"

// peer is a replica on a store in memory, with sessions ahead of its space.
type peer struct {
	t      *rapid.T
	name   string
	starts int
	disk   *memstore.Mem
	r      *replica.Replica
	wall   uint64
	set    *ahead.Set
}

func newPeer(t *rapid.T, name string) *peer {
	p := &peer{t: t, disk: memstore.New(), wall: 1_000_000, name: name}
	p.start()
	return p
}

// start begins anew with what the store has.
func (p *peer) start() {
	p.t.Helper()
	p.starts++
	run, err := startup.Start{
		Identity: origins.Identity{Node: p.name, Cluster: "test", Epoch: func() (string, error) { return fmt.Sprintf("%08d", p.starts), nil }},
		Update:   p.disk.Update,
		Migrate:  func() error { return nil },
	}.Do()
	if err != nil {
		p.t.Fatalf("start: %v", err)
	}
	p.r, p.set = run.Replica, nil
}

func (p *peer) stored(fn func(session.Reader) error) {
	p.t.Helper()
	if err := p.disk.View(fn); err != nil {
		p.t.Fatalf("view: %v", err)
	}
}

// shown is what clients see.
func (p *peer) shown(fn func(session.Reader) error) {
	p.t.Helper()
	p.stored(func(r session.Reader) error {
		p.scanSideBySide(p.set.Over(r))
		return fn(p.set.Over(r))
	})
}

// scanSideBySide reads each session as two clients would. The race detector fails the test if a scan writes.
func (p *peer) scanSideBySide(r session.Reader) {
	var clients sync.WaitGroup
	for _, one := range slices.Repeat(p.set.All(), 2) {
		clients.Go(func() {
			for range r.Scan(session.Prefix(space, one.ID), nil, false) {
				break
			}
		})
	}
	clients.Wait()
}

func (p *peer) now() replica.Now { return replica.Now{Wall: p.wall} }

func (p *peer) write(cmd session.Command) error {
	p.wall++
	cmd.Space = space
	err := p.disk.Update(func(tx session.Tx) error {
		return p.set.Write(tx, p.r, p.now(), space, cmd.Session, func(tx session.Tx) error {
			_, err := writes.WriteIn(tx, p.r, p.now(), cmd)
			return err
		})
	})
	for _, one := range p.set.All() {
		if _, erases := cmd.Do.(session.EraseSession); erases && one.ID == cmd.Session {
			p.set = p.set.Without(space, one.ID) // as an edge does: the store has applied the erasure
			continue
		}
		p.set = p.set.With(p.catchUp(one))
	}
	return err
}

func (p *peer) catchUp(one *ahead.Session) *ahead.Session {
	p.t.Helper()
	p.stored(func(r session.Reader) (err error) {
		one, err = one.CatchUp(r, p.name, ahead.MaxBytes)
		return err
	})
	return one
}

// draw writes something; what a client would be refused is fine.
func (p *peer) draw(id string) {
	var doc session.Document
	p.shown(func(r session.Reader) (err error) {
		if doc, err = views.View(r, space, id); errors.Is(err, session.ErrNoSession) || errors.Is(err, session.ErrSessionErased) {
			err = nil
		}
		return err
	})
	what := fmt.Sprint(p.r.Origin(), p.wall)
	var do session.Action = session.OpenSession{}
	if doc.Version != "" {
		var messages []session.Message
		p.shown(func(r session.Reader) (err error) {
			messages, _, err = views.Messages(r, space, id, session.Query{Limit: 5})
			return err
		})
		n := rapid.IntRange(0, 9).Draw(p.t, "action")
		switch {
		case n == 0 && len(messages) > 0:
			do = session.EditMessage{ID: messages[0].ID, Content: fmt.Appendf(nil, "%q", "edited "+what)}
		case n == 1 && len(messages) > 0:
			do = session.RedactMessage{ID: messages[len(messages)-1].ID}
		case n == 2:
			do = session.PatchContext{Patch: fmt.Appendf(nil, `{"k%d": %q}`, p.wall%3, what)}
		case n == 3:
			do = session.EditText{Name: "doc", Edits: []text.Edit{{Ins: what}}}
		default:
			do = session.Append{Messages: []session.Draft{{Role: "user", Content: fmt.Appendf(nil, "%q", what)}}}
		}
	}
	key := rapid.SampledFrom([]string{"", what}).Draw(p.t, "key")
	err := p.write(session.Command{Session: id, Key: key, Do: do})
	if errors.Is(err, replica.ErrOvertakes) && p.set == nil {
		return // the node writes it to the session that is ahead then
	}
	if err != nil && !errors.Is(err, session.ErrMessageRedacted) {
		p.t.Fatalf("%T in %s: %v", do, id, err)
	}
	if key == "" {
		return
	}
	before := p.digest(id)
	if err := p.write(session.Command{Session: id, Key: key, Do: do}); err == nil && p.digest(id) != before {
		p.t.Fatalf("%T in %s had an effect again under the same key", do, id)
	}
}

// fetch gets a session from the core as an edge does.
func (p *peer) fetch(core *peer, id string) {
	p.t.Helper()
	one := p.catchUp(cmp.Or(p.set.Of(space, id), ahead.New(space, id)))
	for told := (protocol.SessionOps{More: true}); told.More; {
		core.stored(func(r session.Reader) (err error) {
			told, err = ahead.SessionOps(r, protocol.SessionAsk{Space: space, Session: id, Held: one.Vector()})
			return err
		})
		p.stored(func(r session.Reader) (err error) {
			one, err = one.Take(r, p.r.Origin(), told, ahead.MaxBytes)
			return err
		})
	}
	if !one.Vector().IsEmpty() {
		p.set = p.set.With(p.catchUp(one))
	}
}

// seal is what clients of shared texts send back with a version.
func (p *peer) seal(id string) (seal session.Seal) {
	p.t.Helper()
	p.shown(func(r session.Reader) error {
		v, err := session.Vector(r, space, id)
		if err == nil {
			seal, err = session.SealOf(r, space, v)
		}
		return err
	})
	return seal
}

// pull takes what another replica has, as much as the budget allows.
func (p *peer) pull(from *peer, ops int) {
	p.t.Helper()
	var after vclock.Vector
	p.stored(func(r session.Reader) (err error) {
		after, err = replica.Vector(r, space)
		return err
	})
	var frames []*protocol.Frame
	from.stored(func(r session.Reader) (err error) {
		frames, _, _, err = replica.Missing(r, space, after, replica.Budget{Ops: ops, Bytes: 1 << 20})
		return err
	})
	for _, f := range frames {
		err := p.disk.Update(func(tx session.Tx) error {
			_, err := p.r.Ingest(tx, p.now(), f)
			return err
		})
		if err != nil {
			p.t.Fatalf("ingest: %v", err)
		}
	}
}

func (p *peer) digest(id string) (sum [32]byte) {
	p.t.Helper()
	p.shown(func(r session.Reader) error {
		d, _, err := repair.DigestOf(r, protocol.DigestAsk{Space: space, Session: id})
		sum = d.Sum
		return err
	})
	return sum
}

// follow counts what followers of the space are told, which is each op once, and behind its causes that are here.
func (p *peer) follow() int {
	p.t.Helper()
	var seen, listed vclock.Vector
	told := map[string]bool{}
	for more, n := true, 0; more; n++ {
		if n > 100_000 { // more pages than there can be ops
			p.t.Fatalf("the list of changes has no end")
		}
		p.stored(func(r session.Reader) error {
			var list []session.Change
			var err error
			list, seen, more, err = changelog.List(r, space, "", seen, session.Bounds{Count: 3, Bytes: 1 << 20})
			for _, c := range list {
				if told[c.Dot] {
					p.t.Fatalf("%s was told twice", c.Dot)
				}
				told[c.Dot] = true
				listed = p.behindCauses(r, c.Dot, listed)
			}
			return err
		})
	}
	return len(told)
}

// behindCauses fails if the store has a cause of an op that listed lacks. It gives listed with the op.
func (p *peer) behindCauses(r session.Reader, name string, listed vclock.Vector) vclock.Vector {
	p.t.Helper()
	dot, err := vclock.ParseDot(name)
	rec, _, missing := session.RecordAt(r, space, dot)
	op, bad := session.DecodeOp(rec.Bytes)
	held, unread := replica.Vector(r, space)
	if err := errors.Join(err, missing, bad, unread); err != nil {
		p.t.Fatal(err)
	}
	for origin, seq := range op.Deps.All() {
		if listed.At(origin) < min(seq, held.At(origin)) {
			p.t.Fatalf("%s is told before op %d of %s", name, seq, origin)
		}
	}
	return listed.With(dot)
}

// An edge that has little of a space shows sessions of it as the core does, and takes writes to
// them. In the end its store has everything by itself, and nothing waits.
func TestSessionsAheadOfTheirSpace(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		core, other, edge := newPeer(t, "core"), newPeer(t, "other"), newPeer(t, "edge")
		late := newPeer(t, "late") // has what the edge wrote before what that depends on
		sessions := []string{"s1", "s2", "s3"}
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			id := rapid.SampledFrom(sessions).Draw(t, "session")
			switch rapid.IntRange(0, 12).Draw(t, "what") {
			case 10:
				edge.start()
				edge.follow()
			case 11: // a write that began before the session was here ahead of its space
				set := edge.set
				edge.set = nil
				edge.draw(id)
				edge.set = set
			case 12:
				late.pull(edge, 1)
			case 0, 1, 2:
				core.draw(id)
			case 3:
				other.pull(core, 1000)
				other.draw(id)
				core.pull(other, 1000)
			case 4:
				edge.pull(core, 1)
			case 5, 6:
				core.pull(edge, 1000)
				edge.fetch(core, id)
				core.pull(edge, 1000)
				if got, want := edge.digest(id), core.digest(id); got != want {
					t.Fatalf("%s ahead of its space: digest %x, want %x", id, got[:4], want[:4])
				}
				if got, want := edge.seal(id), core.seal(id); got != want {
					t.Fatalf("%s ahead of its space: seal %s, want %s", id, got, want)
				}
			default:
				edge.draw(id)
			}
		}
		core.pull(edge, 1000)
		edge.pull(core, 1000)
		for _, one := range edge.set.All() {
			held := one.Vector()
			edge.stored(func(r session.Reader) error {
				if has, err := session.Vector(r, space, one.ID); err != nil || !has.Includes(held) {
					t.Errorf("the store has %v of %s, %v, want %v and more", has, one.ID, err, held)
				}
				return nil
			})
		}
		edge.set = nil
		late.pull(core, 1000)
		for _, id := range sessions {
			want := core.digest(id)
			for _, p := range []*peer{edge, late} {
				if got := p.digest(id); got != want {
					t.Errorf("%s shows %s in the end: digest %x, want %x", p.name, id, got[:4], want[:4])
				}
			}
		}
		edge.stored(func(r session.Reader) error {
			totals, err := replica.Count(r, space)
			if told := edge.follow(); totals.Waiting != 0 || told != int(totals.Ops) {
				t.Errorf("%d ops wait, %d of %d were told, want none and all", totals.Waiting, told, totals.Ops)
			}
			return err
		})
	})
}
