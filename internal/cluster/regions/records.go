package regions

import (
	"context"
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// Trust records are signed, and their order does not matter. So a node lists the names that another region has, and asks for
// the records that it lacks.

const pageNames = 4096

// cursor is a place in a list that one process keeps. Another process begins its list anew.
type cursor struct {
	Run  uint64 `json:"run"`
	Seen int    `json:"seen"`
}

type namesAsk struct {
	After cursor `json:"after"`
	// Own has the asker's address. A new region is known by nothing else.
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
}

func (p *recordsPoll) do(ctx context.Context) error {
	for {
		ask := namesAsk{After: p.at}
		p.s.cfg.Ledger.Read(func(b *trust.Ledger) {
			ask.Own = slices.DeleteFunc(b.Introduction(p.s.name), func(r trust.Record) bool { return r.Name == p.introduced })
		})
		told, err := request[namesTold](ctx, p.peer, namesSubject, ask)
		if err != nil {
			return err
		}
		if len(ask.Own) > 0 {
			p.introduced = ask.Own[0].Name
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
