// Package relay judges, at a core node, what edges with certificates send, and publishes it for them.
//
// Such an edge may publish only below a subject of its own, and never to JetStream, which would send acknowledgements to any
// subject that the edge names. The relay checks each message against the edge's rights and its quota, and publishes it with the
// rights of the core node. It answers some questions itself: for new trust records, for a web certificate, to revoke a token, for
// vouchers, and about regions. What core nodes of other regions send goes to package regions.
package relay

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/gate"
	"github.com/causeway-sync/causeway/internal/cluster/ledger"
	"github.com/causeway-sync/causeway/internal/sync/clusterid"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// Bus carries the messages; see [bus.Bus].
type Bus interface {
	Conn() *nats.Conn
	Publish(subject string, data []byte) error
	Partitions() int
}

// Relay passes on what the edges at one core node send. All exported fields must be set.
type Relay struct {
	Own     *credentials.Set
	Bus     Bus
	Ledger  *ledger.Ledger
	Quotas  *Quotas
	Regions Regions
	Store   Store
	// Edge returns an edge that is connected to this node; see [gate.Gate.Node].
	Edge func(name string) (gate.Visitor, bool)
	// Revocation checks that an administrator has asked for a revocation, and returns the revocation and the administrator.
	Revocation func(trust.RevokeAsk) (token.Revocation, *token.Claims, error)
	Retired    func(name string) // is told of a retired edge that has sent all that it wrote
	Restored   func() bool       // see [trust.ReadyTold.Restored]
	Dropped    func()            // counts a message that was refused
	WebDate    func() time.Time  // of a new web certificate
	Audit      *audit.Log
	Log        *slog.Logger

	// abandon has, for each edge, the message that drops the edge's last batch. Only the goroutine that passes frames uses it.
	abandon map[string]trust.Message
	// signals has the subscriptions of [Relay.followAttach], by edge and space. The same goroutine uses it.
	signals map[string]map[string]*nats.Subscription
}

// slowQuestions are the subjects whose answers wait for the trust records, the disk or a signature. Each has a subscription of its
// own, and so a goroutine and a queue, so that no frame waits for such an answer.
var slowQuestions = []string{trust.NewsSubject, trust.WebSubject, trust.RevokeSubject, trust.ReadySubject, trust.VouchSubject}

// Run publishes for the edges that are connected here what [trust.Identity.Pass] lets
// through, until ctx ends.
func (r *Relay) Run(ctx context.Context) error {
	r.abandon, r.signals = map[string]trust.Message{}, map[string]map[string]*nats.Subscription{}
	if err := r.listenForLastFrames(); err != nil {
		return err
	}
	for _, subject := range slowQuestions {
		if err := r.listen(trust.ViaAny(r.Own.Who.Name, subject), nil); err != nil {
			return err
		}
	}
	if err := r.listen(trust.ViaSubjects(r.Own.Who.Name), slowQuestions); err != nil {
		return err
	}
	<-ctx.Done()
	return ctx.Err()
}

// listen handles the messages at via one after the other, apart from those for some subjects.
func (r *Relay) listen(via string, except []string) error {
	sub, err := r.Bus.Conn().Subscribe(via, func(m *nats.Msg) {
		name, subject, err := trust.ParseVia(m.Subject)
		if err == nil && !slices.Contains(except, subject) {
			err = r.pass(name, subject, m)
		}
		if errors.Is(err, trust.ErrQuota) || errors.Is(err, trust.ErrMoved) {
			r.Log.Debug("message of an edge has to wait", slog.Any("error", err))
		} else if err != nil {
			r.Dropped()
			r.Log.Warn("message of an edge refused", slog.String("subject", m.Subject), slog.Any("error", err))
		}
	})
	if err == nil {
		err = sub.SetPendingLimits(-1, viaBytes)
	}
	if err != nil {
		return fmt.Errorf("listen to edges: %w", err)
	}
	return nil
}

// viaBytes is how much of what edges said may wait in one queue. More is lost, and sent again.
const viaBytes = 64 << 20

func (r *Relay) pass(name, subject string, m *nats.Msg) error {
	from, ok := r.Edge(name)
	if !ok {
		return fmt.Errorf("%s is not connected here: %w", name, trust.ErrForbidden)
	}
	who := from.Who
	asked := trust.Message{Subject: subject, Reply: m.Reply, Header: m.Header, Data: m.Data}
	if who.Role == peers.Core {
		return r.Regions.Hear(who, asked)
	}
	if who.Hears(m.Reply) {
		switch subject {
		case trust.NewsSubject:
			return r.tellNews(from, m)
		case trust.WebSubject:
			return r.tellWeb(who, asked)
		case trust.RevokeSubject:
			return r.tellRevoked(who, asked)
		case trust.RemoteSubject:
			return r.tellRemote(who, asked)
		case trust.ReadySubject:
			return r.tellReady(asked)
		case trust.VouchSubject:
			return r.answerVouchAsk(who, asked)
		case clusterid.Subject(r.Own.Who.Name):
			return r.Bus.Conn().PublishRequest(subject, m.Reply, m.Data)
		}
	}
	// The edge may be revoked. It is still told the time, and that this node is not ready.
	if r.Ledger.Lacks() != "" && subject != protocol.AskSubjectOf(r.Own.Who.Name) && subject != protocol.ClockSubject(name) {
		r.Log.Debug("message of an edge dropped: the trust records are not read yet", slog.String("subject", m.Subject))
		return nil
	}
	out, err := who.Pass(asked, r.Bus.Partitions())
	if errors.Is(err, trust.ErrSpace) {
		out, err = r.passReturned(who, asked, err)
	}
	if err == nil && out.Subject == "" {
		return nil
	}
	if err == nil {
		err = r.Quotas.take(time.Now(), name, asked)
	}
	if err != nil {
		return errors.Join(err, r.refuse(who, asked, err))
	}
	auditCarried(r.Audit, name, out, r.Bus.Partitions())
	if subject == trust.LastSubject && out.Reply != "" {
		out.Reply = r.lastFramePrefix() + out.Reply
	}
	if subject == protocol.AskSubjectOf(r.Own.Who.Name) && slices.ContainsFunc(who.Spaces, trust.Grant.IsPrefix) {
		err = r.followAttach(who, out.Data)
	}
	return errors.Join(err, r.forward(name, out))
}

// forward publishes a message that has passed. One that opens a batch drops the edge's last batch first: a stream keeps few
// batches open, and no edge may hold more than one of them.
func (r *Relay) forward(edge string, m trust.Message) error {
	if next, opens := trust.AbandonBatch(m); opens {
		if last, had := r.abandon[edge]; had {
			if err := r.publish(last); err != nil {
				return err
			}
		}
		r.abandon[edge] = next
	}
	return r.publish(m)
}

func (r *Relay) publish(m trust.Message) error {
	return r.Bus.Conn().PublishMsg(&nats.Msg{Subject: m.Subject, Reply: m.Reply, Header: m.Header, Data: m.Data})
}

// refuse tells an edge that what it asked for is not for it.
func (r *Relay) refuse(who trust.Identity, asked trust.Message, why error) error {
	answer, err := who.Refuse(asked, why)
	if err != nil || answer.Subject == "" {
		return err
	}
	return r.Bus.Publish(answer.Subject, answer.Data)
}

// AskForOp asks other nodes for an op of a space; data is an encoded [protocol.OpAsk]. Edges with a certificate hear what
// concerns their spaces, at subjects of their own; they and all others answer at one.
func (r *Relay) AskForOp(ctx context.Context, space string, data []byte) (answer []byte, err error) {
	inbox := trust.OpAnswers + nats.NewInbox()[len(nats.InboxPrefix):]
	sub, err := r.Bus.Conn().SubscribeSync(inbox)
	if err != nil {
		return nil, fmt.Errorf("ask for an op: %w", err)
	}
	defer func() { err = errors.Join(err, sub.Unsubscribe()) }()
	for _, to := range []string{protocol.OpAskSubject, trust.OpAskSubject(space)} {
		if err := r.Bus.Conn().PublishRequest(to, inbox, data); err != nil {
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
