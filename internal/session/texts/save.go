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

// A saved text has two records. RecTextSaved is for further merging: the number of ops and their chain, the op numbers and tallies of
// each origin, the last withdrawing event of each repeated op, the conflicts, and the history. RecTextShown is for readers: the number of
// ops and the snapshot. Package text defines history and snapshot.
const savedTextVersion = 2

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
			b = binary.AppendUvarint(b, uint64(c.sum-last.sum))
			last = c
		}
	}
	b = binary.AppendUvarint(b, uint64(len(o.gone)))
	for _, dot := range slices.SortedFunc(maps.Keys(o.gone), vclock.Dot.Compare) {
		b = session.PackDot(session.PackDot(b, dot), o.gone[dot])
	}
	b = binary.AppendUvarint(b, uint64(len(o.conflicts)))
	for _, dot := range o.conflicts {
		b = session.PackDot(b, dot)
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
	h.Saved, h.bytes, h.disputed = o.ops, uint64(len(b)+len(shown)), len(o.conflicts) > 0
	return h, nil
}

// loadText reads the saved document, or gives one without ops.
func loadText(r session.Reader, k textKey, h textHead) (*openedText, error) {
	o := newOpenedText(k)
	o.drops = h.drops
	if h.Saved == 0 {
		return o, nil
	}
	key := k.Saved()
	b, err := k.read(r, key)
	if err != nil {
		return nil, err
	}
	p := session.Unpacker{Rest: b}
	if p.Byte() != savedTextVersion {
		p.Fail()
	}
	o.ops = p.Uint()
	if o.ops != h.Saved {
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
		o.gone[dot], o.whole = last, o.whole.plus(tally{events: last.Seq})
	}
	for range p.Count() {
		o.conflicts = append(o.conflicts, p.Dot())
	}
	history := p.Rest
	p.Rest = nil
	if p.Err == nil {
		if o.Doc, err = shownDoc(r, k, h, history); err != nil {
			return nil, err
		}
		_, p.Err = o.Doc.Events() // reads the history
	}
	if err := p.End(key); err != nil {
		return nil, err
	}
	return o, nil
}

// shownDoc opens the saved text, with the saved history if it has to be edited.
func shownDoc(r session.Reader, k textKey, h textHead, history []byte) (*text.Doc, error) {
	key := k.Shown()
	b, err := k.read(r, key)
	if err != nil {
		return nil, err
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
		c.sum += uint16(p.Uint())
		list = append(list, c)
	}
	o.counts[origin], o.whole = list, o.whole.plus(c.tally)
	return vclock.Dot{Origin: origin, Seq: c.seq}
}

// savedText returns the text of the saved document, if that holds all ops, and has neither hidden characters nor conflicts.
func savedText(r session.Reader, k textKey, h textHead) (shown string, ok bool, err error) {
	if h.Saved == 0 || h.Saved < h.Ops || h.repeated || h.disputed {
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
