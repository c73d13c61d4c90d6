package redisapi

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"sync"
	"weak"

	"github.com/google/btree"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/redislist"
	"github.com/causeway-sync/causeway/internal/session/said"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// The order of a list depends on the metadata of all its messages, so a node keeps an index of each list in memory.
// A command brings the index up to date from the ops that were applied since, whichever site or API they came from. If
// there is no index, or messages may have moved, the index is built from the messages that are not redacted.
// An index holds ids and places, never a content.

// item is an element of a list. Nobody changes it once it is in an index.
type item struct {
	id    string          // of its message
	place string          // of the message in the session
	at    string          // id of the redacted message whose place it takes; "" if none
	order string          // the place of that message, or else its own
	shape redislist.Shape // in which it was pushed; "" if no client of Redis wrote it
	guest bool            // it was not pushed through this key, so it has no end of the list of its own
	head  bool            // it stands in the first part of the list, which has the newest element first
}

func (a *item) before(b *item) bool {
	if a.head != b.head {
		return a.head
	}
	if a.head {
		a, b = b, a
	}
	return cmp.Or(strings.Compare(a.order, b.order), strings.Compare(a.place, b.place)) < 0
}

// listIndex is a list as one key shows it at one version of the session: what was pushed at the head, the
// latest first, then the rest in the order of the session. Nobody changes an index that others can see.
type listIndex struct {
	reader    redislist.Reader
	inOrder   *btree.BTreeG[*item]
	byID      *btree.BTreeG[*item]
	counts    itemCounts
	guestsAt  bool // guests stand at the head
	unsettled bool // an element will take the place of a message whose redaction has not arrived

	mark views.LiveMark
	made protocol.FeedHead // as in noted
	by   weak.Pointer[txn] // that made it
}

type itemCounts struct{ heads, tails, guests, langchain, openai int }

func (c *itemCounts) add(one *item, n int) {
	switch {
	case one.guest:
		c.guests += n
	case one.head:
		c.heads += n
	default:
		c.tails += n
	}
	c.langchain += n * boolean(one.shape == redislist.LangChain)
	c.openai += n * boolean(one.shape == redislist.OpenAI)
}

const (
	indexDegree   = 16       // of the trees
	itemBytes     = 200      // of an element in an index, about
	maxIndexBytes = 32 << 20 // of all indexes; a single one may be larger
	indexVersions = 16       // of one list; they share most of their memory
)

func newListIndex(reader redislist.Reader) *listIndex {
	return &listIndex{
		reader:  reader,
		inOrder: btree.NewG(indexDegree, (*item).before),
		byID:    btree.NewG(indexDegree, func(a, b *item) bool { return a.id < b.id }),
	}
}

func (x *listIndex) len() int { return x.inOrder.Len() }

// walk yields the elements from the head of the list, or from its tail.
func (x *listIndex) walk(fromHead bool) iter.Seq[*item] {
	return func(yield func(*item) bool) {
		if fromHead {
			x.inOrder.Ascend(yield)
		} else {
			x.inOrder.Descend(yield)
		}
	}
}

// slice returns the elements from one position up to another. Like Redis, it walks from the nearer end.
func (x *listIndex) slice(from, to int) []*item {
	list := make([]*item, 0, to-from)
	fromHead := from <= x.len()-to
	skip := min(from, x.len()-to)
	for one := range x.walk(fromHead) {
		if len(list) == to-from {
			break
		}
		if skip--; skip < 0 {
			list = append(list, one)
		}
	}
	if !fromHead {
		slices.Reverse(list)
	}
	return list
}

// firstShape returns the shape of the oldest chat message that a client of Redis pushed, or Text.
func (x *listIndex) firstShape() redislist.Shape {
	switch c := x.counts; {
	case c.langchain+c.openai == 0:
		return redislist.Text
	case c.langchain == 0:
		return redislist.OpenAI
	case c.openai == 0:
		return redislist.LangChain
	}
	var first *item
	for one := range x.walk(true) {
		if one.shape != "" && one.shape != redislist.Text && (first == nil || one.place < first.place) {
			first = one
		}
	}
	return first.shape
}

// update adds a message, moves it or removes it.
func (x *listIndex) update(live *views.Live, m views.LiveMessage) error {
	if old, ok := x.byID.Delete(&item{id: m.ID}); ok {
		x.inOrder.Delete(old)
		x.counts.add(old, -1)
	}
	if m.Redacted || said.IsClosing(m.ID) {
		return nil
	}
	// The bytes of a large element lie in a file. The index does without them, so null stands for them.
	metadata, err := large.Expand(m.Metadata, func(large.Ref) ([]byte, error) { return nil, nil })
	if err != nil {
		return err
	}
	n, noted := redislist.NoteOf(metadata)
	one := &item{id: strings.Clone(m.ID), place: m.Place, order: m.Place, shape: n.Shape, head: n.Head}
	if one.guest = !noted || x.reader.OfOtherKey(n.Position); one.guest {
		one.head = x.guestsAt
	}
	if session.ValidName(n.At) {
		replaced, ok, err := live.ByID(n.At)
		if err != nil {
			return err
		}
		x.unsettled = x.unsettled || ok && !replaced.Redacted
		if ok && replaced.Redacted && replaced.Place < m.Place {
			one.at, one.order = n.At, replaced.Place
		}
	}
	x.insert(one)
	x.counts.add(one, 1)
	return nil
}

func (x *listIndex) insert(one *item) {
	x.byID.ReplaceOrInsert(one)
	x.inOrder.ReplaceOrInsert(one)
}

// placeGuests puts the guests at the head if the client of the key pushes only there, and else at the tail.
func (x *listIndex) placeGuests() {
	head := x.counts.tails == 0 && (x.counts.heads > 0 || x.reader.Shape == redislist.LangChain)
	if head == x.guestsAt {
		return
	}
	if x.guestsAt = head; x.counts.guests == 0 {
		return
	}
	for _, one := range x.slice(0, x.len()) {
		if one.guest {
			moved := *one
			moved.head = head
			x.inOrder.Delete(one)
			x.insert(&moved)
		}
	}
}

// listName names the index of a list.
type listName struct {
	space, session string
	reader         redislist.Reader
}

// listIndexes are the indexes of a node. Transactions see different versions of the store, so a list has several.
type listIndexes struct {
	mu    sync.Mutex                // guards what follows, and the cloning of trees
	known map[listName][]*listIndex // the latest last; a slice is replaced, not changed
	size  int                       // of the latest index of each list
}

func (x *listIndex) size() int { return x.len()*itemBytes + indexVersions*4*entryBytes }

func (l *listIndexes) find(name listName) []*listIndex {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.known[name]
}

func (l *listIndexes) clone(x *listIndex) *listIndex {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := *x
	c.inOrder, c.byID = x.inOrder.Clone(), x.byID.Clone()
	return &c
}

// keep stores an index. One that was built anew shares no memory with the others, so only the latest of them stays.
func (l *listIndexes) keep(name listName, x *listIndex, anew bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	versions := l.known[name]
	n := len(versions)
	if n > 0 {
		l.size -= versions[n-1].size()
		delete(l.known, name)
	}
	switch {
	case anew:
		versions = versions[max(n-1, 0):]
	case n > 1 && versions[n-1].by == x.by && versions[n-2].by == x.by: // readers need what was before a long transaction
		versions = versions[:n-1]
	case n == indexVersions:
		versions = versions[1:]
	}
	l.size += x.size()
	for other, theirs := range l.known { // in no particular order
		if l.size <= maxIndexBytes {
			break
		}
		l.size -= theirs[len(theirs)-1].size()
		delete(l.known, other)
	}
	put(&l.known, name, append(slices.Clip(versions), x))
}

// index returns the index of the list of a key, as the transaction sees the session.
func (t *txn) index(h *held, at place) (*listIndex, error) {
	name := listName{t.space, h.id, readerOf(h, at)}
	if !h.there || h.messages == 0 {
		return newListIndex(name.reader), nil
	}
	live, err := views.ReadLive(t, t.space, h.id)
	if err != nil {
		return nil, err
	}
	old, err := t.recallIndex(name, live)
	if err != nil || old != nil && live.Behind(old.mark) == 0 {
		return old, err
	}
	x, err := t.catchUp(old, live)
	anew := x == nil
	if anew && err == nil {
		x, err = t.buildIndex(name.reader, live)
	}
	if err != nil {
		return nil, err
	}
	x.placeGuests()
	x.by, x.made.Feed = weak.Make(t), protocol.Feed{Space: t.space, Origin: t.origin}
	if x.made.Head, err = replica.HeadOf(t, x.made.Feed); err != nil {
		return nil, err
	}
	t.views.lists.keep(name, x, anew)
	return x, nil
}

// recallIndex returns the latest index of a state that the session has had, or nil.
func (t *txn) recallIndex(name listName, live *views.Live) (*listIndex, error) {
	for _, x := range slices.Backward(t.views.lists.find(name)) {
		ok, err := live.Passed(x.mark)
		if ok {
			ok, err = t.wasWritten(x.made)
		}
		if err != nil {
			return nil, err
		}
		if ok {
			return x, nil
		}
	}
	return nil, nil
}

// catchUp returns a copy of an index with the changes since. It returns nil if the index must be built anew, or if
// that is less work.
func (t *txn) catchUp(old *listIndex, live *views.Live) (*listIndex, error) {
	if old == nil || old.unsettled || live.Behind(old.mark) > int64(old.len()/2+indexVersions) {
		return nil, nil
	}
	changed, mark, ok, err := live.Since(old.mark)
	if err != nil || !ok {
		return nil, err
	}
	x := t.views.lists.clone(old)
	x.mark = mark
	t.visits += len(changed)
	for _, m := range changed {
		if err := x.update(live, m); err != nil {
			return nil, err
		}
	}
	return x, nil
}

func (t *txn) buildIndex(reader redislist.Reader, live *views.Live) (x *listIndex, err error) {
	x = newListIndex(reader)
	for m, err := range live.All() {
		if t.visits++; err == nil {
			err = t.memory.add(itemBytes)
		}
		if err == nil {
			err = x.update(live, m)
		}
		if err != nil {
			return nil, err
		}
	}
	x.mark, err = live.Mark()
	return x, err
}
