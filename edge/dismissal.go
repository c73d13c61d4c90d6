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
func (id *identity) loadDismissal() {
	var r trust.Record
	text, err := os.ReadFile(filepath.Join(id.cfg.Data, credentials.Dir, dismissalFile))
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	if err == nil {
		err = json.Unmarshal(text, &r)
	}
	if err != nil {
		id.log.Warn("the statement that this node was revoked cannot be read", slog.Any("error", err))
		return
	}
	id.dismissal.Store(&r)
	id.applyDismissal()
}

// applyDismissal has the node refuse writes while the statement is valid. It ceases to be valid if its signer turns out
// to be a revoked core node.
func (id *identity) applyDismissal() {
	if r := id.dismissal.Load(); r != nil {
		id.news.records.Read(func(b *trust.Ledger) { id.node.SetRevoked(b.CheckDismissal(*r, id.own.Certificate()) == nil) })
	}
}

// runDismissal asks core nodes that refuse the edge whether it is out for good, until ctx ends or the edge is
// ordered to erase its data. A refusal alone proves nothing: the core node may be starting, or lack records.
func (id *identity) runDismissal(ctx context.Context) error {
	for pause := dismissalPause; ; pause = min(2*pause, dismissalLongest) {
		var addr string
		waited := time.Now()
		select {
		case <-ctx.Done():
			return ctx.Err()
		case addr = <-id.link.conn.Refusals():
		}
		if time.Since(waited) > dismissalLongest { // the earlier refusals have ended
			pause = dismissalPause
		}
		// Also an edge that knows of its revocation asks: an order to erase may follow.
		if err := id.askDismissal(ctx, addr); err != nil && ctx.Err() == nil {
			id.log.Debug("not heard whether this node was revoked", slog.Any("error", err)) // earlier versions do not answer
		}
		if id.order != nil {
			return nil // Run destroys the data when all parts have ended
		}
		if err := lifecycle.Sleep(ctx, pause); err != nil {
			return err
		}
	}
}

func (id *identity) askDismissal(ctx context.Context, addr string) error {
	told, err := link.AskDismissal(ctx, addr, id.own, id.link.proxy, trust.DismissalAsk)
	if err != nil || told.Dismissal == nil {
		return err
	}
	id.news.records.Read(func(b *trust.Ledger) { err = b.CheckDismissal(*told.Dismissal, id.own.Certificate()) })
	if err != nil {
		return err
	}
	if told.Dismissal.OrdersErasure() {
		id.order = told.Dismissal
		id.log.Warn("the node was revoked with the order to erase its data: it stops, and destroys the data")
		if err := keepOrder(id.cfg.Data, id.order); err != nil {
			id.log.Warn("a crash would interrupt the destruction of the data", slog.Any("error", err))
		}
	}
	if id.order != nil || id.node.Revoked() {
		return nil
	}
	text, err := json.Marshal(told.Dismissal)
	if err == nil {
		err = credentials.WriteFile(filepath.Join(id.cfg.Data, credentials.Dir), dismissalFile, text)
	}
	if err != nil {
		id.log.Warn("after a restart this revoked node takes writes until it reaches a core node", slog.Any("error", err))
	}
	id.dismissal.Store(told.Dismissal)
	id.applyDismissal()
	return nil
}
