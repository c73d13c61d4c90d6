package texts

import "github.com/causeway-sync/causeway/vclock"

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
	events vclock.Seq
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
		t.events -= o.whole.events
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
	t.events += o.whole.events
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
