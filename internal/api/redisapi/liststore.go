package redisapi

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/redislist"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// keyList is the list of a key as it was when a command opened it. Its methods read and write the messages.
type keyList struct {
	*listIndex
	t   *txn
	key []byte
	h   *held
}

// openList returns the list of a key. A key that does not exist is an empty list.
func (t *txn) openList(key []byte) (*keyList, error) {
	h, _, err := t.get(key, kindList)
	if err != nil {
		return nil, err
	}
	at := placeOf(string(key))
	if p := h.parts[at.part]; !at.list && (p == nil || !p.List) { // the messages of the session are another key's
		return &keyList{newListIndex(readerOf(h, at)), t, key, h}, nil
	}
	x, err := t.index(h, at)
	return &keyList{x, t, key, h}, err
}

// readerOf decides in which form a key shows the messages of its session. Any key gives back what was pushed to it.
// A plain key counts as that of LangChain in JavaScript once the OpenAI Agents SDK has written to the same id.
func readerOf(h *held, at place) redislist.Reader {
	pushed := func(key string) bool {
		p := h.parts[placeOf(key).part]
		return p != nil && p.List
	}
	if at.part == own {
		if pushed(agentsPrefix + "id:messages") {
			return redislist.Reader{Shape: redislist.LangChain, Shared: true}
		}
		return redislist.Reader{Shape: redislist.Text}
	}
	shared := h.parts[at.part] == nil || !h.parts[at.part].List
	for name, p := range h.parts {
		shared = shared || name != at.part && p != nil && p.List
	}
	return redislist.Reader{Shape: at.shape, Shared: shared && at.list}
}

// hasMessages reports whether a session has a message that is not redacted.
func (t *txn) hasMessages(h *held) (bool, error) {
	if !h.there || h.messages == 0 {
		return false, nil
	}
	live, err := views.ReadLive(t, t.space, h.id)
	if err != nil {
		return false, err
	}
	return live.Any()
}

// message reads the message of an element.
func (l *keyList) message(one *item) (*session.Message, error) {
	l.t.visits++
	m, err := views.MessageByID(l.t, l.t.space, l.h.id, one.id)
	return &m, err
}

// form returns how the key shows messages. A plain key shows those of the HTTP API like the first one that was pushed.
func (l *keyList) form() redislist.Reader {
	r := l.reader
	if r.Shape == redislist.Text && l.counts.guests > 0 {
		r.Shape = l.firstShape()
	}
	return r
}

// elements returns one part of a reply for each element.
func (l *keyList) elements(items []*item) ([]any, error) {
	reply, form := make([]any, len(items)), l.form()
	for i, one := range items {
		m, err := l.message(one)
		if err != nil {
			return nil, err
		}
		reply[i] = form.Element(m)
		if err := l.t.reserve(sizeOf(reply[i])); err != nil {
			return nil, err
		}
	}
	return reply, nil
}

// window returns neighbouring elements as a reply. The tool calls of another framework may make more or fewer parts.
func (l *keyList) window(items []*item) ([]any, error) {
	heads := slices.IndexFunc(items, func(one *item) bool { return !one.head })
	if heads < 0 {
		heads = len(items)
	}
	slices.Reverse(items[:heads])
	first, err := l.chat(items[:heads])
	if err != nil {
		return nil, err
	}
	slices.Reverse(first)
	rest, err := l.chat(items[heads:])
	return append(first, rest...), err
}

// chat is window for elements in the order of the conversation.
func (l *keyList) chat(items []*item) ([]any, error) {
	chat := redislist.Chat{Reader: l.form()}
	ids := make([]string, len(items))
	for i, one := range items {
		ids[i] = one.id
	}
	for entry, err := range views.MapMessages(l.t, l.t.space, l.h.id, ids, chat.Reader, redislist.Reader.Read) {
		if l.t.visits++; err == nil {
			err = l.t.reserve(valueBytes + chat.AddEntry(entry))
		}
		if err != nil {
			return nil, err
		}
	}
	reply := make([]any, 0, len(items))
	for _, b := range chat.Elements() {
		reply = append(reply, b)
	}
	return reply, nil
}

// Memo implements [session.MemoSource]. A transaction that writes uses no cache, since it must see its own writes.
func (t *txn) Memo(scope session.MemoScope) session.MemoTable {
	if t.cache == nil {
		return nil
	}
	return t.cache.Memo(scope)
}

// search calls found with each element that equals the given one and its distance from the end where the search
// begins, until found returns false. It looks at most elements, or at all if most is 0.
func (l *keyList) search(element []byte, fromHead bool, most int64, found func(one *item, distance int) bool) error {
	d := redislist.Draft(element, redislist.Position{})
	stored, form, distance := readBack(&d, d.Role), l.form(), 0
	for one := range l.walk(fromHead) {
		m, err := l.message(one)
		if err != nil {
			return err
		}
		if b := form.Element(m); (bytes.Equal(b, element) || bytes.Equal(b, stored)) && !found(one, distance) {
			break
		}
		if distance++; int64(distance) == most {
			break
		}
	}
	return nil
}

// readBack returns the element that a draft gives when it is stored with the role.
func readBack(d *session.Draft, role string) []byte {
	return redislist.Of(&session.Message{Role: role, Content: d.Content, Metadata: d.Metadata}, redislist.Text)
}

// pushAll adds elements to the list of a key, which must be a list or not exist.
func (t *txn) pushAll(key []byte, elements [][]byte, to redislist.Position) error {
	at := placeOf(string(key))
	h, err := t.hold(at.session)
	if err != nil {
		return err
	}
	if p := h.parts[at.part]; p == nil || !p.List {
		if err := t.patch(key, map[string]any{"list": true}, func(p *part) { p.List = true }); err != nil {
			return err
		}
	}
	for some := range parts(elements, 1) {
		do := session.Append{}
		for _, b := range some {
			do.Messages = append(do.Messages, redislist.Draft(b, to))
		}
		if err := t.write(at.session, do, func(h *held) { h.messages += len(some) }); err != nil {
			return err
		}
	}
	return nil
}

// remove takes elements out of the list.
func (l *keyList) remove(items []*item) error {
	if len(items) == 0 {
		return nil
	}
	// Only the last write goes through txn.write, which may read the session again each time.
	for _, one := range items[1:] {
		if _, err := l.t.say(l.h.id, session.RedactMessage{ID: one.id}); err != nil {
			return err
		}
	}
	return l.t.write(placeOf(string(l.key)).session, session.RedactMessage{ID: items[0].id}, func(*held) {})
}

// set edits the message of an element. An edit keeps the role, so an element of another role
// becomes a new message, which takes the place of the old one in the list.
func (l *keyList) set(one *item, with []byte) error {
	old, err := l.message(one)
	if err != nil {
		return err
	}
	d := redislist.Draft(with, redislist.Position{Head: one.head, At: one.at})
	if !bytes.Equal(readBack(&d, old.Role), readBack(&d, d.Role)) {
		return l.rewrite(one, true, with)
	}
	do := session.EditMessage{ID: one.id, Content: d.Content, Metadata: d.Metadata}
	return l.t.write(placeOf(string(l.key)).session, do, func(*held) {})
}

const errPivot redisError = "ERR the pivot is a message that no client of Redis wrote, and cannot be moved"

// insert puts an element before or after another one. A session only grows at its end, and a new message can only take
// the place of a redacted one. So the pivot is usually redacted, and stored again beside the new element.
func (l *keyList) insert(pivot *item, after bool, element []byte) error {
	newer := after != pivot.head
	if newer && l.end(!after, 1)[0] == pivot {
		return l.t.pushAll(l.key, [][]byte{element}, redislist.Position{Head: pivot.head})
	}
	if newer && pivot.at != "" {
		return l.rewrite(pivot, false, element)
	}
	if pivot.shape == "" {
		return errPivot
	}
	m, err := l.message(pivot)
	if err != nil {
		return err
	}
	if newer {
		return l.rewrite(pivot, true, redislist.Of(m, redislist.Text), element)
	}
	return l.rewrite(pivot, true, element, redislist.Of(m, redislist.Text))
}

// rewrite stores elements, the oldest first, next to one element on its newer side, or in its place if drop is set.
// Elements that share a place stand in the order of the session, so the newer ones at that place are stored again too.
func (l *keyList) rewrite(one *item, drop bool, elements ...[]byte) error {
	var old []*item
	sharing := func(next *item) bool {
		same := next.head == one.head && next.order == one.order
		if same && next != one {
			old = append(old, next)
		}
		return same
	}
	if one.head {
		l.inOrder.DescendLessOrEqual(one, sharing)
	} else {
		l.inOrder.AscendGreaterOrEqual(one, sharing)
	}
	for _, next := range old {
		m, err := l.message(next)
		if err != nil {
			return err
		}
		b := redislist.Of(m, redislist.Text)
		if err := l.t.memory.add(sizeOf(b)); err != nil {
			return err
		}
		elements = append(elements, b)
	}
	if drop {
		old = append(old, one)
	}
	if err := l.t.pushAll(l.key, elements, redislist.Position{Head: one.head, At: cmp.Or(one.at, one.id)}); err != nil {
		return err
	}
	return l.remove(old)
}
