package sim

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/author"
	"github.com/causeway-sync/causeway/internal/session/oldclear"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/sim/clients"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/vclock"
)

// clearedName is the session that people clear, see [Plan.Clears]. The checkers know nothing
// of it: what is written there moves on to other sessions.
const clearedName = "cleared"

// clearing is what is known of the session that people clear.
type clearing struct {
	said  []saying
	done  map[string][]cleared // by session as it is stored
	index int
}

// saying is a message that was acknowledged.
type saying struct {
	text, session string
	dot           vclock.Dot
}

// cleared is what a clearing had seen for sure, and what it may have seen: its node had it.
type cleared struct {
	seen []string
	held vclock.Vector
}

// clears has people at drawn edges write to one session, and clear it now and then.
func (w *world) clears() {
	if w.plan.Clears == 0 {
		return
	}
	rng := plan.Rand(w.seed, "clears")
	w.clearing.done = map[string][]cleared{}
	var edges []*node
	for _, n := range w.nodes {
		if n.core == nil {
			edges = append(edges, n)
		}
	}
	const first = 2 * time.Second
	w.after(first, func() { w.openCleared(edges[0]) })
	for range w.plan.Clears {
		n, clear := edges[rng.IntN(len(edges))], rng.IntN(5) == 0
		w.after(first+time.Duration(rng.Int64N(int64(max(w.plan.Length-first, 1)))), func() {
			if n.up && !n.gone {
				n.run(func() { w.talkAndClear(n, clear) })
			}
		})
	}
}

func (w *world) openCleared(n *node) {
	if !n.up {
		w.after(time.Second, func() { w.openCleared(n) })
		return
	}
	n.write(session.Command{Space: "default", Session: clearedName, Do: session.OpenSession{}}, func(writes.Answer, error) {})
}

// talkAndClear says something, or clears the session as the node has it.
func (w *world) talkAndClear(n *node, clear bool) {
	id, shown, err := n.clearedNow()
	if err != nil {
		return // it is not here yet, or a record is damaged
	}
	if clear {
		n.spawn(func() {
			if err := n.clearTheOldWay(id); err != nil {
				return
			}
			var held vclock.Vector
			n.look(func(r session.Reader) (err error) {
				held, err = replica.Vector(r, "default")
				return err
			})
			w.facts["session_cleared"]++
			w.clearing.done[id] = append(w.clearing.done[id], cleared{shown, held})
		})
		return
	}
	w.clearing.index++
	text := fmt.Sprint("said ", w.clearing.index)
	do := session.Append{Messages: []session.Draft{{Role: "user", Content: clients.Quoted(text)}}}
	n.write(session.Command{Space: "default", Session: id, Key: text, Do: do}, func(a writes.Answer, err error) {
		if err == nil && len(a.Ops) > 0 && !n.gone {
			w.clearing.said = append(w.clearing.said, saying{text, id, a.Ops[0].Dot})
		}
	})
}

// clearTheOldWay commits a clearing that begins the next session of the name. Only a [task] may call it.
func (n *node) clearTheOldWay(id string) error {
	cmd := session.Command{Space: "default", Session: id, Do: session.ClearSession{}}
	host := writeHost{node: n, class: intake, to: topic{cmd.Space, id}}
	_, err := writes.Commit(host, true, func(tx session.Tx, rep *replica.Replica, now replica.Now) ([]writes.Answer, error) {
		written, err := rep.WriteWith(oldclear.Run, tx, now, cmd)
		a := writes.Answer{Written: written}
		if err == nil {
			err = a.Place(tx, cmd, rep.Origin())
		}
		host.Tried(tx, &cmd, &a, err)
		return []writes.Answer{a}, err
	})
	return err
}

// clearedNow reads the newest session of the name.
func (n *node) clearedNow() (id string, texts []string, err error) {
	err = n.shown(func(r session.Reader) error {
		if id, err = session.Locate(r, "default", clearedName); err != nil {
			return err
		}
		page, _, err := views.Messages(r, "default", id, session.Query{})
		for i := range page {
			var text string
			if err := json.Unmarshal(page[i].Content, &text); err != nil {
				return err
			}
			texts = append(texts, text)
		}
		return err
	})
	return id, texts, err
}

// bringing names a node that has still to bring what it wrote while others cleared the session.
func (w *world) bringing() string {
	if w.plan.Clears == 0 {
		return ""
	}
	for _, n := range w.healthy() {
		late, err := storeread.Value(n.view, func(r session.Reader) ([]session.LateDot, error) {
			return author.LateCleared(r, n.name, 1)
		})
		if err != nil || len(late) > 0 {
			return fmt.Sprintf("%s brings what it wrote to a session that was cleared (%v)", n.lane, err)
		}
	}
	return ""
}

// judgeClears is an oracle: nothing is there twice; what no clearing can have seen is there, and
// what all clearings of its session had seen is not.
func (w *world) judgeClears() {
	if w.plan.Clears == 0 {
		return
	}
	for _, n := range w.healthy() {
		_, shown, err := n.clearedNow()
		if err != nil && !errors.Is(err, session.ErrNoSession) {
			w.problem("a cleared session goes on", n.lane, "%v", err)
			continue
		}
		for _, s := range w.clearing.said {
			count := 0
			for _, text := range shown {
				if text == s.text {
					count++
				}
			}
			gone, stays := len(w.clearing.done[s.session]) > 0, !w.history.Excused[s.text]
			for id, all := range w.clearing.done {
				for _, c := range all {
					gone = gone && (id != s.session || slices.Contains(c.seen, s.text))
					stays = stays && !c.mayHaveSeen(s.dot)
				}
			}
			w.judged["a cleared session goes on"]++
			if count > 1 || count == 1 && gone || count == 0 && stays {
				w.problem("a cleared session goes on", n.lane, "%s has %q %d times", n.lane, s.text, count)
			}
		}
	}
}

// mayHaveSeen reports whether the node that cleared had the message, or a copy that its author
// made afterwards.
func (c *cleared) mayHaveSeen(d vclock.Dot) bool {
	for o, seq := range c.held.All() {
		if o.Node() == d.Origin.Node() && (o != d.Origin || seq >= d.Seq) {
			return true
		}
	}
	return false
}
