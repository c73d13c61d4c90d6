package redisapi

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/redislist"
	"github.com/causeway-sync/causeway/session"
)

// item is an element of a list, and the message that it is.
type item struct {
	id      string
	message *session.Message // nil: it is read again when it is needed
	shape   redislist.Shape  // that the reader wants
	head    bool             // it stands among those that were pushed at the head
	noted   bool             // a client of Redis wrote it
	order   int              // its place in the session, or that of the message which it replaced
}

const (
	pageMessages = 32      // that are read at a time
	keptBytes    = 2 << 20 // of the messages of a list that stay in memory during a command
)

// eachMessage visits the messages of a session in their order, also the redacted ones.
func (t *txn) eachMessage(h *held, visit func(*session.Message) error) error {
	for after := ""; h.there; {
		page, next, err := session.Messages(t, t.space, h.id, session.Query{After: after, Limit: pageMessages})
		t.visits += len(page)
		for i := 0; err == nil && i < len(page); i++ {
			err = visit(&page[i])
		}
		if after = next; err != nil || next == "" {
			return err
		}
	}
	return nil
}

// shown returns the ids of the messages of a session that were not taken away.
func (t *txn) shown(h *held) (ids []string, err error) {
	err = t.eachMessage(h, func(m *session.Message) error {
		if m.Redacted {
			return nil
		}
		ids = append(ids, strings.Clone(m.ID))
		return t.memory.add(valueBytes + len(m.ID))
	})
	return ids, err
}

// count is how many messages a session shows.
func (t *txn) count(h *held) (int, error) {
	if !h.there || h.count >= 0 {
		return max(h.count, 0), nil
	}
	all, err := t.shown(h)
	if err != nil {
		return 0, err
	}
	h.count = len(all)
	return h.count, t.note(h)
}

func (t *txn) hasMessages(h *held) (bool, error) {
	if h.count >= 0 {
		return h.count > 0, nil
	}
	for after := ""; ; {
		page, next, err := session.Messages(t, t.space, h.id, session.Query{Before: after, Tail: after == "", Limit: pageMessages})
		t.visits += len(page)
		if err != nil || slices.ContainsFunc(page, func(m session.Message) bool { return !m.Redacted }) {
			return err == nil, err
		}
		if after = next; next == "" {
			return false, nil
		}
	}
}

// items gives a list: what was pushed at its head, the latest first, then the rest in the
// order of the session. Where the client pushes all at the head, messages that others wrote
// stand there too.
func (t *txn) items(key []byte) (*held, []item, error) {
	h, _, err := t.get(key, kindList)
	if err != nil {
		return nil, nil, err
	}
	all, want, err := t.outline(h, placeOf(string(key)).shape)
	if err != nil {
		return nil, nil, err
	}
	heads := slices.ContainsFunc(all, func(one item) bool { return one.head })
	tails := slices.ContainsFunc(all, func(one item) bool { return one.noted && !one.head })
	others := !tails && (heads || want == redislist.LangChain)
	var head, tail []item
	for _, one := range all {
		if one.shape, one.head = want, one.head || !one.noted && others; one.head {
			head = append(head, one)
		} else {
			tail = append(tail, one)
		}
	}
	slices.Reverse(head)
	return h, append(head, tail...), nil
}

// outline returns the elements in the order of the session, and the shape that their reader wants:
// that of the key, or else that of the first message which a client of Redis wrote.
func (t *txn) outline(h *held, want redislist.Shape) ([]item, redislist.Shape, error) {
	var all []item
	redacted, kept := map[string]int{}, 0
	err := t.eachMessage(h, func(m *session.Message) error {
		one, size := item{id: strings.Clone(m.ID), order: len(all) + len(redacted)}, entryBytes+len(m.ID)
		if m.Redacted {
			redacted[one.id] = one.order
			return t.memory.add(size)
		}
		if n, ok := redislist.NoteOf(m.Metadata); ok {
			one.noted, one.head = true, n.Head
			if order, replaces := redacted[n.At]; replaces {
				one.order = order
			}
			if want == redislist.Text {
				want = n.Shape
			}
		}
		if whole := len(m.Content) + len(m.Metadata) + len(m.ToolCalls) + len(m.More); kept+whole <= keptBytes {
			one.message = &session.Message{Role: m.Role, Content: m.Content, Metadata: m.Metadata}
			kept, size = kept+whole, size+whole
		}
		all = append(all, one)
		return t.memory.add(size)
	})
	slices.SortStableFunc(all, func(a, b item) int { return cmp.Compare(a.order, b.order) })
	return all, want, err
}

// messageOf returns the message of an element of the session.
func (t *txn) messageOf(h *held, one item) (*session.Message, error) {
	if one.message != nil {
		return one.message, nil
	}
	m, err := session.MessageByID(t, t.space, h.id, one.id)
	return &m, err
}

// render returns elements of the session as parts of a reply.
func (t *txn) render(h *held, list []item) ([]any, error) {
	reply := make([]any, len(list))
	for i, one := range list {
		m, err := t.messageOf(h, one)
		if err != nil {
			return nil, err
		}
		reply[i] = redislist.Of(m, one.shape)
		if err := t.reserve(sizeOf(reply[i])); err != nil {
			return nil, err
		}
	}
	return reply, nil
}

// push makes LPUSH and RPUSH, and their kin for lists that are there.
func push(head, there bool) command {
	return func(t *txn, args [][]byte) (any, error) {
		if !there {
			if err := t.ready(args[0]); err != nil {
				return nil, err
			}
		}
		h, _, err := t.get(args[0], kindList)
		if err != nil {
			return nil, err
		}
		n, err := t.count(h)
		if err != nil || there && n == 0 {
			return 0, err
		}
		at := placeOf(string(args[0]))
		if p := h.parts[at.part]; p == nil || !p.List {
			if err := t.patch(args[0], map[string]any{"list": true}, func(p *part) { p.List = true }); err != nil {
				return nil, err
			}
		}
		for some := range parts(args[1:], 1) {
			do := session.Append{}
			for _, b := range some {
				do.Messages = append(do.Messages, redislist.Draft(b, redislist.Position{Head: head}))
			}
			n += len(some)
			err := t.write(at.session, do, func(h *held) { h.messages, h.count = h.messages+len(some), n })
			if err != nil {
				return nil, err
			}
		}
		return n, nil
	}
}

func llen(t *txn, args [][]byte) (any, error) {
	h, _, err := t.get(args[0], kindList)
	if err != nil {
		return nil, err
	}
	return value(t.count(h))
}

// value is a reply that is one if there is no error.
func value[T any](v T, err error) (any, error) { return v, err }

// span reads a part of a list, from one place to another; both may count from the end.
func (t *txn) span(args [][]byte) (h *held, list []item, from, to int, err error) {
	a, err := integer(args[1])
	b, err2 := integer(args[2])
	if err != nil || err2 != nil {
		return nil, nil, 0, 0, errNotInteger
	}
	h, list, err = t.items(args[0])
	n := len(list)
	if a < 0 {
		a = max(a+int64(n), 0)
	}
	if b < 0 {
		b += int64(n)
	}
	b = min(b, int64(n)-1)
	if a > b || err != nil {
		return h, list, 0, 0, err
	}
	return h, list, int(a), int(b) + 1, nil
}

func lrange(t *txn, args [][]byte) (any, error) {
	h, list, from, to, err := t.span(args)
	if err != nil {
		return nil, err
	}
	return value(t.render(h, list[from:to]))
}

func lindex(t *txn, args [][]byte) (any, error) {
	h, list, err := t.items(args[0])
	if err != nil || len(list) == 0 {
		return nil, err
	}
	i, err := integer(args[1])
	if i < 0 {
		i += int64(len(list))
	}
	if err != nil || i < 0 || i >= int64(len(list)) {
		return nil, err
	}
	reply, err := t.render(h, list[i:i+1])
	if err != nil {
		return nil, err
	}
	return reply[0], nil
}

// take takes elements out of a list.
func (t *txn) take(key []byte, list []item) error {
	name := placeOf(string(key)).session
	for _, one := range list {
		if err := t.write(name, session.RedactMessage{ID: one.id}, nil); err != nil && !errors.Is(err, session.ErrMessageRedacted) {
			return err
		}
	}
	return nil
}

// pop makes LPOP and RPOP.
func pop(head bool) command {
	return func(t *txn, args [][]byte) (any, error) {
		n, many := int64(1), len(args) == 2
		if many {
			var err error
			if n, err = integer(args[1]); err != nil || n < 0 {
				return nil, errNotInteger
			}
		}
		h, list, err := t.items(args[0])
		if err != nil || len(list) == 0 {
			return nil, err
		}
		n = min(n, int64(len(list)))
		out := list[:n]
		if !head {
			out = slices.Clone(list[int64(len(list))-n:])
			slices.Reverse(out)
		}
		reply, err := t.render(h, out)
		if err == nil {
			err = t.take(args[0], out)
		}
		if err != nil || many {
			return reply, err
		}
		return reply[0], nil
	}
}

func ltrim(t *txn, args [][]byte) (any, error) {
	_, list, from, to, err := t.span(args)
	if err != nil {
		return nil, err
	}
	return "OK", t.take(args[0], append(slices.Clone(list[:from]), list[to:]...))
}

func lrem(t *txn, args [][]byte) (any, error) {
	count, err := integer(args[1])
	if err != nil {
		return nil, err
	}
	h, list, err := t.items(args[0])
	if err != nil {
		return nil, err
	}
	if count < 0 {
		slices.Reverse(list)
		count = -count
	}
	d := redislist.Draft(args[2], redislist.Position{})
	same := readBack(&d, d.Role)
	var out []item
	for _, one := range list {
		if count > 0 && int64(len(out)) == count {
			break
		}
		m, err := t.messageOf(h, one)
		if err != nil {
			return nil, err
		}
		if bytes.Equal(redislist.Of(m, one.shape), same) {
			out = append(out, one)
		}
	}
	return len(out), t.take(args[0], out)
}

// readBack returns the element that a draft gives when it is stored with the role.
func readBack(d *session.Draft, role string) []byte {
	return redislist.Of(&session.Message{Role: role, Content: d.Content, Metadata: d.Metadata}, redislist.Text)
}

func lset(t *txn, args [][]byte) (any, error) {
	h, list, err := t.items(args[0])
	if err != nil {
		return nil, err
	}
	if len(list) == 0 {
		return nil, errNoKey
	}
	i, err := integer(args[1])
	if i < 0 {
		i += int64(len(list))
	}
	if err != nil {
		return nil, err
	}
	if i < 0 || i >= int64(len(list)) {
		return nil, errIndex
	}
	return "OK", t.replace(placeOf(string(args[0])).session, h, list[i], args[2])
}

// replace edits the message of an element. An edit keeps the role, so an element of another role
// becomes a new message, which takes the place of the old one in the list.
func (t *txn) replace(name string, h *held, one item, with []byte) error {
	old, err := t.messageOf(h, one)
	if err != nil {
		return err
	}
	n, _ := redislist.NoteOf(old.Metadata)
	d := redislist.Draft(with, redislist.Position{Head: one.head, At: n.At})
	if bytes.Equal(readBack(&d, old.Role), readBack(&d, d.Role)) {
		return t.write(name, session.EditMessage{ID: one.id, Content: d.Content, Metadata: d.Metadata}, nil)
	}
	d = redislist.Draft(with, redislist.Position{Head: one.head, At: cmp.Or(n.At, one.id)})
	if err := t.write(name, session.Append{Messages: []session.Draft{d}}, nil); err != nil {
		return err
	}
	return t.write(name, session.RedactMessage{ID: one.id}, nil)
}
