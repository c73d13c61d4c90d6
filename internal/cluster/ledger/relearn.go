package ledger

import (
	"crypto/x509"
	"log/slog"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// This file has how a core that was restored from a backup learns from its edges what happened after the backup.

// TakeBack adds the records that an edge has and this node lacks, and returns how many those were. [Ledger.Run] passes them on
// to the other core nodes. An error has been logged already. Only one goroutine may call TakeBack.
func (l *Ledger) TakeBack(edge string, records []trust.Record) (added int, err error) {
	var refused error
	l.Read(func(b *trust.Ledger) { records, refused = b.Returned(records) })
	if refused != nil && !l.warned[edge] { // the edge offers them again whenever it asks for news
		l.warned[edge] = true
		l.cfg.Log.Warn("trust records of an edge refused", slog.String("node", edge), slog.Any("error", refused))
	}
	notes, err := l.signBackRecords(records)
	if err == nil {
		added, err = l.records.Add(append(notes, records...)...)
		added = min(added, len(records))
	}
	if err != nil {
		l.cfg.Log.Warn("trust records of an edge not kept", slog.String("node", edge), slog.Any("error", err))
	}
	if added > 0 {
		l.cfg.Log.Info("an edge had trust records that this node lacked", slog.String("node", edge), slog.Int("records", added))
		l.cfg.Changed()
		l.due.Ring()
	}
	return added, err
}

// signBackRecords makes a [trust.Record.BackRecord] for each request to erase in all spaces among some records.
func (l *Ledger) signBackRecords(records []trust.Record) (notes []trust.Record, _ error) {
	for _, r := range records {
		if !r.IsEverywhere() {
			continue
		}
		note, err := l.sign(r.BackRecord(), struct{}{})
		if err != nil {
			return nil, err
		}
		notes = append(notes, note)
	}
	return notes, nil
}

// Meet notes the verified chain of an edge that connects. It does not wait for the disk.
func (l *Ledger) Meet(chain []*x509.Certificate) {
	var record string
	l.Read(func(b *trust.Ledger) { record, _ = b.Unrecorded(chain) })
	if record == "" {
		return
	}
	l.mu.Lock()
	l.strangers[record] = chain
	l.mu.Unlock()
	l.due.Ring()
}

// RecordStrangers writes a record for each certificate that was met and still has none. Usually the record was only on its way.
// When it returns, each certificate that was met before the call has a record.
func (l *Ledger) RecordStrangers() {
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
		l.cfg.Log.Info("an edge has shown a certificate that had no record", slog.String("node", chain[0].Subject.CommonName),
			slog.String("key", trust.KeyID(chain[0])))
		if err := l.Note(record, shown); err != nil {
			l.cfg.Log.Warn("record of a node not written", slog.String("record", record), slog.Any("error", err))
		}
	}
}
