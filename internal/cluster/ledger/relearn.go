package ledger

import (
	"crypto/x509"
	"log/slog"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// This file has how a core that was restored from a backup learns from its edges what happened after the backup.

// takeBack adds the records that an edge has and this node lacks. [ledger.Run] passes them on to the other core nodes.
func (c *Core) takeBack(from visitor, records []trust.Record) {
	l, edge := c.ledger, from.who.Name
	var refused error
	l.Read(func(b *trust.Ledger) { records, refused = b.Returned(records) })
	if refused != nil && !l.warned[edge] { // the edge offers them again whenever it asks for news
		l.warned[edge] = true
		c.log.Warn("trust records of an edge refused", slog.String("node", edge), slog.Any("error", refused))
	}
	added, err := l.Add(records...)
	if err != nil {
		c.log.Warn("trust records of an edge not kept", slog.String("node", edge), slog.Any("error", err))
	}
	if added == 0 {
		return
	}
	c.log.Info("an edge had trust records that this node lacked", slog.String("node", edge), slog.Int("records", added))
	c.access.Audit().Act(audit.Line{By: edge, Via: audit.Node, Call: "return-records", Answer: audit.Answer(err)})
	l.changed()
	l.wake()
}

// meet notes the verified chain of an edge that connects. It does not wait for the disk.
func (l *ledger) meet(chain []*x509.Certificate) {
	var record string
	l.Read(func(b *trust.Ledger) { record, _ = b.Unrecorded(chain) })
	if record == "" {
		return
	}
	l.mu.Lock()
	l.strangers[record] = chain
	l.mu.Unlock()
	l.wake()
}

// recordStrangers writes a record for each certificate that was met and still has none. Usually the record was only on its way.
// When it returns, each certificate that was met before the call has a record.
func (l *ledger) recordStrangers() {
	l.recording.Lock()
	defer l.recording.Unlock()
	l.mu.Lock()
	chains := slices.Collect(maps.Values(l.strangers))
	clear(l.strangers)
	l.mu.Unlock()
	for _, chain := range chains {
		var record string
		var shown trust.Showing
		l.Read(func(b *trust.Ledger) { record, shown = b.Unrecorded(chain) })
		if record == "" {
			continue
		}
		l.log.Info("an edge has shown a certificate that had no record", slog.String("node", chain[0].Subject.CommonName),
			slog.String("key", trust.KeyID(chain[0])))
		if _, err := l.note(record, shown); err != nil {
			l.log.Warn("record of a node not written", slog.String("record", record), slog.Any("error", err))
		}
	}
}
