package sweep

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/migrate/legacy"
	"github.com/causeway-sync/causeway/internal/sync/repair"
)

// noteEarlier goes through the sessions once in the life of a store, a batch at a time: earlier releases wrote no notices.
func (s *Sweep) noteEarlier(then func()) {
	if s.freeing.noted {
		then()
		return
	}
	var done bool
	s.commit(func(tx session.Tx) (err error) {
		done, err = legacy.NoteReplacements(tx, SweepBatch)
		return err
	}, func(ok bool) {
		s.freeing.noted, s.more = ok && done, s.more || !done
		then()
	})
}

// Stranded lists sessions in which an op waits although it is ready: what it waited for turned out to be of another
// session. It looks at some sessions from a key on, and gives where to go on; nil at the end.
func Stranded(r session.Reader, from []byte) (due []repair.Plan, next []byte, err error) {
	list, next, err := waitingSessions(r, from)
	for _, w := range list {
		if w.ready {
			due = append(due, repair.Plan{Space: w.space, Session: w.id})
		}
	}
	return due, next, err
}
