package regions

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// A node lists the names of another region's trust records, and asks for the records that it lacks; see [trust.Ledger.Names].
// A node also sends each record that it signs at once: if its region is lost a moment later, the other regions need the record to
// let a new edge in, or to keep a revoked edge out.

type namesAsk struct {
	After trust.Cursor `json:"after"`
	// Own has the asker's address, since a new region is known by nothing else, and the records that the asker has just signed.
	Own []trust.Record `json:"own,omitempty"`
}

func (s *Service) tellNames(ask namesAsk) (told trust.NamesTold, _ error) {
	s.cfg.Ledger.Read(func(b *trust.Ledger) { told = b.Names(s.run, ask.After) })
	return told, s.cfg.Ledger.TakeAbroad(ask.Own)
}

func (s *Service) tellRecords(names []string) (records []trust.Record, _ error) {
	s.cfg.Ledger.Read(func(b *trust.Ledger) { records = b.Pick(names) })
	return records, nil
}

type recordsPoll struct {
	*peer
	at         trust.Cursor
	introduced string // the record of this node that the other node is known to have
	offered    int    // how many records of the ledger [recordsPoll.unsent] has passed
}

func newRecordsPoll(p *peer) *recordsPoll {
	poll := &recordsPoll{peer: p}
	p.s.cfg.Ledger.Read(func(b *trust.Ledger) { _, poll.offered = b.NamesAfter(0) })
	return poll
}

// unsent returns the records that this node has signed since the last call, at most as many as fit into a message.
// They are sent once. The other region fetches any that it misses.
func (p *recordsPoll) unsent() (records []trust.Record) {
	p.s.cfg.Ledger.Read(func(b *trust.Ledger) {
		var names []string
		names, p.offered = b.NamesAfter(p.offered)
		records = b.Pick(names)
	})
	return slices.DeleteFunc(records, func(r trust.Record) bool { return !bytes.Equal(r.Issuer, p.s.cfg.Own.Issuer.Certificate.Raw) })
}

func (p *recordsPoll) do(ctx context.Context) error {
	for {
		var address []trust.Record
		p.s.cfg.Ledger.Read(func(b *trust.Ledger) {
			address = slices.DeleteFunc(b.Introduction(p.s.name), func(r trust.Record) bool { return r.Name == p.introduced })
		})
		told, err := request[trust.NamesTold](ctx, p.peer, namesSubject, namesAsk{After: p.at, Own: slices.Concat(address, p.unsent())})
		if err != nil {
			return err
		}
		if len(address) > 0 {
			p.introduced = address[0].Name
		} else if told.Next.Run != p.at.Run {
			p.introduced = ""
		}
		if err := p.fetch(ctx, told.Names); err != nil || told.Next == p.at {
			return err
		}
		p.at = told.Next
	}
}

func (p *recordsPoll) fetch(ctx context.Context, names []string) error {
	for lacked := len(names) + 1; ; lacked = len(names) {
		p.s.cfg.Ledger.Read(func(b *trust.Ledger) { names = slices.DeleteFunc(names, b.Has) })
		switch len(names) {
		case 0:
			return nil
		case lacked:
			return errors.New("records that were listed have not come")
		}
		records, err := request[[]trust.Record](ctx, p.peer, recordsSubject, names)
		if err := errors.Join(err, p.s.cfg.Ledger.TakeAbroad(records)); err != nil {
			return err
		}
	}
}
