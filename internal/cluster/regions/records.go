package regions

import (
	"bytes"
	"context"
	"errors"
	"math"
	"slices"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// Trust records are signed, and their order does not matter. So a node lists the names that another region has, and asks for
// the records that it lacks. A node also sends each record that it signs at once: if its region is lost a moment later, the
// other regions need the record to let a new edge in, or to keep a revoked edge out.

const pageNames = 4096

// cursor is a place in a list that one process keeps. Another process begins its list anew.
type cursor struct {
	Run  uint64 `json:"run"`
	Seen int    `json:"seen"`
}

type namesAsk struct {
	After cursor `json:"after"`
	// Own has the asker's address, since a new region is known by nothing else, and the records that the asker has just signed.
	Own []trust.Record `json:"own,omitempty"`
}

type namesTold struct {
	Names []string `json:"names,omitempty"`
	Next  cursor   `json:"next"`
}

func (s *Service) tellNames(ask namesAsk) (told namesTold, _ error) {
	if told.Next.Run = s.run; ask.After.Run != s.run {
		ask.After.Seen = 0
	}
	s.cfg.Ledger.Read(func(b *trust.Ledger) { told.Names, told.Next.Seen = b.NamesAfter(ask.After.Seen, pageNames) })
	return told, s.cfg.Ledger.TakeAbroad(ask.Own)
}

func (s *Service) tellRecords(names []string) (records []trust.Record, _ error) {
	s.cfg.Ledger.Read(func(b *trust.Ledger) { records = b.Pick(names) })
	return records, nil
}

type recordsPoll struct {
	*peer
	at         cursor
	introduced string // the record of this node that the other node is known to have
	offered    int    // how many records of the ledger [recordsPoll.unsent] has passed
}

func newRecordsPoll(p *peer) *recordsPoll {
	poll := &recordsPoll{peer: p}
	p.s.cfg.Ledger.Read(func(b *trust.Ledger) { _, poll.offered = b.NamesAfter(0, math.MaxInt) })
	return poll
}

// unsent returns the records that this node has signed since the last call, at most as many as fit into a message.
// They are sent once. The other region fetches any that it misses.
func (p *recordsPoll) unsent() (records []trust.Record) {
	p.s.cfg.Ledger.Read(func(b *trust.Ledger) {
		var names []string
		names, p.offered = b.NamesAfter(p.offered, math.MaxInt)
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
		told, err := request[namesTold](ctx, p.peer, namesSubject, namesAsk{After: p.at, Own: slices.Concat(address, p.unsent())})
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
