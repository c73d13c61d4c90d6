package kv

import "github.com/causeway-sync/causeway/internal/session"

// Overlay puts pending writes over the entries of a scan.
type Overlay struct {
	next    func() (w Write, ok bool)
	reverse bool
	yield   func(session.Entry, error) bool

	w  Write // the first that was not yielded
	ok bool
}

// NewOverlay returns one over a scan in which nothing was met yet. next gives the pending writes in
// the order of the scan; yield takes those that are no deletions.
func NewOverlay(
	next func() (w Write, ok bool), reverse bool, yield func(session.Entry, error) bool,
) *Overlay {
	o := &Overlay{next: next, reverse: reverse, yield: yield}
	o.w, o.ok = next()
	return o
}

// Before yields what comes before the next entry of the scan, at key, or takes its place: covered
// is true then. more is false if the reader has enough.
func (o *Overlay) Before(key []byte) (covered, more bool) {
	for o.ok && (o.w.Key == string(key) || o.w.Key < string(key) != o.reverse) {
		covered = o.w.Key == string(key)
		if !o.emit() {
			return covered, false
		}
	}
	return covered, true
}

// Rest yields what comes behind the last entry of the scan.
func (o *Overlay) Rest() {
	for o.ok && o.emit() {
	}
}

func (o *Overlay) emit() (more bool) {
	w := o.w
	o.w, o.ok = o.next()
	return w.Deleted || o.yield(session.Entry{Key: []byte(w.Key), Value: w.Value}, nil)
}
