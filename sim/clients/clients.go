// Package clients turns the calls of a plan into concrete requests, for simulated nodes and for real ones.
package clients

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/plan"
)

// Clients decides which requests the clients of a run make. The caller sends the requests and reports the answers. It
// is not safe for concurrent use.
type Clients struct {
	versions map[string]string   // last seen, by client, space and session
	inserted map[string][]string // elements put into sets, by client, space, session and set
	keys     map[string]string   // last one that a node answered to, by client, space, session and node
	texts    map[string]draft    // by client, space, session and text
	typed    map[string]int      // edits of texts, by client
	adds     map[string]int      // additions, by space, session and counter
	value    int                 // written so far: they are numbered
	key      *uint64             // the same of idempotency keys
}

// draft is a text as a client saw it at a version.
type draft struct{ text, version string }

// Want is one request of a client, which stays the same across retries.
type Want struct {
	Call   plan.Call
	Key    string        // idempotency key; empty for none
	Match  string        // the version that the session must have; empty for any
	Values []check.Value // as in [check.Call], like the next three
	Target string
	By     int64
	Drops  []string
	Edits  []text.Edit // CallText: of the text as it was at Base
	Base   string
	before string // the text at Base
}

// New returns clients that have seen nothing. They number their idempotency keys with the counter keys.
func New(keys *uint64) *Clients {
	return &Clients{versions: map[string]string{}, inserted: map[string][]string{}, keys: map[string]string{},
		texts: map[string]draft{}, typed: map[string]int{}, adds: map[string]int{}, key: keys}
}

// place names the session of a call, mine what its client knows of it.
func (w *Want) place() string { return w.Call.Space + "/" + w.Call.Session }
func (w *Want) mine() string  { return w.Call.Client + " " + w.place() }

// Begin starts a call of a plan. keeps says that the node remembers all idempotency keys that it has answered.
func (c *Clients) Begin(call plan.Call, keeps bool) *Want {
	w := &Want{Call: call}
	if call.Keyed || len(call.Retries) > 0 || call.Kind == plan.CallAdd || call.Kind == plan.CallMove {
		*c.key++
		w.Key = fmt.Sprintf("k%d", *c.key)
	}
	if call.Reuse && keeps {
		w.Key = cmp.Or(c.keys[w.mine()+" "+call.Node], w.Key)
	}
	return w
}

// Look returns the read that the client needs before [Clients.Decide], to choose a message or to get a text. It returns
// nil if no read is needed.
func (c *Clients) Look(w *Want) *Want {
	look := w.Call
	if look.IfMatch {
		w.Match = c.versions[w.mine()]
	}
	_, known := c.texts[w.mine()+"/"+TextName(look.Target)]
	if look.Kind != plan.CallEdit && look.Kind != plan.CallRedact && !look.Reply && (look.Kind != plan.CallText || known) {
		return nil
	}
	look.Kind, look.Core = plan.CallRead, false
	return &Want{Call: look}
}

// ReadText notes the text that a client is about to edit, at the version that names it as a
// base. It then edits the text as it last saw it, which may be long ago.
func (c *Clients) ReadText(w *Want, shown, version string) {
	c.texts[w.mine()+"/"+TextName(w.Call.Target)] = draft{shown, version}
}

// Decide fills in the request. seen is the result of the read from [Clients.Look]. It returns false if there is nothing
// to request.
func (c *Clients) Decide(w *Want, seen *check.Seen) bool {
	switch call := &w.Call; call.Kind {
	case plan.CallAppend:
		if call.Reply && seen != nil && len(seen.Messages) > 0 {
			w.Target = seen.Messages[len(seen.Messages)-1-call.Target%len(seen.Messages)].ID
		}
		for range max(call.Batch, 1) {
			value := c.fresh()
			w.Values = append(w.Values, check.Value{Value: value + prose(value, call.Words)})
		}
	case plan.CallEdit, plan.CallRedact:
		if seen == nil || len(seen.Messages) == 0 {
			return false
		}
		w.Target = seen.Messages[call.Target%len(seen.Messages)].ID
		if call.Kind == plan.CallEdit {
			w.Values = []check.Value{{ID: w.Target, Value: c.fresh()}}
		}
	case plan.CallPatch:
		w.Target = LeafPath(call.Target)
		w.Values = []check.Value{{ID: w.Target, Value: c.fresh() + strings.Repeat(".", call.Bytes)}}
	case plan.CallAdd:
		w.Target = fmt.Sprintf("/n%d", call.Target)
		name, _ := session.NameOf(call.Session) // an addition can be carried to the next session of its name
		at := call.Space + "/" + name + w.Target
		if c.adds[at] >= maxAdds {
			return false
		}
		w.By = 1 << c.adds[at]
		c.adds[at]++
	case plan.CallInsert, plan.CallRemove:
		return c.element(w)
	case plan.CallText:
		c.typeText(w)
	}
	return true
}

// maxAdds keeps the bits of a counter apart.
const maxAdds = 50

// fresh makes a value that nobody has written before.
func (c *Clients) fresh() string {
	c.value++
	return fmt.Sprintf("v%d", c.value)
}

// element chooses a new element, or one that the client has put there before; from another
// set if it has put none there.
func (c *Clients) element(w *Want) bool {
	set := func(i int) string {
		w.Target = fmt.Sprintf("/s%d", i)
		return w.mine() + w.Target
	}
	at := set(w.Call.Target)
	if w.Call.Kind == plan.CallInsert {
		w.Values = []check.Value{{ID: w.Target, Value: c.fresh()}}
		c.inserted[at] = append(c.inserted[at], w.Values[0].Value)
		return true
	}
	for i := 1; len(c.inserted[at]) == 0 && i < plan.SetCount; i++ {
		at = set((w.Call.Target + i) % plan.SetCount)
	}
	if len(c.inserted[at]) == 0 {
		return false
	}
	w.Values = []check.Value{{ID: w.Target, Value: c.inserted[at][0]}}
	c.inserted[at] = c.inserted[at][1:]
	return true
}

// typeText edits a text as the client knows it.
func (c *Clients) typeText(w *Want) {
	w.Target = TextName(w.Call.Target)
	known := c.texts[w.mine()+"/"+w.Target]
	w.Base, w.before = known.version, known.text
	c.typed[w.Call.Client]++
	edits, word, drops := Typed(known.text, c.fresh(), c.typed[w.Call.Client])
	w.Edits, w.Values, w.Drops = edits, []check.Value{{ID: w.Target, Value: word}}, drops
}

// Asked returns the request as an entry of a history, without times and outcome.
func (w *Want) Asked(node string) check.Call {
	return check.Call{Client: w.Call.Client, Node: node, Space: w.Call.Space, Session: w.Call.Session, Do: actions[w.Call.Kind],
		Key: w.Key, IfMatch: w.Match, Values: w.Values, Target: w.Target, By: w.By, Drops: w.Drops, To: w.Call.To, TTL: w.Call.TTL,
		Order: w.Call.Order, WantCore: w.Call.Core || w.Call.Remote}
}

var actions = [...]check.Action{
	plan.CallOpen: check.Open, plan.CallAppend: check.Append, plan.CallEdit: check.Edit, plan.CallRedact: check.Redact, plan.CallPatch: check.Patch,
	plan.CallAdd: check.Add, plan.CallInsert: check.Insert, plan.CallRemove: check.Remove, plan.CallMove: check.Move, plan.CallErase: check.Erase,
	plan.CallRead: check.Read, plan.CallChanges: check.ReadAll, plan.CallText: check.Text,
}

// String gives the key and the values, for people.
func (w *Want) String() string {
	var text strings.Builder
	text.WriteString(w.Key)
	for _, v := range w.Values {
		text.WriteString(" " + v.ID + "=" + v.Value)
	}
	return text.String()
}

// Answered notes the version that the answer of a node named, and that it knows the key.
func (c *Clients) Answered(w *Want, node, version string) {
	if version != "" {
		c.versions[w.mine()] = version
	}
	if w.Key != "" && !plan.IsRead(w.Call.Kind) {
		c.keys[w.mine()+" "+node] = w.Key
	}
}

// Typed brings the client's text to where the answer to an edit says, and gives it. others
// is what others did since the base.
func (c *Clients) Typed(w *Want, version string, others []text.Edit) (string, error) {
	now, err := text.Patch(w.before, w.Edits...)
	if err == nil {
		now, err = text.Patch(now, others...)
	}
	if err == nil {
		c.texts[w.mine()+"/"+w.Target] = draft{now, version}
	}
	return now, err
}

// Refused notes that a request was refused: a client looks again at a text before its next
// edit.
func (c *Clients) Refused(w *Want) {
	if w.Call.Kind == plan.CallText {
		delete(c.texts, w.mine()+"/"+w.Target)
	}
}

// LastVersion returns the version that the client of a request saw last in the request's session.
// It is not a method, because the methods of Clients are public in package sim.
func LastVersion(c *Clients, w *Want) string { return c.versions[w.mine()] }
