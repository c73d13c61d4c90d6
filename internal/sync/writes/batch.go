package writes

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Batch carries out several commands of a client in one commit: all or none.
type Batch struct {
	Host   WriteHost
	Core   func() bool // whether the answer is to wait for the core's quorum; asked when all is written. nil: no
	Remote func() bool // likewise, for a second region
}

// Writing is a commit in the making. Reads see what was written in it before.
type Writing interface {
	session.Reader
	// Write adds what a command says. One that is refused has written nothing; the others
	// may go on. Claims of tool calls are decided here, without the core. The answer does
	// not show the session.
	Write(cmd session.Command) (Answer, error)
}

// Do has do make the commit, perhaps more than once. With an error of it nothing is written.
func (t Batch) Do(do func(Writing) error, then func(Outcome, error)) {
	var done []Answer
	once := func(then func(error)) {
		t.Host.Update(func(tx session.Tx, rep *replica.Replica, now replica.Now) error {
			w := &writing{Reader: tx, tx: tx, rep: rep, now: now, host: t.Host}
			err := do(w)
			done = w.done
			return err
		}, then)
	}
	storeread.Retry(once, t.Host.Mend, func(err error) {
		t.Host.Stored()
		if err != nil {
			then(Outcome{}, err)
			return
		}
		var out Outcome
		for i := range done {
			if a := &done[i]; !a.Replayed && len(a.Ops) > 0 {
				t.Host.Written(a)
				out.Answer = *a
			}
		}
		if t.Core == nil || !t.Core() {
			then(out, nil)
			return
		}
		AwaitLevel(t.Host, done, t.Remote != nil && t.Remote(), out, then)
	})
}

type writing struct {
	session.Reader
	tx   session.Tx
	rep  *replica.Replica
	now  replica.Now
	host WriteHost
	done []Answer
}

func (w *writing) Write(cmd session.Command) (a Answer, err error) {
	if a.Written, err = w.rep.Write(w.tx, w.now, cmd); err == nil {
		err = a.Place(w.tx, cmd, w.rep.Origin())
	}
	w.host.Tried(w.tx, w.now, &a, err)
	if err == nil {
		w.done = append(w.done, a)
	}
	return a, err
}
