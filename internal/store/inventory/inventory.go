// Package inventory is the one list of what a node stores.
//
// [Kinds] names each kind of data, where it lies, and what a backup does with it. For each kind that other nodes hold
// too, the running node has a [Holding]. Status, readiness, retirement, refill, verify and backup do not know the
// kinds: they ask the [Inventory], which asks every holding. So no kind can be safe in one of them and forgotten in
// another.
//
// To add a kind, list it in [Kinds]. If its fate is [Restored], also implement [Holding], and pass that to
// [Inventory.Hold]. The test of the inventory in internal/testing/e2e fails until all of that is done.
package inventory

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// VerifyFor is how long one call of [Holding.Verify] goes on.
const VerifyFor = 5 * time.Second

// Holding is what a running node holds of one kind.
type Holding interface {
	// Report fills in the kind's own part of the status, and sums it up.
	Report(ctx context.Context, st *service.Status) (service.Stock, error)
	// Lacks says what a core node has yet to get from the other core nodes; empty if nothing. It must be quick.
	Lacks() string
	// Refill has the holding compared with the core again, in the background, because the core may have lost data.
	Refill()
	// Verify checks a part of the holding, for a few seconds. It begins where [service.Checked.Next] of the last call
	// says. With repair it also has what is wrong put right.
	Verify(ctx context.Context, after string, repair bool) (service.Checked, error)
	// Save writes the holding into a backup.
	Save(ctx context.Context, to Backup) error
}

// Backup takes what holdings save.
type Backup interface {
	// Store comes first, and takes what it needs of a snapshot of the store. The holding of [Ops] calls it.
	Store(r session.Reader) error
	// Files says which files the backup wants: those that were stored since a time, and the named ones. A full backup
	// answers with the zero time.
	Files() (storedSince time.Time, named []protocol.File)
	// Entry takes a record that is not in the store.
	Entry(key, value []byte) error
	// File takes a file of a session.
	File(f protocol.File, content io.Reader) error
	// LeftOut notes something that is damaged or missing, and so is not in the backup.
	LeftOut(what string)
}

// Inventory has the holdings of a running node. The zero value has none.
type Inventory struct {
	mu       sync.Mutex // guards holdings
	holdings map[string]Holding
}

// Hold adds the holding of a kind.
func (v *Inventory) Hold(kind string, h Holding) {
	if !slices.ContainsFunc(Kinds, func(k Kind) bool { return k.Name == kind && k.Fate == Restored }) {
		panic("inventory: want a kind that is listed and restored, have " + kind)
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.holdings == nil {
		v.holdings = make(map[string]Holding)
	}
	v.holdings[kind] = h
}

func (v *Inventory) of(kind string) Holding {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.holdings[kind]
}

// each yields the holdings in the order of [Kinds].
func (v *Inventory) each(yield func(string, Holding) bool) {
	for _, k := range Kinds {
		if h := v.of(k.Name); h != nil && !yield(k.Name, h) {
			return
		}
	}
}

// Report fills in what the status says of stored data.
func (v *Inventory) Report(ctx context.Context, st *service.Status) error {
	st.Inventory = []service.Stock{}
	for kind, h := range v.each {
		stock, err := h.Report(ctx, st)
		if err != nil {
			return err
		}
		stock.Kind, stock.Lacks = kind, h.Lacks()
		st.Inventory = append(st.Inventory, stock)
	}
	return nil
}

// Complete returns [refusal.ErrIncomplete], with the reasons, if the node has yet to get data from other core nodes.
func (v *Inventory) Complete() error {
	var lacks []string
	for kind, h := range v.each {
		if why := h.Lacks(); why != "" {
			lacks = append(lacks, kind+": "+why)
		}
	}
	if len(lacks) == 0 {
		return nil
	}
	return fmt.Errorf("%w (%s)", refusal.ErrIncomplete, strings.Join(lacks, "; "))
}

// AllSent reports whether enough core nodes hold everything of every kind, so that the node's disk may be wiped.
func AllSent(stocks []service.Stock) bool {
	return !slices.ContainsFunc(stocks, func(s service.Stock) bool { return s.Unsent > 0 || s.Comparing })
}

// Refill has every holding compared with the core again.
func (v *Inventory) Refill() {
	for _, h := range v.each {
		h.Refill()
	}
}

// Verify checks a part of one holding.
func (v *Inventory) Verify(ctx context.Context, ask service.CheckAsk) (service.Checked, error) {
	h := v.of(ask.Kind)
	if h == nil {
		return service.Checked{}, fmt.Errorf("%.40q: %w", ask.Kind, refusal.ErrNoKind)
	}
	checked, err := h.Verify(ctx, ask.After, ask.Repair)
	checked.Kind = ask.Kind
	return checked, err
}

// Save writes every holding into a backup.
func (v *Inventory) Save(ctx context.Context, to Backup) error {
	for kind, h := range v.each {
		if err := errors.Join(h.Save(ctx, to), ctx.Err()); err != nil {
			return fmt.Errorf("%s: %w", kind, err)
		}
	}
	return nil
}
