package writes

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/internal/sync/callback"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Commit runs apply in one commit, and has the host announce the new ops. It tries again after the repair of a damaged
// record and, with mergeTexts, once for each part of a long text that has to be merged.
//
// HAZARD: other writes run between two tries, including later ones of the same client.
func Commit(h Host, mergeTexts bool, apply Commands, then func([]Answer, error)) {
	c := &commit{host: h, mergeTexts: mergeTexts, apply: apply, then: then}
	h.Update(c.run, func(err error) {
		if c.err = err; err == nil {
			c.end()
		} else {
			callback.Repeat(c.retry, c.end)
		}
	})
}

// Commands writes the commands of one commit, and returns their answers. It may run more than once.
type Commands func(tx session.Tx, rep *replica.Replica, now replica.Now) ([]Answer, error)

type commit struct {
	host       Host
	mergeTexts bool
	apply      Commands
	then       func([]Answer, error)
	damage     storeread.Damage
	answers    []Answer // of the last try
	err        error    // likewise
}

func (c *commit) run(tx session.Tx, rep *replica.Replica, now replica.Now) (err error) {
	c.answers, err = c.apply(tx, rep, now)
	return err
}

func (c *commit) retry(more func(bool)) {
	again := func() {
		c.host.Update(c.run, func(err error) {
			c.err = err
			more(err != nil)
		})
	}
	if c.mergeTexts && c.host.Goes() && errors.Is(c.err, texts.ErrTextBehind) {
		again()
	} else if damaged := c.damage.Next(c.err); damaged != nil {
		c.host.Mend(damaged, again)
	} else {
		more(false)
	}
}

func (c *commit) end() {
	c.host.Stored()
	for i := range c.answers {
		if c.err == nil && !c.answers[i].Replayed {
			c.host.Written(&c.answers[i])
		}
	}
	c.then(c.answers, c.err)
}
