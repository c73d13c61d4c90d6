package live

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/clients"
	"github.com/causeway-sync/causeway/sim/observe"
	"github.com/causeway-sync/causeway/sim/plan"
)

// people are the clients of a run. What they want is decided as in the simulator, by
// [clients.Clients]; here it is carried out over HTTP.
type people struct {
	r   *run
	web *web

	mu      sync.Mutex // guards what follows
	rng     *rand.Rand
	clients *clients.Clients
}

func newPeople(r *run, seed uint64) *people {
	return &people{r: r, web: newWeb(), rng: rand.New(rand.NewPCG(seed, 0x6c697665)), clients: clients.New(new(uint64))}
}

// tell runs do, which may use the clients.
func (p *people) tell(do func(c *clients.Clients)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	do(p.clients)
}

// intent is a [clients.Want] with its outcome.
type intent struct {
	*clients.Want

	mu   sync.Mutex // guards what follows; held while it is decided what exactly to ask
	done bool       // an answer came
	q    question
}

// keyed reports whether a call gets a key though the plan does not ask for one: by it an op
// is told from others when storage was lost, unless a value does.
func keyed(c *plan.Call) bool {
	switch c.Kind {
	case plan.CallOpen, plan.CallRedact, plan.CallAdd, plan.CallRemove, plan.CallMove, plan.CallErase, plan.CallText:
		return true
	}
	return c.Keyed
}

// intend carries out a call of the plan with its retries. It returns when all of
// them are over. When patience ends there are no more retries.
func (p *people) intend(ctx, patience context.Context, c plan.Call) {
	c.Keyed = keyed(&c)
	in := &intent{}
	p.tell(func(all *clients.Clients) { in.Want = all.Begin(c, false) }) // a real node may have lost its keys unseen
	var tries sync.WaitGroup
	defer tries.Wait()
	began := time.Now()
	tries.Go(func() { p.try(ctx, in, c.Node) })
	for _, again := range c.Retries {
		if !pause(patience, time.Until(began.Add(again.After))) {
			return
		}
		in.mu.Lock()
		done := in.done
		in.mu.Unlock()
		if done && !again.Always {
			continue
		}
		lane := cmp.Or(again.Node, c.Node)
		tries.Go(func() { p.try(ctx, in, lane) })
	}
}

// try sends the request to a node. One that is down takes no connection; one
// that is frozen answers late.
func (p *people) try(ctx context.Context, in *intent, lane string) {
	m := p.pick(lane)
	if m == nil {
		p.r.rec.fact(lane, "unreachable", in.Call.Session)
		return
	}
	if in.Call.Kind == plan.CallRead || in.Call.Kind == plan.CallChanges {
		p.show(ctx, in, m)
		return
	}
	in.mu.Lock()
	ready := in.q.method != "" || p.decide(ctx, in, m)
	in.mu.Unlock()
	if ready {
		p.write(ctx, in, m)
	}
}

// pick finds the node, or one of the two machines that answer to its name.
func (p *people) pick(lane string) *member {
	var found []*member
	for _, m := range p.r.everybody() {
		if c, _ := m.process(); c != nil && (m.lane == lane || m.original != nil && m.original.lane == lane) {
			found = append(found, m)
		}
	}
	if len(found) == 0 {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return found[p.rng.IntN(len(found))]
}

// begin gives a function that notes the beginning of a call, and one that gives
// its number, false if it never began.
func (p *people) begin(in *intent, m *member) (onBegin func(), number func() (int, bool)) {
	id, begun := 0, false
	c, text := in.Asked(m.lane), in.String()
	onBegin = func() { id, begun = p.r.rec.begin(c, text), true }
	return onBegin, func() (int, bool) { return id, begun }
}

// write sends a write and notes what came of it.
func (p *people) write(ctx context.Context, in *intent, m *member) {
	q := in.q
	onBegin, number := p.begin(in, m)
	q.onBegin = onBegin
	answer, err := p.web.ask(ctx, m.url(), q)
	id, begun := number()
	if !begun {
		p.r.rec.fact(m.lane, "unreachable", in.Call.Session)
		return
	}
	if err != nil {
		p.r.rec.answer(id, "no answer", func(*check.Call) {})
		return
	}
	if refused := answer.refused(); refused != nil {
		p.finish(in, refused.status < 500)
		p.tell(func(c *clients.Clients) { c.Refused(in.Want) })
		p.r.rec.answer(id, refused.code, func(c *check.Call) { c.Outcome, c.Code = check.Refused, refused.code })
		return
	}
	p.finish(in, true)
	version, said := answer.header.Get("Causeway-Version"), read(answer.body)
	p.tell(func(c *clients.Clients) { c.Answered(in.Want, m.lane, version) })
	if in.Call.Kind == plan.CallText {
		p.typed(in, m, &said)
	}
	remote := said.Durability == "remote"
	if remote {
		p.r.rec.count("write_at_remote")
	}
	p.r.rec.answer(id, "ok", func(c *check.Call) {
		c.Outcome, c.Version, c.Core = check.OK, version, remote || (q.core || q.remote) && said.Durability == "core"
		c.Replayed = answer.header.Get("Causeway-Replayed") == "true"
		if c.Do == check.Append {
			c.IDs = said.ids()
		}
	})
}

func (p *people) finish(in *intent, done bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.done = in.done || done
}

// said is what matters of the answer to a write.
type said struct {
	Durability string
	Version    string
	Edits      []text.Edit // of a text, by others
	Messages   []struct{ ID string }
}

func read(body []byte) said {
	var s said
	if json.Unmarshal(body, &s) != nil {
		return said{} // then nothing is known but that it was done
	}
	return s
}

func (s *said) ids() []string {
	var list []string
	for _, m := range s.Messages {
		list = append(list, m.ID)
	}
	return list
}

// show reads a session, or the changes of its space, and gives what was seen, nil if
// nothing was.
func (p *people) show(ctx context.Context, in *intent, m *member) *check.Seen {
	onBegin, number := p.begin(in, m)
	var seen *check.Seen
	var err error
	if in.Call.Kind == plan.CallChanges {
		seen, err = p.r.showChanges(ctx, p.web, m, in.Call.Space, onBegin)
	} else {
		seen, err = p.r.showSession(ctx, p.web, m, in.Call.Space, in.Call.Session, onBegin)
	}
	id, begun := number()
	if !begun {
		p.r.rec.fact(m.lane, "unreachable", in.Call.Session)
		return nil
	}
	if err != nil {
		refused, ok := errors.AsType[*refusal](err)
		p.finish(in, ok && refused.status < 500)
		p.r.rec.answer(id, err.Error(), func(c *check.Call) {
			if ok {
				c.Outcome, c.Code = check.Refused, refused.code
			}
		})
		return nil
	}
	p.finish(in, true)
	p.r.rec.answer(id, "read", func(c *check.Call) { c.Outcome, c.Seen, c.Version = check.OK, seen, seen.Version })
	p.tell(func(c *clients.Clients) { c.Answered(in.Want, m.lane, seen.Version) })
	return seen
}

// showSession reads a session as checkers look at it.
func (r *run) showSession(ctx context.Context, w *web, m *member, space, id string, onBegin func()) (
	*check.Seen, error,
) {
	doc, messages, texts, err := w.session(ctx, m.url(), space, id, onBegin)
	if refused, ok := errors.AsType[*refusal](err); ok {
		if gone, ok := goneCodes[refused.code]; ok {
			return &check.Seen{Gone: gone}, nil
		}
	}
	if err != nil {
		return nil, err
	}
	seen, err := observe.Session(doc, messages)
	if err == nil && len(texts) > 0 {
		seen.Texts = texts
	}
	return seen, err
}

// goneCodes are the refusals of a read that are an answer.
var goneCodes = map[string]string{"session_not_found": "unknown", "session_erased": "erased", "session_expired": "expired"}

// showChanges reads all changes of a space.
func (r *run) showChanges(ctx context.Context, w *web, m *member, space string, onBegin func()) (*check.Seen, error) {
	changes, err := w.spaceChanges(ctx, m.url(), space, onBegin)
	if err != nil {
		return nil, err
	}
	ops, err := opsOf(changes)
	return &check.Seen{Ops: ops}, err
}

func opsOf(changes []session.Change) ([]check.Op, error) {
	ops := make([]check.Op, 0, len(changes))
	told := map[string]int{}
	for i := range changes {
		op, err := observe.Change(&changes[i])
		if err != nil {
			return nil, err
		}
		told[changes[i].Dot] = i
		if changes[i].Type == views.ChangeRepeat { // the checkers count the ops of each write
			at, ok := told[changes[i].Repeats]
			if !ok {
				return nil, fmt.Errorf("change %s repeats %s, which was not told", changes[i].Dot, changes[i].Repeats)
			}
			op.Kind, op.Key, op.Values, op.ID = ops[at].Kind, ops[at].Key, ops[at].Values, ops[at].ID
		}
		ops = append(ops, op)
	}
	return ops, nil
}

// jsonOf encodes what cannot fail.
func jsonOf(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("live: encode %v: %v", v, err)) // maps, strings and numbers never fail
	}
	return b
}

// decide has the client decide what exactly to ask for, after a look where it needs one. It
// is false if there is nothing to ask for. Callers hold in.mu.
func (p *people) decide(ctx context.Context, in *intent, m *member) (ok bool) {
	var look *clients.Want
	p.tell(func(c *clients.Clients) { look = c.Look(in.Want) })
	var seen *check.Seen
	if look != nil {
		seen = p.show(ctx, &intent{Want: look}, m)
		if seen == nil || seen.Gone != "" {
			return false
		}
		if in.Call.Kind == plan.CallText {
			p.readText(ctx, in, m, seen)
		}
	}
	p.tell(func(c *clients.Clients) { ok = c.Decide(in.Want, seen) })
	if ok {
		in.q = questionOf(in.Want)
	}
	return ok
}

// questionOf puts what a client wants into a request.
func questionOf(w *clients.Want) question {
	c := &w.Call
	at := sessionPath(c.Space, c.Session)
	q := question{method: http.MethodPost, match: w.Match, key: w.Key, actor: c.Client, core: c.Core, remote: c.Remote}
	switch c.Kind {
	case plan.CallOpen:
		q.path, q.body = spacePath(c.Space)+"/sessions", jsonOf(openBody(c))
	case plan.CallAppend:
		var list []map[string]any
		for _, v := range w.Values {
			list = append(list, map[string]any{"role": "user", "content": v.Value})
		}
		q.path, q.body = at+"/messages", jsonOf(map[string]any{"messages": list})
	case plan.CallEdit:
		q.method, q.path = http.MethodPatch, at+"/messages/"+w.Target
		q.body = jsonOf(map[string]any{"content": w.Values[0].Value})
	case plan.CallRedact:
		q.method, q.path = http.MethodDelete, at+"/messages/"+w.Target
	case plan.CallPatch:
		q.method, q.path, q.body = http.MethodPatch, at+"/context", clients.PatchOf(w.Target, w.Values[0].Value)
	case plan.CallAdd, plan.CallInsert, plan.CallRemove:
		q.path, q.body = at+"/context/ops", jsonOf(map[string]any{"ops": []any{adjustment(w)}})
	case plan.CallMove:
		q.path, q.body = at+"/transitions", jsonOf(map[string]any{"to": c.To})
	case plan.CallErase:
		q.method, q.path = http.MethodDelete, at
	case plan.CallText:
		q.path, q.body = textPath(c, w.Target)+"/edits", jsonOf(map[string]any{"base": w.Base, "edits": w.Edits})
	}
	return q
}

func openBody(c *plan.Call) map[string]any {
	body := map[string]any{"id": session.ExactName(c.Session)} // checkers know a session by its name
	if c.Order != "" {
		body["order"] = c.Order
	}
	if c.TTL > 0 {
		body["ttl"] = c.TTL.String()
	}
	return body
}

// adjustment is a change of a counter or a set.
func adjustment(w *clients.Want) map[string]any {
	if w.Call.Kind == plan.CallAdd {
		return map[string]any{"op": "add", "path": w.Target, "by": w.By}
	}
	op := "insert"
	if w.Call.Kind == plan.CallRemove {
		op = "remove"
	}
	return map[string]any{"op": op, "path": w.Target, "value": w.Values[0].Value}
}
