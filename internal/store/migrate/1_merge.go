package migrate

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/store/migrate/legacy"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// mergedAlike reports whether only versions with the present merge rules have built the sessions. The markers are n/rules
// and n/kinds.
func mergedAlike(r session.Reader) (bool, error) {
	_, alike, err := legacy.Unapplied(markersOnly{r})
	return alike, err
}

// mergeAgain rebuilds each session that has ops which an earlier release kept but did not know, and merges the retries
// that such a release took for separate writes. A damaged session does not hold up the others.
func mergeAgain(update Update) error {
	var due []repair.Plan
	var retried []protocol.FeedSeq
	var looked bool
	damage := update(func(tx session.Tx) (err error) {
		if due, looked, err = legacy.Unapplied(tx); looked {
			return err
		}
		var more error
		retried, more = legacy.Retried(tx)
		return errors.Join(err, more)
	})
	if looked || damage != nil && !errors.Is(damage, session.ErrCorrupt) {
		return damage
	}
	var steps []func(session.Tx) error
	for _, d := range due {
		steps = append(steps, func(tx session.Tx) error { return repair.RebuildSession(tx, d.Space, d.Session) })
	}
	for _, op := range retried {
		steps = append(steps, func(tx session.Tx) error {
			return merge.MergeRetried(tx, op.Space, vclock.Dot{Origin: op.Origin, Seq: op.Seq})
		})
	}
	for _, step := range steps {
		err := update(step)
		if err != nil && !errors.Is(err, session.ErrCorrupt) {
			return err
		}
		damage = errors.Join(damage, err)
	}
	if damage != nil {
		return damage
	}
	return update(legacy.Applied)
}
