package writes

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/callback"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// AsyncHost is a host that cannot block, and reports each commit by a callback. The simulator's nodes are such hosts.
type AsyncHost interface {
	WriteHost
	// Update runs do in one commit, with the replica and the time.
	Update(do func(tx session.Tx, rep *replica.Replica, now replica.Now) error, then func(error))
	// Mend has a damaged record repaired that is in the way; see [Retry].
	Mend(c *session.CorruptError, then func())
	// Tried is called in the transaction, which may fail or run again.
	Tried(tx session.Reader, now replica.Now, a *Answer, err error)
	// Written is called after a commit that added ops to a session.
	Written(a *Answer)
}

// Do takes all steps of a write for a host that cannot block. internal/node/write.go takes the same steps directly.
func (w Write) Do(h AsyncHost, then func(Outcome, error)) {
	if do, claims := w.Cmd.Do.(session.ClaimTool); claims {
		w.Claim(h, do, func(w Write, then func(Outcome, error)) { w.commit(h, then) }, then)
		return
	}
	w.commit(h, then)
}

func (w Write) commit(h AsyncHost, then func(Outcome, error)) {
	var a Answer
	var retry Retry
	var err error
	callback.Repeat(func(more func(bool)) {
		h.Update(func(tx session.Tx, rep *replica.Replica, now replica.Now) error {
			err := w.Apply(tx, rep, now, &a)
			h.Tried(tx, now, &a, err)
			return err
		}, func(e error) {
			err = e
			if again, damaged := retry.After(err, h.Goes()); damaged != nil {
				h.Mend(damaged, func() { more(true) })
			} else {
				more(again)
			}
		})
	}, func() {
		h.Stored()
		if err != nil {
			then(Outcome{}, err)
			return
		}
		if !a.Replayed {
			h.Written(&a)
		}
		w.Finish(h, a, then)
	})
}
