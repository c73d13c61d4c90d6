package loop

import (
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/session"
)

// voteBatch bounds the votes of one commit.
const voteBatch = 256

// hearResume takes the question of an edge for a run of its origin. If too many wait, the edge asks again.
func (d *Delivery) hearResume(ask protocol.ResumeAsk) {
	if len(d.resumes) < MaxDeliveryInputs {
		d.resumes = append(d.resumes, ask)
	}
	d.vote()
}

// vote commits the votes for questions that wait, and then sends them.
func (d *Delivery) vote() {
	if d.voting || d.ended || len(d.resumes) == 0 {
		return
	}
	asks := d.resumes[:min(len(d.resumes), voteBatch)]
	d.resumes, d.voting = d.resumes[len(asks):], true
	votes, store := make([]protocol.ResumeTold, len(asks)), d.store
	d.host.Update(func(tx session.Tx) (err error) {
		for i := 0; i < len(asks) && err == nil; i++ {
			votes[i], err = drive.Vote(tx, store, asks[i])
		}
		return err
	}, func(err error) {
		if err == nil { // else the edges ask again
			for _, told := range votes {
				d.host.Send(protocol.Send{Place: protocol.ToNode, Name: told.Ask.Origin.Node(), Message: told})
			}
		}
		d.voting = false
		d.vote()
	})
}
