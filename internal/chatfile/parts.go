package chatfile

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"iter"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
)

// Bounds of a part. Turns without an id are named by how they fall into batches of these
// bounds: other numbers would give a conversation that is imported again other messages.
const (
	partMessages = 128
	partBytes    = 512 << 10
	partChanges  = 512
)

// part is the body of a call that imports a part of a conversation, see docs/reference/http.md.
type part struct {
	Session   *opening               `json:"session,omitempty"`
	Messages  []message              `json:"messages,omitempty"`
	Changes   []session.CopiedChange `json:"changes,omitempty"`
	UpdatedAt time.Time              `json:"updated_at,omitzero"`
}

type opening struct {
	session.Said
	session.CopiedOpening
	RemovedLabels []string `json:"removed_labels,omitempty"`
}

type message struct {
	Message json.RawMessage       `json:"message"`
	Record  session.MessageRecord `json:"record"`
	Edited  bool                  `json:"edited,omitempty"`
}

// Parts gives the bodies of the calls that import the conversation without its texts, in
// their order. Each can be made again.
func (c *Conversation) Parts() iter.Seq2[json.RawMessage, error] {
	return func(yield func(json.RawMessage, error) bool) {
		send := func(p *part) bool {
			b, err := rawjson.Marshal(p)
			return yield(b, err) && err == nil
		}
		changes, err := c.prepare()
		if err != nil {
			yield(nil, err)
			return
		}
		edited := map[string]bool{}
		for i := range changes {
			if e := changes[i].Edit; e != nil {
				edited[e.Message] = true
			}
		}
		head := c.opening()
		p, size := part{Session: head}, 0
		for _, one := range changes {
			if head.Op != "" && one.Op == head.Op {
				p.Changes = append(p.Changes, one)
			}
		}
		turns := c.replies()
		for i := range turns {
			m, err := turns[i].message(edited)
			if err != nil {
				yield(nil, fmt.Errorf("turns[%d]: %w", i, err))
				return
			}
			if n := len(m.Message); len(p.Messages) == partMessages || size+n > partBytes && size > 0 {
				if !send(&p) {
					return
				}
				p, size = part{}, 0
			}
			p.Messages = append(p.Messages, m)
			size += len(m.Message)
		}
		c.send(&p, size, changes, send)
	}
}

// replies gives the turns, each behind what it replies to: in a file a tool's result may
// stand before the message that it follows.
func (c *Conversation) replies() []Turn {
	known, here := map[string]bool{}, map[string]bool{}
	for i := range c.Turns {
		known[c.Turns[i].ID] = true
	}
	turns, before := make([]Turn, 0, len(c.Turns)), ""
	waiting := map[string][]Turn{} // by what they reply to
	for _, t := range c.Turns {
		if t.Parent == nil {
			t.Parent = new(before)
		}
		before = t.ID
		if known[*t.Parent] && !here[*t.Parent] {
			waiting[*t.Parent] = append(waiting[*t.Parent], t)
			continue
		}
		for next := []Turn{t}; len(next) > 0; {
			t, next = next[0], next[1:]
			turns, here[t.ID] = append(turns, t), true
			next = append(waiting[t.ID], next...)
			delete(waiting, t.ID)
		}
	}
	for _, t := range c.Turns { // in a circle: the node refuses them
		turns = append(turns, waiting[t.ID]...)
		delete(waiting, t.ID)
	}
	return turns
}

// send sends what is left and the changes. Those about one thing go together.
func (c *Conversation) send(p *part, size int, changes []session.CopiedChange, send func(*part) bool) {
	sizes := make([]int, len(changes))
	all := 0
	for i := range changes {
		b, err := rawjson.Marshal(&changes[i])
		if err != nil {
			sizes[i] = partBytes // the node will say what is wrong
			continue
		}
		sizes[i] = len(b)
		all += len(b)
	}
	if size+all <= partBytes && len(changes) <= partChanges {
		p.Changes, p.UpdatedAt = changes, c.UpdatedAt
		send(p)
		return
	}
	if !send(p) {
		return
	}
	joined := contested(changes)
	next, size := part{}, 0
	for i, one := range changes {
		if joined[i] {
			next.Changes = append(next.Changes, one)
			size += sizes[i]
		}
	}
	for i, one := range changes {
		if joined[i] {
			continue
		}
		if len(next.Changes) > 0 && (size+sizes[i] > partBytes || len(next.Changes) >= partChanges) {
			if !send(&next) {
				return
			}
			next, size = part{}, 0
		}
		next.Changes = append(next.Changes, one)
		size += sizes[i]
	}
	next.UpdatedAt = c.UpdatedAt
	send(&next)
}

// contested tells which changes speak of a thing of which another one speaks too.
func contested(changes []session.CopiedChange) []bool {
	first, joined := map[string]int{}, make([]bool, len(changes))
	for i := range changes {
		for _, thing := range changes[i].Things() {
			if at, taken := first[thing]; taken {
				joined[at], joined[i] = true, true
				continue
			}
			first[thing] = i
		}
	}
	return joined
}

func (c *Conversation) opening() *opening {
	o := &opening{
		Op: c.ID + openingSuffix, At: c.CreatedAt, Actor: c.Actor,
		Order: c.Order, TTL: c.TTL, Labels: c.labels(),
	}
	for _, key := range c.Removed {
		if _, given := o.Labels[key]; !given { // the command may have added a label to those of the file
			o.RemovedLabels = append(o.RemovedLabels, key)
		}
	}
	if c.Record != nil {
		o.Said = *c.Record
		o.At, o.Actor = c.CreatedAt, c.Actor
		if o.TTL == "" {
			o.TTL = "0s" // never, whatever the node has for others
		}
	}
	o.Op = cmp.Or(c.openingName, o.Op)
	return o
}

func (t *Turn) message(edited map[string]bool) (message, error) {
	said, err := t.Put()
	if err != nil {
		return message{}, err
	}
	list, err := membersOf(said)
	if err != nil {
		return message{}, err
	}
	list = slices.Insert(list, 0, member{"id", rawjson.MustMarshal(t.ID)}, member{"parent", rawjson.MustMarshal(*t.Parent)})
	// A node may have the value that the export lacks, so other content under the id is no fault then.
	m := message{Message: objectFrom(list), Edited: edited[t.ID] || large.HasPlaceholder(said)}
	if t.Record != nil {
		m.Record = *t.Record
	}
	m.Record.At, m.Record.Actor = t.At, t.Actor
	return m, nil
}

// prepare names and dates the turns that are not, and gives all changes.
func (c *Conversation) prepare() ([]session.CopiedChange, error) {
	if err := c.name(); err != nil {
		return nil, err
	}
	at := c.CreatedAt
	for i := range c.Turns {
		if c.Turns[i].At.IsZero() {
			c.Turns[i].At = at
		}
		at = c.Turns[i].At
	}
	shown, err := leavesOf(c.Context)
	if err != nil {
		return nil, err
	}
	turns := make(map[string]*Turn, len(c.Turns))
	for i := range c.Turns {
		turns[c.Turns[i].ID] = &c.Turns[i]
	}
	var changes []session.CopiedChange
	told, moved := map[string]bool{}, c.Record != nil
	for i := range c.Changes {
		one, err := c.Changes[i].whole(shown, turns)
		if err != nil {
			return nil, fmt.Errorf("changes[%d]: %w", i, err)
		}
		for _, path := range slices.Concat(sorted(one.Set), sorted(one.Add), sorted(one.Insert)) {
			told[path] = true
		}
		moved = moved || one.State != ""
		changes = append(changes, one)
	}
	if c.Context == nil {
		patches, err := c.patches()
		if err != nil {
			return nil, err
		}
		changes = append(changes, patches...)
	}
	for _, path := range sorted(shown) {
		if !told[path] {
			op := fmt.Sprintf("%s:context:%x", c.ID, sumOf(path, shown[path]))
			changes = append(changes, session.CopiedChange{
				Op: op, At: at, Set: map[string]json.RawMessage{path: shown[path]},
			})
		}
	}
	if !moved {
		state := cmp.Or(c.State, session.Active.String())
		if state != session.Initialized.String() {
			changes = append(changes, session.CopiedChange{Op: c.ID + ":" + state, At: at, State: state})
		}
	}
	return changes, nil
}

func sumOf(path string, value []byte) uint64 {
	h := fnv.New64a()
	h.Write([]byte(path)) // a hash never returns an error
	h.Write(value)
	return h.Sum64()
}

// name gives ids to turns without one, by their place in the conversation.
func (c *Conversation) name() error {
	from, size := 0, 0
	for i := range c.Turns {
		t := &c.Turns[i]
		if t.ID != "" {
			continue
		}
		said, err := t.Put()
		if err != nil {
			return fmt.Errorf("turns[%d]: %w", i, err)
		}
		var b bytes.Buffer
		if err := json.Compact(&b, said); err != nil {
			return fmt.Errorf("turns[%d]: %w", i, err)
		}
		size += b.Len()
		if i > from && (i-from == partMessages || size > partBytes) {
			from, size = i, b.Len()
		}
		rec := session.MessageRecord{}
		if t.Record != nil {
			rec = *t.Record
		}
		rec.Key, rec.KeyIndex = "import:"+c.ID+":"+strconv.Itoa(from), uint32(i-from)
		t.ID, t.Record = session.KeyedID(session.SessionOf(c.ID, 0), rec.Key, rec.KeyIndex), &rec
		if t.ContextSet != nil {
			from, size = i+1, 0
		}
	}
	return nil
}

// patches gives what the turns set in the context, as it is at the end.
func (c *Conversation) patches() ([]session.CopiedChange, error) {
	p := patched{leaves{}, map[string]int{}, map[string]map[string]bool{}}
	for i := range c.Turns {
		if set := c.Turns[i].ContextSet; set != nil {
			if err := p.patch(i, "", set); err != nil {
				return nil, fmt.Errorf("turns[%d]: %w", i, err)
			}
		}
	}
	byTurn := map[int]*session.CopiedChange{}
	for _, path := range sorted(p.by) {
		turn := p.by[path]
		one, ok := byTurn[turn]
		if !ok {
			op := c.ID + ":context:" + strconv.Itoa(turn)
			one = &session.CopiedChange{Op: op, At: c.Turns[turn].At}
			byTurn[turn] = one
		}
		if v, there := p.values[path]; there {
			if one.Set == nil {
				one.Set = map[string]json.RawMessage{}
			}
			one.Set[path] = v
		} else {
			one.Unset = append(one.Unset, path)
		}
	}
	order := slices.Sorted(maps.Keys(byTurn))
	changes := make([]session.CopiedChange, len(order))
	for i, turn := range order {
		changes[i] = *byTurn[turn]
	}
	return changes, nil
}
