package purge

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Scrub is [retention.Scrub]. It also drops the kept answers that may show what was removed, and writes the [Note].
func Scrub(tx session.Tx, g replica.Gone, held vclock.Vector) (retention.Scrubbed, error) {
	done, err := retention.Scrub(tx, g.Space, g.Session, held, PurgeBatch)
	if done.Values && err == nil {
		_, err = writes.DropAnswers(tx, g, maxAnswersDropped)
	}
	if err != nil || done.Ops == 0 {
		return done, err
	}
	return done, noteRemains(tx, g, done.Since)
}

// maxAnswersDropped is what one commit has room for. Each answer belongs to an op, so a clearing takes enough steps for all.
const maxAnswersDropped = 50_000
