package views

import (
	"cmp"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
)

// CallMatcher finds the call that each result of an [session.Append] closes. With a
// tool_call_id that is the latest open call of this id. Without one it is the
// earliest open call of the tool that the result names, or of any tool if it
// names none; calls of the present turn come first. If there is no such call, a
// result without tool_call_id closes none: recorded conversations have such
// results.
type CallMatcher struct {
	Reading Reading
	Again   bool     // a part of the batch is here already
	Batch   []Caller // the messages of the batch so far
	fresh   int      // index in Batch at which the current branch begins
	base    string   // the parent of that branch
	done    map[callRef]bool
}

type callRef struct {
	message string
	index   uint32
}

// Caller is a message with its calls, and which of them have results.
type Caller struct {
	ID, Role string
	calls    []session.Call
	done     []uint32
}

// Take adds a put with this message id to the batch, and ties it to the call that it closes. branches says that the client named the parent.
func (c *CallMatcher) Take(put *session.Put, id string, branches bool) error {
	if len(c.Batch) == 0 || branches && !c.inBatch(put.Parent) {
		c.fresh, c.base = len(c.Batch), put.Parent
	}
	if put.Role == session.RoleTool {
		ref, ok, err := c.find(put, id)
		if err != nil {
			return err
		}
		if ok {
			put.CallOf, put.CallIndex = ref.message, ref.index
			if c.done == nil {
				c.done = map[callRef]bool{}
			}
			c.done[ref] = true
		}
	}
	c.Batch = append(c.Batch, Caller{ID: id, Role: put.Role, calls: session.CallsOf(put)})
	return nil
}

// inBatch reports whether a message is one of the batch. Most parents are the last one.
func (c *CallMatcher) inBatch(id string) bool {
	for i := range slices.Backward(c.Batch) {
		if c.Batch[i].ID == id {
			return true
		}
	}
	return false
}

// find returns the call that a result closes; ok is false if it closes none.
func (c *CallMatcher) find(put *session.Put, id string) (ref callRef, ok bool, err error) {
	if c.Again { // a stored result keeps its call
		if there, ok, err := c.stored(id); err != nil || ok {
			return callRef{there.CallOf, there.CallIndex}, there.CallOf != "", err
		}
	}
	alone := modelapi.MayStandAlone(put.More)
	if call := cmp.Or(put.ToolCallID, modelapi.CallOf(put.More)); call != "" {
		if ref, err = c.byID(call); alone && errors.Is(err, session.ErrNoCall) || errors.Is(err, errCallCompacted) {
			return callRef{}, false, nil
		}
		return ref, err == nil, err
	}
	if alone {
		return callRef{}, false, nil
	}
	return c.byName(put.Name)
}

// stored returns the put that shows a message, if the session has that.
func (c *CallMatcher) stored(id string) (put session.Put, ok bool, err error) {
	if !session.ValidName(id) {
		return session.Put{}, false, nil
	}
	at, ok, err := session.LocateMessage(c.Reading.Reader, c.Reading.Space, c.Reading.Session, c.Reading.Head, id)
	if err != nil || !ok {
		return session.Put{}, false, err
	}
	op, _, err := session.OutlineAt(c.Reading.Reader, c.Reading.Space, at.Puts[0])
	put, ok = op.Body.(session.Put)
	return put, ok, err
}

// byID finds the latest open call of an id; if all are answered, the latest of
// them with ErrCallAnswered.
func (c *CallMatcher) byID(call string) (callRef, error) {
	var answered callRef
	for i := len(c.Batch) - 1; i >= 0; i-- {
		index, open, is := c.openCall(&c.Batch[i], call)
		if open {
			return callRef{c.Batch[i].ID, index}, nil
		}
		if is && answered.message == "" {
			answered = callRef{c.Batch[i].ID, index}
		}
	}
	ids, err := session.CallersOf(c.Reading.Reader, c.Reading.Space, c.Reading.Session, call)
	if err == nil && len(ids) > 1 {
		err = c.sortByRank(ids[max(len(ids)-rankedCallers, 0):])
	}
	if err != nil {
		return callRef{}, err
	}
	if len(ids) == 0 {
		if ids, err = c.Reading.callers(call); err != nil {
			return callRef{}, err
		}
	}
	if message, _, ok := session.ParseCallName(call); ok {
		ids = append([]string{message}, ids...)
	}
	for _, id := range slices.Backward(ids) {
		m, ok, err := c.callerAt(id)
		if err != nil {
			return callRef{}, err
		}
		if !ok {
			continue
		}
		index, open, is := c.openCall(&m, call)
		if open {
			return callRef{id, index}, nil
		}
		if is && answered.message == "" {
			answered = callRef{id, index}
		}
	}
	if answered.message != "" {
		return answered, fmt.Errorf("tool call %.140q: %w", call, session.ErrCallAnswered)
	}
	if len(ids) > 0 {
		if compacted, err := c.Reading.Compacted(ids[len(ids)-1]); compacted || err != nil {
			return callRef{}, fmt.Errorf("tool call %.140q: %w", call, cmp.Or(err, errCallCompacted))
		}
	}
	return callRef{}, fmt.Errorf("tool call %.140q: %w", call, session.ErrNoCall)
}

// rankedCallers is how many of the last messages with one call id are compared. Some models use the same id in every turn.
const rankedCallers = 8

// sortByRank sorts messages, so that all nodes take the same one of several concurrent messages for the latest.
func (c *CallMatcher) sortByRank(ids []string) error {
	ranks := map[string]conflict.Rank{}
	for _, id := range ids {
		at, ok, err := c.Reading.Find(id)
		if ok {
			var op session.Op
			op, _, err = session.OutlineAt(c.Reading.Reader, c.Reading.Space, at.Puts[0])
			ranks[id] = session.RankOf(&op)
		}
		if err != nil {
			return err
		}
	}
	slices.SortStableFunc(ids, func(a, b string) int { return ranks[a].Compare(ranks[b]) })
	return nil
}

// errCallCompacted says that a call is gone, although its result may still be appended.
var errCallCompacted = fmt.Errorf("a compaction has removed it: %w", session.ErrNoCall)

// openCall finds the first open call of an id in a message, or the last that
// is answered; is tells whether the message has any call of that id.
func (c *CallMatcher) openCall(m *Caller, call string) (index uint32, open, is bool) {
	for i, one := range m.calls {
		if !isCall(&one, call, m.ID, uint32(i)) {
			continue
		}
		if index, is = uint32(i), true; c.open(m, index) {
			return index, true, true
		}
	}
	return index, false, is
}

// isCall reports whether name is the call's own id, its [session.CallName] or its [CallID].
func isCall(c *session.Call, name, message string, index uint32) bool {
	return c.ID == name || session.CallName(message, index) == name || strings.HasPrefix(name, CallIDPrefix) && CallID(message, index) == name
}

// callers searches the latest messages for a call that is not indexed: its id was generated, or an earlier release did not recognise the call.
func (rd *Reading) callers(call string) ([]string, error) {
	scanned := 0
	for g, err := range rd.Groups(0, true) {
		if err != nil {
			return nil, err
		}
		m, err := rd.caller(g.Head)
		if err != nil {
			return nil, err
		}
		for i := range m.calls {
			if isCall(&m.calls[i], call, m.ID, uint32(i)) {
				return []string{m.ID}, nil
			}
		}
		if scanned++; scanned == MaxCallScan {
			break
		}
	}
	return nil, nil
}

func (c *CallMatcher) open(m *Caller, index uint32) bool {
	return !slices.Contains(m.done, index) && !c.done[callRef{m.ID, index}]
}

// callerAt reads a message of the session by its id.
func (c *CallMatcher) callerAt(id string) (Caller, bool, error) {
	put, ok, err := c.stored(id)
	if err != nil || !ok {
		return Caller{}, false, err
	}
	at, _, err := session.LocateMessage(c.Reading.Reader, c.Reading.Space, c.Reading.Session, c.Reading.Head, id)
	if err != nil {
		return Caller{}, false, err
	}
	list, err := session.ResultsAt(c.Reading.Reader, c.Reading.Space, c.Reading.Session, at.Slot)
	return callerOf(id, &put, list), err == nil, err
}

func callerOf(id string, put *session.Put, list []session.CallResult) Caller {
	m := Caller{ID: id, Role: put.Role, calls: session.CallsOf(put)}
	for _, r := range list {
		m.done = append(m.done, r.Index)
	}
	return m
}

// MaxCallScan bounds how many messages are looked at for the call that a
// result without tool_call_id closes.
const MaxCallScan = 1024

// byName finds the earliest open call of a name, or of any for "", in the
// present turn; else the earliest before it.
func (c *CallMatcher) byName(name string) (ref callRef, ok bool, err error) {
	present, spoke, answered := true, false, false
	scanned := 0
	for m, err := range c.before() {
		if err != nil {
			return callRef{}, false, err
		}
		role := modelapi.RoleFor(m.Role)
		speaks := role != modelapi.Tool && role != modelapi.Assistant
		if present && spoke && !speaks { // the turn began with the message behind m
			if ok || answered {
				break
			}
			present = false
		}
		spoke = speaks
		for i, call := range slices.Backward(m.calls) {
			switch {
			case name != "" && call.Name != name:
			case c.open(&m, uint32(i)):
				ref, ok = callRef{m.ID, uint32(i)}, true
			default:
				answered = answered || present
			}
		}
		if scanned++; scanned == MaxCallScan {
			break
		}
	}
	if !ok && answered {
		return ref, false, fmt.Errorf("call of tool %.140q: %w", name, session.ErrCallAnswered)
	}
	return ref, ok, nil
}

// before yields the messages before the one that is taken now, nearest first.
func (c *CallMatcher) before() iter.Seq2[Caller, error] {
	return func(yield func(Caller, error) bool) {
		for _, m := range slices.Backward(c.Batch[c.fresh:]) {
			if !yield(m, nil) {
				return
			}
		}
		rd := &c.Reading
		if c.base == "" {
			return
		}
		at, ok, err := session.LocateMessage(rd.Reader, rd.Space, rd.Session, rd.Head, c.base)
		if err != nil || !ok {
			if err != nil {
				yield(Caller{}, err)
			}
			return
		}
		for stop, err := range rd.upTo(at.Slot) {
			m := Caller{}
			if err == nil {
				m, err = rd.caller(stop)
			}
			if !yield(m, err) || err != nil {
				return
			}
		}
	}
}

// upTo yields the heads of groups backwards, starting with the group at a slot.
func (rd *Reading) upTo(slot uint64) iter.Seq2[Stop, error] {
	return func(yield func(Stop, error) bool) {
		head, err := rd.HeadOf(slot)
		if err != nil || !yield(Stop{Slot: head}, nil) {
			if err != nil {
				yield(Stop{}, err)
			}
			return
		}
		for g, err := range rd.Groups(head, true) {
			if !yield(g.Head, err) || err != nil {
				return
			}
		}
	}
}

// caller reads the message at a place with its calls.
func (rd *Reading) caller(at Stop) (Caller, error) {
	e, err := session.LogEntryAt(rd.Reader, rd.Space, rd.Session, at.Slot)
	if err != nil {
		return Caller{}, err
	}
	op, _, err := session.OutlineAt(rd.Reader, rd.Space, e.Shown)
	if err != nil {
		return Caller{}, err
	}
	put, ok := op.Body.(session.Put)
	if !ok {
		return Caller{}, nil
	}
	var list []session.CallResult
	if e.Called {
		list, err = session.ResultsAt(rd.Reader, rd.Space, rd.Session, at.Slot)
	}
	return callerOf(session.MessageID(&op), &put, list), err
}

// CallIDPrefix begins each [CallID].
const CallIDPrefix = "call_cw_"

// CallID generates an id for a call that all model APIs accept.
func CallID(message string, index uint32) string {
	sum := sha256.Sum256([]byte(session.CallName(message, index)))
	return CallIDPrefix + strings.ToLower(base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(sum[:15]))
}
