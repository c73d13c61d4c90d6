package replica

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Repaired lists the ops of a feed that [Restore] has put back and that still have their content. It reads at
// most limit records from op from on, and returns where to go on; zero at the end of the feed.
//
// Such an op has the arrival number of its predecessor. It can go unnoticed if that was forgotten afterwards.
func Repaired(r session.Reader, f protocol.Feed, from vclock.Seq, limit int) (found []vclock.Seq, next vclock.Seq, err error) {
	head, err := HeadOf(r, f)
	if err != nil {
		return nil, 0, err
	}
	var arrival uint64 // of the op before next
	for next = max(from-1, 1); next <= head.Seq; next++ {
		if next >= from {
			if limit--; limit < 0 {
				return found, next, nil
			}
		}
		rec, err := record(r, f, next)
		switch {
		case errors.Is(err, session.ErrCorrupt): // its repair is still to come
			continue
		case err != nil:
			return nil, 0, err
		case rec.Fold != nil:
			next = rec.Fold.Last
		case next >= from && !rec.Hollow && rec.Arrival <= arrival:
			found = append(found, next)
		}
		arrival = rec.Arrival
	}
	return found, 0, nil
}
