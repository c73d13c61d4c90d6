package relay

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol"
)

// passOn publishes for the edges that are connected here what [trust.Identity.Pass] lets
// through, until ctx ends.
func (c *Core) passOn(ctx context.Context) error {
	sub, err := c.bus.nc.Subscribe(trust.ViaSubjects(c.cfg.Node), func(m *nats.Msg) {
		if err := c.pass(m); errors.Is(err, trust.ErrQuota) {
			c.log.Debug("message of an edge has to wait", slog.Any("error", err)) // and is counted
		} else if err != nil {
			c.node.MessageDropped()
			c.log.Warn("message of an edge refused", slog.String("subject", m.Subject), slog.Any("error", err))
		}
	})
	if err != nil {
		return fmt.Errorf("listen to edges: %w", err)
	}
	if err := sub.SetPendingLimits(-1, viaBytes); err != nil {
		return fmt.Errorf("listen to edges: %w", err)
	}
	<-ctx.Done()
	return ctx.Err()
}

// viaBytes is how much of what edges said may wait. More is lost, and sent again.
const viaBytes = 64 << 20

func (c *Core) pass(m *nats.Msg) error {
	name, subject, err := trust.ParseVia(m.Subject)
	if err != nil {
		return err
	}
	from, ok := c.bus.gate.node(name)
	if !ok {
		return fmt.Errorf("%s is not connected here: %w", name, trust.ErrForbidden)
	}
	who := from.who
	asked := trust.Message{Subject: subject, Reply: m.Reply, Header: m.Header, Data: m.Data}
	if subject == trust.NewsSubject && who.Hears(m.Reply) {
		return c.tellNews(from, m)
	}
	if subject == trust.WebSubject && who.Hears(m.Reply) {
		return c.tellWeb(who, asked)
	}
	if subject == trust.RevokeSubject && who.Hears(m.Reply) {
		return c.tellRevoked(who, asked)
	}
	// The edge may be revoked. It is still told the time, and that this node is not ready.
	if !c.knowsRevoked() && subject != protocol.AskSubjectOf(c.cfg.Node) && subject != protocol.ClockSubject(name) {
		c.log.Debug("message of an edge dropped: the trust records are not read yet", slog.String("subject", m.Subject))
		return nil
	}
	out, err := who.Pass(asked, c.cfg.Partitions)
	if err == nil {
		err = c.quotas.take(time.Now(), name, asked)
	}
	if err != nil {
		return errors.Join(err, c.refuse(who, asked, err))
	}
	return c.bus.nc.PublishMsg(&nats.Msg{Subject: out.Subject, Reply: out.Reply, Header: out.Header, Data: out.Data})
}

// knowsRevoked reports whether this node has the records that the other core nodes had when it started.
func (c *Core) knowsRevoked() bool { return c.ledger == nil || c.ledger.Lacks() == "" }

// tellNews answers an edge that asks for what it should know of other nodes.
func (c *Core) tellNews(to visitor, m *nats.Msg) error {
	var ask trust.NewsAsk
	if err := json.Unmarshal(m.Data, &ask); err != nil {
		return fmt.Errorf("question for news: %w", err)
	}
	if len(ask.Records) > 0 {
		c.takeBack(to, ask.Records)
		return c.bus.Publish(m.Reply, []byte("{}"))
	}
	var told trust.NewsTold
	c.ledger.Read(func(b *trust.Ledger) {
		told = b.News(ask)
		told.Certificate, told.Issuer = b.Newest(to.who, to.certificate)
		ask.Sent = ask.Sent && b.Retired(to.certificate)
	})
	if ask.Sent {
		select {
		case c.leaving <- to.who.Name:
		default: // it says so again
		}
	}
	answer, err := json.Marshal(told)
	if err != nil {
		return err
	}
	return c.bus.Publish(m.Reply, answer)
}

// recordsMoved acts on new records: who is out is cut, and the edges are told to ask.
func (c *Core) recordsMoved() {
	c.bus.gate.recordsMoved()
	c.access.RecordsMoved()
	if err := c.bus.Publish(trust.NewsSubject, nil); err != nil {
		c.log.Debug("edges are not told of news", slog.Any("error", err)) // they ask now and then
	}
}

// refuse tells an edge that what it asked for is not for it.
func (c *Core) refuse(who trust.Identity, asked trust.Message, why error) error {
	answer, err := who.Refuse(asked, why)
	if err != nil || answer.Subject == "" {
		return err
	}
	return c.bus.Publish(answer.Subject, answer.Data)
}

// request asks other nodes for an op. Edges with a certificate hear what concerns their
// spaces, at subjects of their own; they and all others answer at one.
func (c *Core) request(ctx context.Context, subject string, data []byte) (answer []byte, err error) {
	m, err := protocol.DecodeMessage(data)
	ask, ok := m.(protocol.OpAsk)
	if c.own == nil || err != nil || !ok || subject != protocol.OpAskSubject {
		return c.link.Request(ctx, subject, data)
	}
	inbox := trust.OpAnswers + nats.NewInbox()[len(nats.InboxPrefix):]
	sub, err := c.bus.nc.SubscribeSync(inbox)
	if err != nil {
		return nil, fmt.Errorf("ask for an op: %w", err)
	}
	defer func() { err = errors.Join(err, sub.Unsubscribe()) }()
	for _, to := range []string{subject, trust.OpAskSubject(ask.Space)} {
		if err := c.bus.nc.PublishRequest(to, inbox, data); err != nil {
			return nil, fmt.Errorf("ask for an op: %w", err)
		}
	}
	for {
		got, err := sub.NextMsgWithContext(ctx)
		if err != nil && !errors.Is(err, nats.ErrNoResponders) { // others may hear the other subject
			return nil, fmt.Errorf("ask for an op: %w", err)
		}
		if err == nil {
			return got.Data, nil
		}
	}
}
