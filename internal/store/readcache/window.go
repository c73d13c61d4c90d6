package readcache

import (
	"slices"
	"sync"
)

// formReads is after how many reads of a session in other forms the results of a form are dropped.
const formReads = 64

// window has the results of one session. It has a lock of its own, so that reads of different sessions do not wait for
// each other.
type window struct {
	read     uint64 // [Cache.reads] at its last read; guarded by the cache
	rewrites uint64 // [outside.rewrites] at its last check; guarded by the cache

	mu       sync.Mutex // guards what follows; results are added and removed only under the cache's lock too
	reads    uint32     // of this session; this is the window's clock
	forms    []form
	lastForm uint32
	shelf
}

// form is one kind of read; see [session.MemoScope].
type form struct {
	value        any
	number       uint32
	last, before uint32 // when its last two reads were
}

// begin notes a read in a form. It returns the number of the form, or 0 if the window has none of its results.
func (w *window) begin(value any) uint32 {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.reads++
	for i := range w.forms {
		if f := &w.forms[i]; f.value == value {
			f.last, f.before = w.reads, f.last
			return f.number
		}
	}
	return 0
}

// numberOf returns the number of a form, which it adds if that is new. It forgets the forms that are no longer read.
func (w *window) numberOf(value any) uint32 {
	w.forms = slices.DeleteFunc(w.forms, func(f form) bool { return w.reads-f.last > formReads })
	if at := slices.IndexFunc(w.forms, func(f form) bool { return f.value == value }); at >= 0 {
		return w.forms[at].number
	}
	w.lastForm++
	w.forms = append(w.forms, form{value: value, number: w.lastForm, last: w.reads, before: w.reads})
	return w.lastForm
}

// outgrown selects the results to drop before so many new ones of a form are added: as many old ones that the form's last
// two reads have not used, and all results of forgotten forms. So the window moves with the conversation, and stays about
// as large as its largest page.
func (w *window) outgrown(number uint32, count int) func(*result) bool {
	return func(r *result) bool {
		for _, f := range w.forms {
			if f.number != r.form {
				continue
			}
			if f.number != number || count == 0 || w.reads-r.used <= w.reads-f.before {
				return false
			}
			count--
		}
		return true
	}
}
