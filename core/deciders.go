package core

import (
	"context"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
)

// deciders implements [bus.Deciders]. A cluster with certificates has its statements in trust records. Without certificates,
// each core node keeps them in its store.
type deciders struct{ *Core }

func (c deciders) readTrust(read func(*trust.Ledger)) {
	if c.ledger != nil {
		c.ledger.Read(read)
	}
}

// Barred waits for the streams, because the record that bars an edge can overtake the edge's last ops.
func (c deciders) Barred(ctx context.Context, edge, space string) (barred bool) {
	c.readTrust(func(b *trust.Ledger) { barred = b.Barred(edge, space) })
	return barred && role(c).Level(ctx)
}

func (c deciders) Certified(edge string) (known bool) {
	c.readTrust(func(b *trust.Ledger) { known = b.Certified(edge) })
	return known
}

func (c deciders) Writers(space string) (names []string) {
	c.readTrust(func(b *trust.Ledger) { names = b.Writers(space) })
	return names
}

func (c deciders) State(ctx context.Context, space string, turn uint64, statement []byte) error {
	if c.ledger == nil {
		return c.node.Update(ctx, func(tx session.Tx) error { return arbiter.StoreStatement(tx, space, turn, statement) })
	}
	d := trust.Deciding{Space: space, Turn: turn, Statement: statement}
	_, err := c.ledger.Write(ctx, d.Record(), d)
	return err
}

func (c deciders) Stated(space string) (statement []byte, _ error) {
	if c.ledger == nil {
		return storeread.Value(c.node.View, func(r session.Reader) ([]byte, error) { return arbiter.StoredStatement(r, space) })
	}
	c.ledger.Read(func(b *trust.Ledger) { statement = b.Stated(space) })
	return statement, nil
}

func (c deciders) Unsent() map[string]bool {
	unsent := map[string]bool{}
	for _, e := range role(c).Edges() {
		if e.State != service.EdgeConnected || e.Backlog > 0 {
			unsent[e.Node] = true
		}
	}
	return unsent
}

// statement returns the last statement about a space.
func (c deciders) statement(space string) (arbiter.Statement, error) {
	data, err := c.Stated(space)
	if err != nil {
		return arbiter.Statement{}, err
	}
	return arbiter.ParseStatement(data)
}

// DeciderOf implements [node.CoreRole].
func (c role) DeciderOf(ask protocol.ClaimAsk) (edge string) {
	s, err := deciders(c).statement(ask.Space)
	if err != nil {
		c.log.Warn("the owner of a space is not known", slog.String("space", ask.Space), slog.Any("error", err))
	}
	edge = s.DeciderOf(ask)
	if edge != "" && edge == ask.Author && c.reports.HasNoCopy(edge, ask.Space) { // its visit has ended
		return ""
	}
	deciders(c).readTrust(func(b *trust.Ledger) {
		if b.Barred(edge, ask.Space) {
			edge = ""
		}
	})
	return edge
}

// judgesClaims reports whether this node has the ops and the trust records that the others had at its start.
func (c *Core) judgesClaims() bool { return c.admits("") && !c.node.Unread() }
