package texts

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// A saved text has two records. RecTextSaved is for further merging: the number of ops and their chain, the op and event numbers of
// each origin, the last withdrawing event of each repeated op, and the history. RecTextShown is for readers: the number of ops and the
// snapshot. Package text defines history and snapshot.
const savedTextVersion = 1

func (k textKey) Saved() []byte {
	return session.NamedKey(k.Space, k.Session, session.RecTextSaved, k.Name)
}

func (k textKey) Shown() []byte {
	return session.NamedKey(k.Space, k.Session, session.RecTextShown, k.Name)
}

// Store saves the text, and returns the updated head h for the caller to store.
func (o *openedText) Store(tx session.Tx, h textHead) (textHead, error) {
	b := binary.AppendUvarint([]byte{savedTextVersion}, o.ops)
	b = append(b, o.chain[:]...)
	b = binary.AppendUvarint(b, uint64(len(o.counts)))
	for _, origin := range slices.Sorted(maps.Keys(o.counts)) {
		b = session.PackText(b, origin)
		b = binary.AppendUvarint(b, uint64(len(o.counts[origin])))
		var last textCount
		for _, c := range o.counts[origin] {
			b = binary.AppendUvarint(b, uint64(c.seq-last.seq))
			b = binary.AppendUvarint(b, uint64(c.events-last.events))
			last = c
		}
	}
	b = binary.AppendUvarint(b, uint64(len(o.gone)))
	for _, dot := range slices.SortedFunc(maps.Keys(o.gone), vclock.Dot.Compare) {
		b = session.PackDot(session.PackDot(b, dot), o.gone[dot])
	}
	b, err := o.Doc.AppendHistory(b)
	if err != nil {
		return h, fmt.Errorf("save text %s: %w", o.key.Name, err)
	}
	shown := o.Doc.AppendSnapshot(binary.AppendUvarint(nil, o.ops))
	if err := tx.Put(o.key.Saved(), b); err != nil {
		return h, fmt.Errorf("save text %s: %w", o.key.Name, err)
	}
	if err := tx.Put(o.key.Shown(), shown); err != nil {
		return h, fmt.Errorf("save text %s: %w", o.key.Name, err)
	}
	h.Saved, h.bytes = o.ops, uint64(len(b)+len(shown))
	return h, nil
}

// loadText reads the saved document, or gives one without ops.
func loadText(r session.Reader, k textKey, h textHead) (*openedText, error) {
	o := newOpenedText(k)
	if h.Saved == 0 {
		return o, nil
	}
	key := k.Saved()
	b, err := r.Get(key)
	switch {
	case err != nil:
		return nil, fmt.Errorf("read text %s: %w", k.Name, err)
	case b == nil:
		return nil, session.MissingError(key)
	}
	p := session.Unpacker{Rest: b}
	if p.Byte() != savedTextVersion {
		p.Fail()
	}
	if o.ops = p.Uint(); o.ops != h.Saved {
		p.Fail()
	}
	copy(o.chain[:], p.Take(uint64(len(o.chain))))
	var last []vclock.Dot
	for range p.Count() {
		last = append(last, readCounts(&p, o))
	}
	o.last = vclock.Of(last...).Shared()
	for range p.Count() {
		dot, last := p.Dot(), p.Dot()
		o.gone[dot] = last
	}
	history := p.Rest
	if p.Rest = nil; p.Err == nil {
		if o.Doc, err = shownDoc(r, k, h, history); err != nil {
			return nil, err
		}
		o.events, p.Err = o.Doc.Events() // reads the history
	}
	if err := p.End(key); err != nil {
		return nil, err
	}
	return o, nil
}

// shownDoc opens the saved text, with the saved history if it has to be edited.
func shownDoc(r session.Reader, k textKey, h textHead, history []byte) (*text.Doc, error) {
	key := k.Shown()
	b, err := r.Get(key)
	switch {
	case err != nil:
		return nil, fmt.Errorf("read text %s: %w", k.Name, err)
	case b == nil:
		return nil, session.MissingError(key)
	}
	p := session.Unpacker{Rest: b}
	if p.Uint() != h.Saved {
		p.Fail()
	}
	var doc *text.Doc
	if p.Err == nil {
		doc, p.Err = text.Open(p.Rest, func() ([]byte, error) { return history, nil })
		p.Rest = nil
	}
	return doc, p.End(key)
}

// readCounts reads the counts of one origin, and gives its last op.
func readCounts(p *session.Unpacker, o *openedText) vclock.Dot {
	origin := vclock.Origin(p.Text())
	list := make([]textCount, 0, p.Count())
	var c textCount
	for range cap(list) {
		c.seq += vclock.Seq(p.Uint())
		c.events += vclock.Seq(p.Uint())
		list = append(list, c)
	}
	o.counts[origin] = list
	return vclock.Dot{Origin: origin, Seq: c.seq}
}

// savedText returns the text of the saved document, if that holds all ops and can have no hidden characters.
func savedText(r session.Reader, k textKey, h textHead) (shown string, ok bool, err error) {
	if h.Saved == 0 || h.Saved < h.Ops || h.repeated {
		return "", false, nil
	}
	doc, err := shownDoc(r, k, h, nil)
	if err != nil {
		return "", false, err
	}
	return doc.String(), true, nil
}

// keep gives the text to the cache, and saves it if that is due.
func (o *openedText) keep(tx session.Tx, texts *Cache) error {
	h, err := textHeadAt(tx, o.key)
	if err != nil {
		return err
	}
	if h.due() {
		if h, err = o.Store(tx, h); err != nil {
			return err
		}
		if err := putTextHead(tx, o.key, h); err != nil {
			return err
		}
	}
	texts.put(o)
	return nil
}

// Bounds of [Cache].
const (
	maxOpenTexts  = 64
	maxOpenEvents = 1 << 19 // some 16 bytes of memory each
)

// Cache keeps texts that were opened lately, so that the next reader or editor need not read its history. The zero value is ready, a
// nil one keeps nothing. What it holds is checked against the store on every use, so it may outlive transactions that were rolled
// back. It is not safe for concurrent use.
type Cache struct {
	kept   map[textKey]*openedText
	events int
	clock  uint64
	steps  int // that one call may take; 0: textCallSteps
}

// take removes a text from the cache and returns it.
func (t *Cache) take(k textKey) *openedText {
	if t == nil {
		return nil
	}
	o := t.kept[k]
	if o != nil {
		delete(t.kept, k)
		t.events -= o.size()
	}
	return o
}

// put adds a text, and evicts the least recently used ones.
func (t *Cache) put(o *openedText) {
	if t == nil {
		return
	}
	if t.kept == nil {
		t.kept = map[textKey]*openedText{}
	}
	t.take(o.key)
	t.clock++
	o.used = t.clock
	t.kept[o.key] = o
	t.events += o.size()
	for len(t.kept) > 1 && (len(t.kept) > maxOpenTexts || t.events > maxOpenEvents) {
		oldest := o
		for _, other := range t.kept {
			if other.used < oldest.used {
				oldest = other
			}
		}
		t.take(oldest.key)
	}
}

func (o *openedText) size() int { return o.events }
