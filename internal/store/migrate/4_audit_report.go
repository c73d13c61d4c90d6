package migrate

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// auditKey is set while an audit is due.
var auditKey = []byte("n/audit")

// auditBatch bounds the records that one step reads.
const auditBatch = 1024

// auditor looks for what the faults of an earlier version may have left in a store. That version could replace a damaged
// op with content that no chain proved; only a comparison with another node shows whether it did. It could store
// a message twice. And it could show the wrong one of concurrent values.
type auditor struct {
	feeds []protocol.Feed // left to read
	next  vclock.Seq      // of the first of them
	count int             // of repaired ops
	first protocol.FeedSeq

	doubles doubles
	winners winners
}

// beginAudit returns nil if no audit is due.
func beginAudit(r session.Reader) (*auditor, error) {
	due, damaged, err := storeread.Optional(r, auditKey)
	if err != nil || due == nil && !damaged {
		return nil, err
	}
	a := &auditor{next: 1}
	return a, storeread.EachHead(r, func(h protocol.FeedHead) error {
		if len(a.feeds) > 0 {
			a.doubles.note(a.feeds[len(a.feeds)-1], h.Feed)
			a.winners.note(a.feeds[len(a.feeds)-1], h.Feed)
		}
		a.feeds = append(a.feeds, h.Feed)
		return nil
	})
}

// done reports whether everything was read.
func (a *auditor) done() bool { return len(a.feeds)+len(a.doubles.spaces)+len(a.winners.spaces) == 0 }

// step reads some more records of an audit that is not done.
func (a *auditor) step(r session.Reader) error {
	switch {
	case len(a.winners.spaces) > 0:
		return a.winners.step(r)
	case len(a.doubles.spaces) > 0:
		return a.doubles.step(r)
	}
	found, next, err := replica.Repaired(r, a.feeds[0], a.next, auditBatch)
	if err != nil {
		return err
	}
	if a.count == 0 && len(found) > 0 {
		a.first = protocol.FeedSeq{Feed: a.feeds[0], Seq: found[0]}
	}
	a.count += len(found)
	a.next = next
	if next == 0 {
		a.feeds, a.next = a.feeds[1:], 1
	}
	return nil
}

// problems returns the degraded modes for what was found.
func (a *auditor) problems() (list []health.Problem) {
	if a.count > 0 {
		list = append(list, health.Problem{Name: "repairs_unverified", Detail: fmt.Sprintf("an earlier version repaired damaged ops here and may have "+
			"taken wrong content (%d in all, first op %d of %s in space %s): run causeway verify",
			a.count, a.first.Seq, a.first.Origin, a.first.Space)})
	}
	if d := &a.doubles; d.count > 0 {
		list = append(list, health.Problem{Name: "messages_doubled", Detail: fmt.Sprintf("an earlier version stored messages twice "+
			"(%d in all, first %s): redact it", d.count, d.first)})
	}
	if w := &a.winners; w.count > 0 {
		list = append(list, health.Problem{Name: "conflicts_misranked", Detail: fmt.Sprintf("an earlier version ranked concurrent values wrongly "+
			"(%d in all, first %s): write the value that you want there again", w.count, w.first)})
	}
	return list
}

// end records that the audit is not due any more. While it finds what users can correct it stays due, so that the
// next start names the next one.
func (a *auditor) end(tx session.Tx) error {
	if a.doubles.count+a.winners.count > 0 {
		return nil
	}
	return tx.Delete(auditKey)
}

// notShown reports whether a read failed because the session has nothing to look at.
func notShown(err error) bool {
	return errors.Is(err, session.ErrSessionErased) || errors.Is(err, session.ErrSessionExpired) || errors.Is(err, session.ErrNoSession)
}
