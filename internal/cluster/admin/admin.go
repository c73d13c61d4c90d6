package admin

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/gossip"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// identities answers nodes that want to join, and administrators of the cluster, until ctx
// ends.
func (c *Core) identities(ctx context.Context) error {
	for subject, answer := range map[string]func(context.Context, string, []byte) any{
		trust.JoinSubject(c.cfg.Node, "*"):      c.answerJoin,
		trust.AdminSubject(c.cfg.Node):          c.answerAdmin,
		trust.DismissalSubject(c.cfg.Node, "*"): c.answerDismissal,
		rollSubject: func(_ context.Context, _ string, data []byte) any {
			told, err := c.answerRoll(data)
			if err != nil {
				c.log.Warn("question of a core node refused", slog.Any("error", err))
			}
			return told
		},
	} {
		stop, err := c.bus.Subscribe(subject, func(subject, reply string, data []byte) {
			if !strings.HasPrefix(reply, nats.InboxPrefix) { // the answer would be published with this node's rights
				c.log.Debug("question without an inbox dropped", slog.String("subject", subject))
				return
			}
			out, err := json.Marshal(answer(ctx, subject, data))
			if err == nil {
				err = c.bus.Publish(reply, out)
			}
			if err != nil {
				c.log.Warn("question not answered", slog.String("subject", subject), slog.Any("error", err))
			}
		})
		if err != nil {
			return err
		}
		defer stop()
	}
	if err := c.introduce(); err != nil {
		return err
	}
	if err := c.own.Reachable(c.cfg.Data, strings.TrimPrefix(c.NATS(), "nats://")); err != nil {
		return err
	}
	<-ctx.Done()
	return ctx.Err()
}

// introduce tells the other core nodes of this one: its issuer, and where edges reach it.
func (c *Core) introduce() error {
	me := trust.Coring{Issuer: c.own.Issuer.Certificate.Raw, Node: c.own.Chain[0].Raw, Cores: c.addresses()}
	known := false
	c.ledger.Read(func(b *trust.Ledger) { known, me.Turn = b.Introduced(c.cfg.Node, me), b.Turn(c.cfg.Node) })
	if known {
		return nil
	}
	_, err := c.ledger.note(trust.CoreRecord(c.cfg.Node, me), me)
	return err
}

// addresses is where edges reach this node.
func (c *Core) addresses() []string {
	return []string{gossip.Reachable(strings.TrimPrefix(c.NATS(), "nats://"), c.cfg.Advertise)}
}

// answerJoin lets a node in that has an invitation.
func (c *Core) answerJoin(ctx context.Context, subject string, data []byte) any {
	told, err := c.join(ctx, subject[strings.LastIndexByte(subject, '.')+1:], data)
	if err == nil {
		return told
	}
	if errors.Is(err, trust.ErrWaiting) { // it asks again and again
		return trust.JoinTold{Code: trust.JoinCode(err), Name: told.Name}
	}
	code := trust.JoinCode(err)
	if code == "" {
		code = "unavailable"
	}
	if code != "unavailable" {
		c.access.Audit().Refusal(audit.Line{Via: audit.Node, Call: "join-node"}, code)
	}
	c.log.Warn("a node did not join", slog.String("code", code), slog.Any("error", err))
	if errors.Is(err, trust.ErrUsed) {
		c.node.Degrade("invitation_reused", "somebody else asked to join with an invitation that was used: "+err.Error())
	}
	return trust.JoinTold{Code: code, Detail: err.Error()}
}

// joinTries bounds how often a free place of an invitation is looked for that many use.
const joinTries = 50

func (c *Core) join(ctx context.Context, id string, data []byte) (*trust.JoinTold, error) {
	var ask trust.JoinAsk
	if err := json.Unmarshal(data, &ask); err != nil {
		return nil, fmt.Errorf("question: %w", err)
	}
	for range joinTries {
		var who trust.Identity
		var record string
		var have *x509.Certificate
		var turn int
		var err error
		now := time.Now()
		c.ledger.Read(func(b *trust.Ledger) {
			who, record, have, err = b.Join(now, id, ask)
			turn = b.Turn(who.Name)
		})
		if errors.Is(err, trust.ErrWaiting) {
			return &trust.JoinTold{Name: who.Name}, errors.Join(err, c.waits(ctx, who, record, ask))
		}
		if err != nil {
			return nil, err
		}
		if have == nil {
			if have, err = c.certify(ctx, now, who, ask); err != nil {
				return nil, err
			}
			first, err := c.writeJoined(ctx, who, record, trust.Joined{Node: have.Raw, Turn: turn, At: now})
			if err != nil {
				return nil, fmt.Errorf("write down who joined: %w", err)
			}
			if !first {
				continue
			}
			c.log.Info("node joined", slog.String("node", who.Name), slog.String("role", who.Role), slog.String("key", trust.KeyID(have)))
			c.access.Audit().Act(audit.Line{By: who.Name, Via: audit.Node, Call: "join-node",
				Target: &audit.Target{Name: who.Name, Role: who.Role, Spaces: trust.FormatGrants(who.Spaces), Key: trust.KeyID(have)}})
		}
		return c.welcome(who, have), nil
	}
	return nil, errors.New("too many join at once")
}

// waits writes down that a node asks to be approved, unless record is empty: then that is known.
func (c *Core) waits(ctx context.Context, who trust.Identity, record string, ask trust.JoinAsk) error {
	if record == "" {
		return nil
	}
	key, err := trust.RequestedKey(ask.Key)
	if err != nil {
		return err
	}
	public, err := x509.MarshalPKIXPublicKey(key)
	if err != nil {
		return fmt.Errorf("key of %s: %w", who.Name, err)
	}
	c.log.Info("a node waits until its key is approved", slog.String("node", who.Name))
	return c.ledger.announce(ctx, record, trust.Asked{Node: who.Name, Key: public, At: time.Now()})
}

// writeJoined reports whether the node is the first one with its place in the invitation. Only
// the core node with the root key lets core nodes in, so it needs no quorum for that, which
// there may not be before they are there.
func (c *Core) writeJoined(ctx context.Context, who trust.Identity, record string, j trust.Joined) (bool, error) {
	if who.Role == peers.Core {
		_, err := c.ledger.note(record, j)
		return err == nil, err
	}
	return c.ledger.write(ctx, record, j)
}

// certify makes the certificate of an edge, or of a core node's issuer.
func (c *Core) certify(ctx context.Context, now time.Time, who trust.Identity, ask trust.JoinAsk) (*x509.Certificate, error) {
	key, err := trust.RequestedKey(ask.Key)
	if err != nil {
		return nil, err
	}
	if who.Role == peers.Edge {
		c.ledger.Read(func(b *trust.Ledger) { now = b.NotBefore(who.Name, now) })
		return trust.NewNode(rand.Reader, now, c.own.Issuer, who, key)
	}
	root, err := c.rootKey(ctx)
	if err != nil {
		return nil, err
	}
	return trust.NewIssuer(rand.Reader, now, root, who.Name, key)
}

// welcome is what a node learns that has joined.
func (c *Core) welcome(who trust.Identity, have *x509.Certificate) *trust.JoinTold {
	told := &trust.JoinTold{Certificate: have.Raw, Issuer: c.own.Issuer.Certificate.Raw, Name: who.Name, ClusterName: c.cfg.ClusterName,
		Plain: who.Role == peers.Core && c.own.Settings.Plain}
	c.ledger.Read(func(b *trust.Ledger) { told.Cores, told.Issuers = b.Cores() })
	return told
}

// answerAdmin answers an administrator: whoever can read this node's keys.
func (c *Core) answerAdmin(ctx context.Context, _ string, data []byte) any {
	var ask trust.AdminAsk
	var told trust.AdminTold
	err := json.Unmarshal(data, &ask)
	if err == nil {
		told, err = c.administer(ctx, ask)
		line := audit.Line{By: ask.By, Via: audit.Command, Answer: audit.Answer(err)}
		line.Call, line.Target = audit.Administration(&ask)
		c.access.Audit().Act(line)
	}
	if err != nil {
		return trust.AdminTold{Error: err.Error()}
	}
	return told
}

// administer carries out what an administrator wants.
func (c *Core) administer(ctx context.Context, ask trust.AdminAsk) (told trust.AdminTold, err error) {
	c.ledger.recordStrangers() // the question may be about one of them
	switch {
	case ask.Invite != nil:
		told.Invitations, err = c.invite(ctx, *ask.Invite, ask.At)
	case ask.Approve != nil:
		return c.approve(ctx, *ask.Approve)
	case ask.Grant != nil:
		told, err = c.grant(ctx, *ask.Grant)
	case ask.Revoke != "":
		return c.revoke(ctx, ask.Revoke, ask.Unknown)
	case ask.Retire != "":
		return c.retire(ctx, ask.Retire)
	case ask.Secure:
		told.Known, err = c.tellAll(ctx, []string{trust.SecuredRecord}, struct{}{})
	default:
		told.Nodes, err = c.listNodes(ctx, ask.Unseen)
	}
	return told, err
}

// invitationAddresses gives the addresses for an invitation: this node's first, then those of the
// other core nodes. A new core node is sent to this node alone, which has the root key.
func (c *Core) invitationAddresses(role string) []string {
	addrs := c.addresses()
	if role == peers.Core {
		return addrs
	}
	var all []string
	c.ledger.Read(func(b *trust.Ledger) { all, _ = b.Cores() })
	for _, addr := range all {
		if !slices.Contains(addrs, addr) && len(addrs) < trust.MaxCores {
			addrs = append(addrs, addr)
		}
	}
	return addrs
}

// invite makes an invitation that leads to the addresses of at, or else to the core nodes.
func (c *Core) invite(ctx context.Context, i trust.Invited, at []string) ([]string, error) {
	for _, addr := range at {
		if err := link.CheckAddress(addr); err != nil {
			return nil, fmt.Errorf("%w: %w", err, trust.ErrInvalid)
		}
	}
	line := trust.Invitation{Cores: at, Core: i.Role == peers.Core}
	if len(at) == 0 {
		line.Cores = c.invitationAddresses(i.Role)
	}
	line.Of(trust.Fingerprint(c.own.Root))
	if _, err := rand.Read(line.ID[:]); err != nil {
		return nil, err
	}
	if _, err := rand.Read(line.Secret[:]); err != nil {
		return nil, err
	}
	i.Secret = line.Secret[:]
	record, err := i.Invite(line.IDText())
	if err != nil {
		return nil, err
	}
	if i.Role == peers.Core {
		if _, err := c.rootKey(ctx); err != nil {
			return nil, err
		}
	}
	text, err := line.Encode()
	if err != nil {
		return nil, err
	}
	return []string{text}, c.ledger.announce(ctx, record, i)
}

// approve lets a node in that waits with a key.
func (c *Core) approve(ctx context.Context, a trust.Approving) (told trust.AdminTold, err error) {
	var record string
	doubted := false
	c.ledger.Read(func(b *trust.Ledger) {
		doubted = b.Doubts(a)
		record, err = b.Approve(a)
	})
	if doubted {
		return c.grant(ctx, trust.Granting{Node: a.Node, Key: a.Key})
	}
	if err == nil {
		told.Known, err = c.tellAll(ctx, []string{record}, trust.Approved{Node: a.Node, At: time.Now()})
	}
	told.Nodes = []trust.AdminNode{{Name: a.Node, Key: a.Key}}
	return told, err
}

// revoke takes a node out of the cluster; with unknown also an edge of which there is no record.
func (c *Core) revoke(ctx context.Context, name string, unknown bool) (trust.AdminTold, error) {
	return c.dismiss(ctx, name, func(b *trust.Ledger) ([]string, trust.Revoked, error) { return b.Revoke(name, time.Now(), unknown) })
}

// retire has a node take no more writes, and revokes it when it has sent what it wrote before.
func (c *Core) retire(ctx context.Context, name string) (trust.AdminTold, error) {
	return c.dismiss(ctx, name, func(b *trust.Ledger) ([]string, trust.Revoked, error) { return b.Retire(name, time.Now()) })
}

// dismiss writes records about all certificates of a node.
func (c *Core) dismiss(ctx context.Context, name string, records func(*trust.Ledger) ([]string, trust.Revoked, error)) (
	told trust.AdminTold, err error,
) {
	if name == c.cfg.Node {
		return told, fmt.Errorf("%s is this node; ask another core node: %w", name, trust.ErrInvalid)
	}
	var list []string
	var body trust.Revoked
	c.ledger.Read(func(b *trust.Ledger) { list, body, err = records(b) })
	if err != nil {
		return told, err
	}
	if told.Known, err = c.tellAll(ctx, list, body); err != nil {
		return told, err
	}
	c.ledger.Read(func(b *trust.Ledger) {
		for _, n := range b.Nodes() {
			if n.Name == name {
				told.Nodes = slices.Insert(told.Nodes, 0, adminNode(n))
			} else if n.Waiting && !n.Revoked { // revoking a core node has that effect
				told.Nodes = append(told.Nodes, adminNode(n))
			}
		}
	})
	return told, nil
}

// tellAll writes records of one content, and says how many core nodes know them.
func (c *Core) tellAll(ctx context.Context, records []string, body any) (trust.Known, error) {
	for _, record := range records {
		if err := c.ledger.announce(ctx, record, body); err != nil {
			return trust.Known{}, err
		}
	}
	return c.known(ctx, records)
}

// known waits a moment for the core nodes to hear of records, and says how many know them.
func (c *Core) known(ctx context.Context, records []string) (trust.Known, error) {
	known := trust.Known{Of: c.cfg.Nodes()}
	for deadline := time.Now().Add(rollWait); ; {
		answers, err := c.roll(ctx, rollAsk{records}, c.everybody)
		known.By = 0
		for _, a := range answers {
			if a.Has {
				known.By++
			}
		}
		if err != nil || known.By >= known.Of || time.Now().After(deadline) {
			return known, err
		}
	}
}
