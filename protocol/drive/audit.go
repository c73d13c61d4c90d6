package drive

import (
	"fmt"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// auditKey is set while an [Audit] is due.
var auditKey = []byte("n/audit")

// auditBatch bounds the records that one step reads.
const auditBatch = 1024

// Audit looks for repaired ops in a store that an earlier version wrote. That version could replace a damaged op
// with content that no chain proved. Only a comparison with another node shows whether it did.
type Audit struct {
	feeds []protocol.Feed // left to read
	next  vclock.Seq      // of the first of them
	count int             // of repaired ops
	first protocol.FeedSeq
}

// BeginAudit returns nil if no audit is due.
func BeginAudit(r session.Reader) (*Audit, error) {
	due, damaged, err := readOwn(r, auditKey)
	if err != nil || due == nil && !damaged {
		return nil, err
	}
	a := &Audit{next: 1}
	return a, eachHead(r, func(h protocol.FeedHead) error {
		a.feeds = append(a.feeds, h.Feed)
		return nil
	})
}

// Done reports whether all feeds were read.
func (a *Audit) Done() bool { return len(a.feeds) == 0 }

// Step reads some more records of an audit that is not done.
func (a *Audit) Step(r session.Reader) error {
	found, next, err := replica.Repaired(r, a.feeds[0], a.next, auditBatch)
	if err != nil {
		return err
	}
	if a.count == 0 && len(found) > 0 {
		a.first = protocol.FeedSeq{Feed: a.feeds[0], Seq: found[0]}
	}
	a.count += len(found)
	if a.next = next; next == 0 {
		a.feeds, a.next = a.feeds[1:], 1
	}
	return nil
}

// Problem returns the degraded mode for what was found; nil if no op was repaired.
func (a *Audit) Problem() *Problem {
	if a.count == 0 {
		return nil
	}
	return &Problem{"repairs_unverified", fmt.Sprintf("an earlier version repaired damaged ops here and may have taken "+
		"wrong content (%d in all, first op %d of %s in space %s): run causeway verify",
		a.count, a.first.Seq, a.first.Origin, a.first.Space)}
}

// End records that the audit is not due any more.
func (a *Audit) End(tx session.Tx) error { return tx.Delete(auditKey) }
