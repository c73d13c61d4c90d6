package authn

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/store/inventory"
)

// TrustExchange is the part of an edge or a core node that exchanges trust records with the core.
type TrustExchange interface {
	// Unsent returns how many records the core is not known to have, and whether the node is still finding that out.
	Unsent() (records int, comparing bool)
	// Lacks says what a core node has yet to get from the others; empty if nothing.
	Lacks() string
	// CatchUp has a core node read the records that the other core nodes have stored until now.
	CatchUp(context.Context) error
	// Refill has the records compared with the core again, in the background.
	Refill()
}

// ExchangeTrust names the node's [TrustExchange]; it is called before Run. An edge without a core has none.
func (t *Tokens) ExchangeTrust(with TrustExchange) { t.exchange = with }

// trustHolding is the [inventory.Holding] of the cluster's signed records, and of the revocations of tokens that only this node knows.
type trustHolding struct {
	tokens  *Tokens
	damaged atomic.Uint64 // what the last check found and did not repair
}

// Holding returns the trust records for the node's inventory, or nil if the node keeps none.
func (t *Tokens) Holding() inventory.Holding {
	if t.own.Records() == nil {
		return nil
	}
	return &trustHolding{tokens: t}
}

// addRestoredRecords adds the trust records of a backup, if the node was restored from one.
func (t *Tokens) addRestoredRecords(data string) error {
	if t.own.Records() == nil {
		return nil
	}
	foreign, err := t.own.AddRestored(data)
	if err != nil { // without them, revoked nodes would be let in
		return fmt.Errorf("trust records of the backup: %w", err)
	}
	if foreign > 0 {
		t.log.Warn("the backup is of a cluster with another root; its trust records are dropped", slog.Int("records", foreign))
	}
	return nil
}

// local returns the revocations that only this node knows.
func (h *trustHolding) local() []token.Revocation {
	h.tokens.mu.Lock()
	defer h.tokens.mu.Unlock()
	return slices.Clone(h.tokens.kept.Revoked)
}

// Report implements [inventory.Holding]. It counts the records that all nodes share, so that the numbers of edges and core nodes
// can be compared.
func (h *trustHolding) Report(context.Context, *service.Status) (service.Stock, error) {
	stock := service.Stock{Damaged: h.damaged.Load()}
	h.tokens.own.Records().Read(func(b *trust.Ledger) { stock.Items = uint64(b.Shared()) })
	if with := h.tokens.exchange; with != nil {
		unsent, comparing := with.Unsent()
		stock.Unsent, stock.Comparing = uint64(unsent), comparing
	}
	return stock, nil
}

// Lacks implements [inventory.Holding].
func (h *trustHolding) Lacks() string {
	if with := h.tokens.exchange; with != nil {
		return with.Lacks()
	}
	return ""
}

// Refill implements [inventory.Holding].
func (h *trustHolding) Refill() {
	if with := h.tokens.exchange; with != nil {
		with.Refill()
	}
}

// Verify implements [inventory.Holding]. It checks that the node would know after a restart what it knows now. The signatures
// of the records were checked when they were read.
func (h *trustHolding) Verify(_ context.Context, _ string, repair bool) (service.Checked, error) {
	count, missing, err := h.tokens.own.Records().Verify(repair)
	if err != nil {
		return service.Checked{}, err
	}
	checked := service.Checked{Items: uint64(count + len(h.local())), Findings: []service.Finding{}}
	found := func(what string) {
		checked.Findings = append(checked.Findings, service.Finding{What: what + " is damaged or missing on the disk", Repaired: repair})
	}
	for _, name := range missing {
		found("record " + name)
	}
	if whole, err := h.tokens.verify(repair); err != nil {
		return service.Checked{}, err
	} else if !whole {
		found(tokensFile)
	}
	if h.damaged.Store(0); repair {
		h.Refill() // a record that was damaged before the start is at the core
	} else {
		h.damaged.Store(uint64(len(checked.Findings)))
	}
	return checked, nil
}

// Save implements [inventory.Holding].
func (h *trustHolding) Save(ctx context.Context, to inventory.Backup) error {
	if with := h.tokens.exchange; with != nil {
		if err := with.CatchUp(ctx); err != nil { // a node that has lost its quorum needs a backup most
			h.tokens.log.Warn("the backup may lack nodes that have just joined at other core nodes", slog.Any("error", err))
		}
	}
	save := func(key string, v any) error {
		value, err := json.Marshal(v)
		if err != nil {
			return err
		}
		return to.Entry([]byte(key), value)
	}
	var records []trust.Record
	h.tokens.own.Records().Read(func(b *trust.Ledger) { records = b.ForBackup() })
	for _, r := range records {
		if err := save(backup.TrustRecordKey+r.Name, r); err != nil {
			return err
		}
	}
	for i, r := range h.local() {
		if err := save(backup.RevokedTokenKey+fmt.Sprintf("%08d", i), r); err != nil {
			return err
		}
	}
	return nil
}
