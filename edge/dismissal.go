package edge

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

const (
	// dismissalFile keeps a core node's signed statement that the edge is out. It names one certificate, so it has no
	// effect once the edge has joined again.
	dismissalFile = "dismissal"

	dismissalPause   = time.Second // between two questions; it doubles up to dismissalLongest
	dismissalLongest = time.Minute
)

// loadDismissal reads the statement that an earlier run received. Without it the edge asks again when it is refused.
func (e *Edge) loadDismissal() {
	var r trust.Record
	text, err := os.ReadFile(filepath.Join(e.cfg.Data, credentials.Dir, dismissalFile))
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	if err == nil {
		err = json.Unmarshal(text, &r)
	}
	if err != nil {
		e.log.Warn("the statement that this node was revoked cannot be read", slog.Any("error", err))
		return
	}
	e.dismissal.Store(&r)
	e.applyDismissal()
}

// applyDismissal has the node refuse writes while the statement is valid. It ceases to be valid if its signer turns out
// to be a revoked core node.
func (e *Edge) applyDismissal() {
	if r := e.dismissal.Load(); r != nil {
		e.news.records.Read(func(b *trust.Ledger) { e.node.SetRevoked(b.CheckDismissal(*r, e.own.Certificate()) == nil) })
	}
}

// runDismissal asks core nodes that refuse the edge whether it is out for good, until ctx ends or the edge is
// ordered to erase its data. A refusal alone proves nothing: the core node may be starting, or lack records.
func (e *Edge) runDismissal(ctx context.Context) error {
	for pause := dismissalPause; ; pause = min(2*pause, dismissalLongest) {
		var addr string
		waited := time.Now()
		select {
		case <-ctx.Done():
			return ctx.Err()
		case addr = <-e.link.Refusals():
		}
		if time.Since(waited) > dismissalLongest { // the earlier refusals have ended
			pause = dismissalPause
		}
		// Also an edge that knows of its revocation asks: an order to erase may follow.
		if err := e.askDismissal(ctx, addr); err != nil && ctx.Err() == nil {
			e.log.Debug("not heard whether this node was revoked", slog.Any("error", err)) // earlier versions do not answer
		}
		if e.order != nil {
			return nil // Run destroys the data when all parts have ended
		}
		if err := lifecycle.Sleep(ctx, pause); err != nil {
			return err
		}
	}
}

func (e *Edge) askDismissal(ctx context.Context, addr string) error {
	told, err := link.AskDismissal(ctx, addr, e.own, e.proxy, trust.DismissalAsk)
	if err != nil || told.Dismissal == nil {
		return err
	}
	e.news.records.Read(func(b *trust.Ledger) { err = b.CheckDismissal(*told.Dismissal, e.own.Certificate()) })
	if err != nil {
		return err
	}
	if told.Dismissal.OrdersErasure() {
		e.order = told.Dismissal
		e.log.Warn("the node was revoked with the order to erase its data: it stops, and destroys the data")
		if err := keepOrder(e.cfg.Data, e.order); err != nil {
			e.log.Warn("a crash would interrupt the destruction of the data", slog.Any("error", err))
		}
	}
	if e.order != nil || e.node.Revoked() {
		return nil
	}
	text, err := json.Marshal(told.Dismissal)
	if err == nil {
		err = credentials.WriteFile(filepath.Join(e.cfg.Data, credentials.Dir), dismissalFile, text)
	}
	if err != nil {
		e.log.Warn("after a restart this revoked node takes writes until it reaches a core node", slog.Any("error", err))
	}
	e.dismissal.Store(told.Dismissal)
	e.applyDismissal()
	return nil
}
