package readcache_test

import (
	_ "embed"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/oldclear"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// exchanges has messages in the forms of all APIs. An empty line ends those that belong together.
//
//go:embed testdata/exchanges.txt
var exchanges string

type dice struct{ *rand.Rand }

func (d dice) oneIn(n int) bool { return d.IntN(n) == 0 }

func pick[T any](d dice, list ...T) T { return list[d.IntN(len(list))] }

// history draws what happens to one conversation at several sites.
type history struct {
	dice
	sites     []*site
	exchanges []string // a few, so that they meet each other
	values    sync.Map // the content of each file with large values, by its id
	calls     []string
	claims    []vclock.Dot
	count     int
	check     func(*site) // is called where an event has a state in between
}

func newHistory(d dice, sites ...*site) *history {
	h := &history{dice: d, sites: sites, check: func(*site) {}}
	all := strings.Split(strings.TrimSpace(exchanges), "\n\n")
	h.exchanges = []string{all[0], all[1]}
	for range 5 {
		h.exchanges = append(h.exchanges, pick(d, all...))
	}
	for _, s := range sites { // a later opening may be the one that decides the order
		s.now.Wall += h.Uint64N(50)
		h.open(s)
	}
	return h
}

// event is something that may happen at a site. do reports whether it did.
type event struct {
	name   string
	weight int
	do     func(*history, *site) bool
}

// writes are what clients and other sites do.
func writes() []event {
	return []event{
		{"append", 36, (*history).say},
		{"branch", 5, (*history).branch},
		{"put twice", 3, (*history).putTwice},
		{"large value", 2, (*history).sayLarge},
		{"edit", 7, (*history).edit},
		{"redact", 3, func(h *history, s *site) bool { return s.try(session.RedactMessage{ID: h.message(s).ID}) != nil }},
		{"claim", 10, (*history).claim},
		{"complete", 10, (*history).complete},
		{"move", 3, (*history).move},
		{"sync", 14, func(h *history, s *site) bool { return s.pull(h.other(s), pick(h.dice, 1, 3, 100)) }},
		{"clear", 1, func(_ *history, s *site) bool { return s.try(session.ClearSession{}) != nil }},
		{"clear the old way", 1, func(_ *history, s *site) bool { return s.tryWith(oldclear.Run, session.ClearSession{}) != nil }},
		{"erase", 1, (*history).erase},
		{"purge", 3, func(_ *history, s *site) bool { return s.purge() }},
	}
}

// repairs are what a node does to its own records.
func repairs() []event {
	return []event{
		{"damaged record", 2, (*history).damageRecord},
		{"damaged op", 2, (*history).damageOp},
		{"own fork", 2, (*history).reissue},
		{"fork of another", 10, (*history).giveWay},
		{"outlines", 2, (*history).outline},
	}
}

// step lets time pass, and has one of the events happen at a site. It returns the name of the event.
func (h *history) step(s *site, events []event) string {
	for _, s := range h.sites {
		s.now.Wall += 20 + h.Uint64N(5)
	}
	s.now.Trust = clocksync.Trust(h.IntN(3))
	h.open(s)
	const heaviest = 36
	for {
		if e := pick(h.dice, events...); h.IntN(heaviest) < e.weight && e.do(h, s) {
			return e.name
		}
	}
}

// open opens the session, unless it is open.
func (h *history) open(s *site) {
	s.try(session.OpenSession{Renew: true, Order: pick(h.dice, session.Turns, session.Turns, session.Turns, session.Chat)})
}

func (h *history) other(s *site) *site {
	return h.sites[(slices.Index(h.sites, s)+1+h.IntN(len(h.sites)-1))%len(h.sites)]
}

// message draws a message, more often a late one. It has no id if there is none.
func (h *history) message(s *site) session.Message {
	id := s.session()
	list := look(s, func(r session.Reader) ([]session.Message, error) { return messagesIn(r, id) })
	if len(list) == 0 {
		return session.Message{}
	}
	return list[max(h.IntN(len(list)), h.IntN(len(list)))]
}

// text returns a new text, escaped for JSON. Some are long enough to be outlined, or to be shortened.
func (h *history) text() string {
	h.count++
	return fmt.Sprint("text ", h.count, strings.Repeat(` <\"é\u00e9\">\n`, pick(h.dice, 0, 0, 0, 0, 0, 1, 1, 5, 5, 60)))
}

// drafts returns the next messages of the site's exchange. Now and then an exchange breaks off.
func (h *history) drafts(s *site) (list []session.Draft) {
	if len(s.unsaid) == 0 || h.oneIn(8) {
		text, exchange := h.text(), pick(h.dice, h.exchanges...)
		call := fmt.Sprint("call_", pick(h.dice, 0, h.count, h.count))
		if strings.Contains(exchange, "$CALL") {
			h.calls = append(h.calls, call)
		}
		fill := strings.NewReplacer("$TEXT", text, "$N", strconv.Itoa(h.count), "$CALL", call, "$FILE", "sha256-"+strings.Repeat("0", 64))
		s.unsaid = strings.Split(fill.Replace(exchange), "\n")
	}
	for range 1 + h.IntN(len(s.unsaid)) {
		list, s.unsaid = append(list, draftOf(s.unsaid[0])), s.unsaid[1:]
	}
	return list
}

func (h *history) say(s *site) bool { return s.try(session.Append{Messages: h.drafts(s)}) != nil }

func (h *history) branch(s *site) bool {
	list := h.drafts(s)
	list[0].Parent = new(h.message(s).Parent)
	return s.try(session.Append{Messages: list}) != nil
}

// putTwice has two sites give one id to different messages.
func (h *history) putTwice(s *site) bool {
	id := fmt.Sprint("twice_", h.count)
	for _, at := range []*site{h.other(s), s} {
		list := h.drafts(at)
		list[0].ID = id
		if at.try(session.Append{Messages: list}) == nil {
			return false
		}
	}
	return true
}

// move has the person go on at another site, while the model still answers at this one. Both go on with the exchange.
func (h *history) move(s *site) bool {
	to := h.other(s)
	to.pull(s, 100)
	to.unsaid = s.unsaid
	to.try(session.Append{Messages: []session.Draft{{Role: "user", Content: h.content()}}})
	s.now.Wall = max(s.now.Wall, to.now.Wall) + 1
	s.try(session.Append{Messages: []session.Draft{{Role: "assistant", Content: h.content()}}})
	h.check(s)
	return s.pull(to, 100)
}

// content returns a new JSON text, or now and then the reference to a large one.
func (h *history) content() []byte {
	if h.oneIn(12) {
		return h.largeValue()
	}
	return []byte(`"` + h.text() + `"`)
}

func (h *history) largeValue() []byte {
	value := []byte(`"` + h.text() + strings.Repeat(" large", 120) + `"`)
	var p large.Packer
	p.Fit(400, large.Part{JSON: &value})
	for id, parts := range p.Files {
		h.values.Store(id, slices.Concat(parts...))
	}
	return value
}

func (h *history) sayLarge(s *site) bool {
	d := session.Draft{Role: pick(h.dice, "user", "assistant", "system"), Content: h.largeValue()}
	return large.Marked(d.Content) && s.try(session.Append{Messages: []session.Draft{d}}) != nil
}

func (h *history) edit(s *site) bool {
	do := session.EditMessage{ID: h.message(s).ID, Content: h.content()}
	if h.oneIn(4) {
		do.Metadata = fmt.Appendf(nil, `{"n":%d}`, h.count)
	}
	return s.try(do) != nil
}

func (h *history) claim(s *site) bool {
	if len(h.calls) == 0 {
		return false
	}
	do := pick(h.dice, session.ClaimTool{Tool: "find", Arguments: []byte("{}")},
		session.ClaimTool{Call: h.calls[len(h.calls)-1]}, session.ClaimTool{Call: pick(h.dice, h.calls...)})
	do.By = fmt.Sprint("worker-", h.count)
	ops := s.try(do)
	for _, op := range ops {
		h.claims = append(h.claims, op.Dot)
	}
	return ops != nil
}

func (h *history) complete(s *site) bool {
	return len(h.claims) > 0 && s.try(session.CompleteTool{Claim: pick(h.dice, h.claims...), Result: h.content(), Failed: h.oneIn(4)}) != nil
}

func (h *history) erase(s *site) bool { return s.try(session.EraseSession{}) != nil }

// damageRecord spoils a record that was derived from ops, and rebuilds the session.
func (h *history) damageRecord(s *site) bool {
	if h.message(s).ID == "" {
		return false
	}
	id := s.session()
	key := s.disk.(memDisk).Pick(session.Prefix(space, id), h.Rand)
	s.commit(func(tx session.Tx) error { return tx.Put(key, []byte{0xff}) })
	h.check(s)
	s.commit(func(tx session.Tx) error { return replica.Rebuild(tx, space, id) })
	return true
}

// damageOp spoils the op of a message, and restores it.
func (h *history) damageOp(s *site) bool {
	id, dot := s.session(), h.message(s).Dot
	if dot.Seq == 0 {
		return false
	}
	frame := look(s, func(r session.Reader) (*protocol.Frame, error) {
		return replica.FrameAt(r, protocol.Feed{Space: space, Origin: dot.Origin}, dot.Seq, replica.Budget{Ops: 1, Bytes: 1 << 20})
	})
	s.commit(func(tx session.Tx) error { return tx.Put(session.OpKey(space, dot.Origin, dot.Seq), []byte{0xff}) })
	h.check(s)
	s.commit(func(tx session.Tx) error { return replica.Restore(tx, frame, false) })
	h.check(s)
	s.commit(func(tx session.Tx) error { return replica.Rebuild(tx, space, id) })
	return true
}

// reissue heals a fork of the site's own feed: the ops that no other site has are made again under a new origin.
func (h *history) reissue(s *site) bool {
	var elsewhere vclock.Vector
	for _, other := range h.sites {
		if other != s {
			elsewhere = elsewhere.Merge(other.held())
		}
	}
	known := func(f protocol.Feed) vclock.Seq { return elsewhere.At(f.Origin) }
	feed := protocol.Feed{Space: space, Origin: s.replica.Origin()}
	if s.held().At(feed.Origin) == known(feed) {
		return false
	}
	h.count++
	s.replica.Renew(vclock.Origin(fmt.Sprint(feed.Origin.Node(), "~", 1+h.count)))
	s.commit(func(tx session.Tx) error {
		_, err := s.replica.Reissue(tx, s.now, feed, known(feed), known)
		return err
	})
	return true
}

// giveWay takes the last ops of another site out, as after a fork there. They come back into other slots.
func (h *history) giveWay(s *site) bool {
	dot, from := h.message(s).Dot, h.other(s)
	if dot.Origin != from.replica.Origin() {
		return false
	}
	s.commit(func(tx session.Tx) error {
		_, err := replica.GiveWay(tx, protocol.Feed{Space: space, Origin: dot.Origin}, dot.Seq-1)
		return err
	})
	h.check(s)
	return s.pull(from, 1000)
}

// outline leaves the contents of the session out, and fetches them again.
func (h *history) outline(s *site) bool {
	id, held := s.session(), s.held()
	frames := s.frames(vclock.Vector{}, 1000)
	s.commit(func(tx session.Tx) error {
		_, err := retention.LeaveOut(tx, space, id, held, math.MaxInt64, 1000)
		return err
	})
	h.check(s)
	s.commit(func(tx session.Tx) (err error) {
		for _, f := range frames {
			for _, e := range f.Entries {
				err = errors.Join(err, retention.FillIn(tx, space, e.Bytes, s.now.Wall))
			}
		}
		return err
	})
	return true
}
