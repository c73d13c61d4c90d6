package session

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

func (c *CopiedChange) check(what string) error {
	if c.State != "" {
		if _, ok := stateOf(c.State); !ok {
			return fmt.Errorf("%s.state is %.40q: %w", what, c.State, ErrInvalid)
		}
	}
	if _, err := c.leaves(); err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	if _, err := c.deadline(); err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	if adjust := (&Adjust{c.adjustments()}); adjust.validate() != nil {
		return fmt.Errorf("%s: %w: %w", what, adjust.validate(), ErrInvalid)
	}
	if c.Open != nil {
		if _, err := c.Open.open(); err != nil {
			return fmt.Errorf("%s: %w", what, err)
		}
	}
	if e := c.Edit; e != nil {
		if err := errors.Join(checkParts(what, part{"content", e.Content}, part{"metadata", e.Metadata})); err != nil {
			return err
		}
	}
	return c.Said.check(what)
}

func stateOf(name string) (State, bool) {
	for s := Initialized; s <= Ended; s++ {
		if s.String() == name {
			return s, true
		}
	}
	return 0, false
}

// leaves gives what the change writes into the context.
func (c *CopiedChange) leaves() ([]Leaf, error) {
	var list []Leaf
	for _, path := range slices.Sorted(maps.Keys(c.Set)) {
		if err := checkJSON(c.Set[path]); err != nil {
			return nil, fmt.Errorf("%.80s: %w", path, err)
		}
		value, err := canonical(c.Set[path])
		if err != nil {
			return nil, err
		}
		list = append(list, Leaf{Path: path, Value: value})
	}
	for _, path := range c.Unset {
		list = append(list, Leaf{Path: path, Deleted: true})
	}
	if err := validLeaves(list); err != nil {
		return nil, fmt.Errorf("%w: %w", err, ErrInvalid)
	}
	return list, nil
}

func (c *CopiedChange) adjustments() []Adjustment {
	var list []Adjustment
	for _, path := range slices.Sorted(maps.Keys(c.Add)) {
		list = append(list, Adjustment{Kind: CounterAdd, Path: path, By: c.Add[path]})
	}
	for _, path := range slices.Sorted(maps.Keys(c.Insert)) {
		for _, value := range c.Insert[path] {
			if text, err := canonical(value); err == nil {
				value = text
			}
			list = append(list, Adjustment{Kind: SetInsert, Path: path, Value: value})
		}
	}
	return list
}

func (o *CopiedOpening) open() (Open, error) {
	x := Open{Labels: o.Labels}
	if o.Order == Chat.String() {
		x.Order = Chat
	}
	if o.TTL != "" {
		ttl, err := time.ParseDuration(o.TTL)
		if err != nil {
			return x, fmt.Errorf("ttl is %.40q: %w", o.TTL, ErrInvalid)
		}
		if x.TTL, err = wholeMillis(ttl); err != nil {
			return x, err
		}
	}
	if err := x.validate(); err != nil {
		return x, fmt.Errorf("%w: %w", err, ErrInvalid)
	}
	return x, nil
}

// Kinds of things that several changes may speak of.
const (
	thingPath    = "p"
	thingMessage = "m"
	thingState   = "s"
)

// Things names what other changes may speak of too: paths of the context, the content of
// a message, the state. An [Import] has all changes of a copy that share one, or none.
func (c *CopiedChange) Things() []string {
	var list []string
	for path := range c.Set {
		list = append(list, thingPath+path)
	}
	for _, path := range c.Unset {
		list = append(list, thingPath+path)
	}
	if c.Edit != nil {
		list = append(list, thingMessage+c.Edit.Message)
	}
	if c.State != "" {
		list = append(list, thingState)
	}
	return list
}

// changes makes ops of the changes that are not here. Those about one thing have not
// seen each other, and all have seen what was here before: where a change is new, what
// the copy says of the thing takes the place of what is here, unless that is younger.
func (im *importer) changes() error {
	seen := im.deps
	fresh := make([]bool, len(im.do.Changes))
	latest, written := map[string]clocksync.Stamp{}, map[string]bool{}
	for i := range im.do.Changes {
		c := &im.do.Changes[i]
		here, err := im.known(c.Op)
		if err != nil {
			return err
		}
		fresh[i] = !here
		stamp, _ := c.stamp()
		if stamp.Wall == 0 {
			stamp = im.present
		}
		for _, thing := range c.Things() {
			latest[thing] = later(latest[thing], stamp)
			written[thing] = written[thing] || fresh[i]
		}
	}
	for thing := range written {
		held, err := im.held(thing)
		if err != nil {
			return err
		}
		written[thing] = written[thing] && held.Compare(latest[thing]) <= 0
	}
	for i := range im.do.Changes {
		if err := im.change(&im.do.Changes[i], fresh[i], written, seen); err != nil {
			return fmt.Errorf("changes[%d]: %w", i, err)
		}
	}
	return nil
}

// held is when a thing was written last here.
func (im *importer) held(thing string) (at clocksync.Stamp, err error) {
	var values []conflict.Value
	switch kind, name := thing[:1], thing[1:]; {
	case kind == thingState:
		for _, move := range im.m.life.Moves {
			at = later(at, move.Stamp)
		}
	case kind == thingPath && im.m.registers:
		var reg conflict.Register
		reg, _, err = readNamed(im.tx, namedKey(im.cmd.Space, im.cmd.Session, recRegister, name), conflict.DecodeRegister)
		values = reg.Values
	case kind == thingMessage && im.m.edits:
		var e edits
		if name, err = im.stored(name); err == nil {
			e, err = editsAt(im.tx, im.cmd.Space, im.cmd.Session, name)
		}
		values = e.content.Values
	}
	for _, v := range values {
		at = later(at, v.Stamp)
	}
	return at, err
}

// change makes the op of a change: all of it if it is fresh, else what belongs to a thing
// that is written.
func (im *importer) change(c *CopiedChange, fresh bool, written map[string]bool, seen vclock.Vector) error {
	leaves, err := c.leaves()
	if err != nil {
		return err
	}
	leaves = slices.DeleteFunc(leaves, func(l Leaf) bool { return !written[thingPath+l.Path] })
	var bodies []Body
	if len(leaves) > 0 && c.Open == nil {
		bodies = append(bodies, Set{leaves})
	}
	if c.State != "" && written[thingState] {
		state, _ := stateOf(c.State)
		bodies = append(bodies, Transition{To: state, Epoch: c.Epoch})
	}
	if c.Edit != nil && written[thingMessage+c.Edit.Message] {
		id, err := im.there(c.Edit.Message)
		if err != nil {
			return err
		}
		bodies = append(bodies, Edit{Message: id, Content: c.Edit.Content, Metadata: c.Edit.Metadata})
	}
	if fresh {
		if c.Expiry != "" {
			x, err := c.deadline()
			if err != nil {
				return err
			}
			bodies = append(bodies, x)
		}
		if list := c.adjustments(); len(list) > 0 {
			bodies = append(bodies, Adjust{list})
		}
		if c.Open != nil {
			open, err := c.Open.open()
			if err == nil {
				open.Knew, err = knownErasures(im.tx, im.cmd.Space, open.Labels)
			}
			if err != nil {
				return err
			}
			open.Context = leaves
			bodies = append(bodies, open)
		}
		if c.Redact != "" {
			id, err := im.there(c.Redact)
			if err != nil {
				return err
			}
			bodies = append(bodies, Redact{id})
		}
	}
	for _, body := range bodies {
		im.done.Changes++
		if err := im.say(body, &c.Said, seen); err != nil {
			return err
		}
	}
	if fresh && c.Tool != nil {
		im.done.Changes++
		return im.tool(c)
	}
	if fresh && c.Again != nil {
		return im.again(c)
	}
	return nil
}

// again puts a message under the id of one that is there, once.
func (im *importer) again(c *CopiedChange) error {
	msg := ImportedMessage{Draft: draftOf(&c.Again.Message), Record: c.Again.Record}
	id, err := im.there(msg.ID)
	if err != nil {
		return err
	}
	at, _, err := locate(im.tx, im.cmd.Space, im.cmd.Session, im.m, id)
	if err != nil {
		return err
	}
	e, err := editsAt(im.tx, im.cmd.Space, im.cmd.Session, id)
	if err != nil {
		return err
	}
	for _, dot := range at.puts {
		op, _, err := opAt(im.tx, im.cmd.Space, dot)
		if err != nil {
			return err
		}
		if c.putBy(&op, e.redacted) {
			return nil
		}
	}
	parent, after, err := im.parent(msg.Parent)
	if err != nil {
		return err
	}
	put := msg.Draft.put(parent)
	if _, err = im.name(&msg, &put); err != nil {
		return err
	}
	if err := im.callOf(&msg.Record, &put); err != nil {
		return err
	}
	put.Epoch = im.epoch(&msg.Record)
	stamp, err := im.date(&c.Said, after)
	if err != nil {
		return err
	}
	im.done.Changes++
	op, err := im.add(put, &c.Said, stamp, im.deps)
	if err == nil && put.ID == "" {
		op.Key, op.KeyIndex, op.Request = msg.Record.Key, msg.Record.KeyIndex, msg.Record.request()
		err = op.fits()
	}
	return err
}

// putBy reports whether an op puts the message of Again as the change does. Of what was
// redacted the content does not count.
func (c *CopiedChange) putBy(op *Op, redacted bool) bool {
	put, ok := op.Body.(Put)
	msg, epoch := &c.Again.Message, c.Again.Record.Epoch
	switch {
	case !ok || !op.Stamp.Time().Equal(c.At) || op.Actor != c.Actor || firstNamed(put.Parent) != firstNamed(msg.Parent):
		return false
	case epoch == nil && put.Epoch == 0 || epoch != nil && *epoch != put.Epoch:
		return false
	}
	return redacted || sameJSON(put.Content, msg.Content) && sameJSON(put.ToolCalls, msg.ToolCalls)
}

func draftOf(m *Message) Draft {
	return Draft{
		ID: m.ID, Role: m.Role, Name: m.Name, ToolCallID: m.ToolCallID, Parent: &m.Parent,
		Content: m.Content, ToolCalls: m.ToolCalls, Metadata: m.Metadata, More: m.More,
	}
}

// there gives the stored id of a message that must be there.
func (im *importer) there(name string) (string, error) {
	if !ValidName(name) {
		return "", fmt.Errorf("message %.140q: %w", name, ErrNoMessage)
	}
	id, err := im.stored(name)
	if _, fresh := im.stamps[id]; fresh || err != nil {
		return id, err
	}
	_, ok, err := locate(im.tx, im.cmd.Space, im.cmd.Session, im.m, id)
	if err == nil && !ok {
		err = fmt.Errorf("message %.140q: %w", name, ErrNoMessage)
	}
	return id, err
}

// tool makes a claim or an outcome, which names a claim.
func (im *importer) tool(c *CopiedChange) error {
	t := c.Tool
	named := cmp.Or(t.Claim, t.Over)
	var about vclock.Dot
	if named != "" {
		var ok bool
		var err error
		if about, ok, err = im.dot(named); err != nil {
			return err
		}
		if !ok {
			return fmt.Errorf("claim %.140q: %w", named, ErrNoClaim)
		}
	}
	im.dots[c.Op] = im.next
	if t.Claim != "" {
		return im.say(Complete{Claim: about, Result: t.Result, Failed: t.Failed}, &c.Said, im.deps)
	}
	key := t.Key
	if message, index, ok := ParseCallName(key); ok && !strings.HasPrefix(key, argumentsPrefix) {
		id, err := im.stored(message)
		if err != nil {
			return err
		}
		key = CallName(id, index)
	}
	return im.say(Claim{
		Key: key, By: t.By, Call: t.Call, Tool: t.Tool, Over: about, Arbitrated: t.Decided == DecidedCore,
	}, &c.Said, im.deps)
}
