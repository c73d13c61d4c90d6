// Package admin answers, at a core node, the questions that change who belongs to the cluster.
//
// Administrators invite, approve, retire and revoke nodes, grant them spaces, and list them. New nodes join with an invitation,
// and get their certificates. Edges that were refused ask whether they are out for good. Package trust decides each of these;
// this package signs the certificates, has the ledger write the records, and finds out how many core nodes know them.
package admin

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/cluster/gate"
	"github.com/causeway-sync/causeway/internal/cluster/ledger"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/cluster/replies"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/internal/sync/regionlink"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// Bus carries questions and answers; see [bus.Bus].
type Bus interface {
	bus.StateBus
	Conn() *nats.Conn
	ClientURL() string
}

// Config is what a [Service] needs.
type Config struct {
	Own         *credentials.Set
	Data        string // directory of the node
	ClusterName string
	Cores       int // number of core nodes
	Bus         Bus
	Ledger      *ledger.Ledger
	Seen        *gate.Sightings
	Connected   func() map[string]bool // see [gate.Gate.Connected]
	Addresses   func() []string        // where edges reach this node
	// RootKey returns the key that lets core nodes in, or [credentials.ErrNoRootKey] if this node has none.
	RootKey   func(context.Context) (trust.Signer, error)
	Regions   func() []region.Status
	Standings func() regionlink.Standings
	Abroad    func(context.Context) map[string]map[string]bool // [Service.Connected] of each other region that answers
	Spaces    func(context.Context) ([]service.SpaceStatus, error)
	Edges     func() []service.EdgeStatus
	HandOver  func(ctx context.Context, space, from, keeper string) (awaited string, _ error) // see [node.Node.HandOver]
	Statement func(space string) (arbiter.Statement, error)
	Degrade   func(mode, detail string) // shows a degraded mode in the node's status
	Audit     *audit.Log
	Log       *slog.Logger
}

// Service administers the cluster's nodes at one core node. [Service.Run] and [Service.WatchNodes] must both run.
type Service struct {
	cfg     Config
	name    string      // of this node
	signer  string      // names this process in maps; see [region.Version]
	leaving chan string // retired nodes that have sent all; closed by nobody
	placing sync.Mutex  // held while the map is changed
}

// New makes a service. It starts nothing.
func New(cfg Config) *Service {
	return &Service{cfg: cfg, name: cfg.Own.Who.Name, signer: rand.Text()[:10], leaving: make(chan string, 1)}
}

// Run answers administrators, nodes that want to join, and the other core nodes, until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	for subject, answer := range map[string]func(context.Context, string, []byte) any{
		trust.JoinSubject(s.name, "*"):      s.answerJoin,
		trust.AdminSubject(s.name):          s.answerAdmin,
		trust.DismissalSubject(s.name, "*"): s.answerDismissal,
	} {
		stop, err := s.cfg.Bus.Subscribe(subject, func(subject, reply string, data []byte) {
			if !strings.HasPrefix(reply, nats.InboxPrefix) { // the answer would be published with this node's rights
				s.cfg.Log.Debug("question without an inbox dropped", slog.String("subject", subject))
				return
			}
			if err := s.respond(reply, answer(ctx, subject, data)); err != nil {
				s.cfg.Log.Warn("question not answered", slog.String("subject", subject), slog.Any("error", err))
			}
		})
		if err != nil {
			return err
		}
		defer stop()
	}
	stop, err := bus.ServeState(s.cfg.Bus, s.cfg.Log, bus.MembersSection, s.members)
	if err != nil {
		return err
	}
	defer stop()
	if err := s.cfg.Ledger.Introduce(); err != nil {
		return err
	}
	if err := s.cfg.Own.Reachable(s.cfg.Data, strings.TrimPrefix(s.cfg.Bus.ClientURL(), "nats://")); err != nil {
		return err
	}
	<-ctx.Done()
	return ctx.Err()
}

// respond sends an answer. In the place of one that cannot be sent it sends an error, in the form that the commands of all
// releases print.
func (s *Service) respond(reply string, answer any) error {
	data, failed := json.Marshal(answer)
	if failed == nil {
		failed = replies.Check(s.cfg.Bus.Conn(), reply, len(data))
	}
	if failed == nil {
		return s.cfg.Bus.Publish(reply, data)
	}
	why := fmt.Sprintf("the core node has carried out the command, but cannot answer: %v", failed)
	if errors.Is(failed, replies.ErrTooLarge) && len(data) <= replies.MaxBytes {
		why += "; use the command of the core node's release"
	}
	data, err := json.Marshal(trust.AdminTold{Error: why})
	if err == nil {
		err = s.cfg.Bus.Publish(reply, data)
	}
	return errors.Join(failed, err)
}

// answerAdmin answers an administrator: whoever can read this node's keys.
func (s *Service) answerAdmin(ctx context.Context, _ string, data []byte) any {
	var ask trust.AdminAsk
	var told trust.AdminTold
	err := json.Unmarshal(data, &ask)
	if err == nil {
		before := s.placed().Number
		told, err = s.Administer(ctx, ask)
		if err == nil && told.Map != nil && told.Waits != "" && told.Map.Number == before {
			return told // a placing asks each second while the spaces are copied; only its steps are audited
		}
		line := audit.Line{By: ask.By, Via: audit.Command, Answer: audit.Answer(err)}
		line.Call, line.Target = audit.Administration(&ask)
		s.cfg.Audit.Act(line)
	}
	if err != nil {
		return trust.AdminTold{Error: err.Error()}
	}
	return told
}

// Administer carries out what an administrator wants.
func (s *Service) Administer(ctx context.Context, ask trust.AdminAsk) (told trust.AdminTold, err error) {
	s.cfg.Ledger.RecordStrangers() // the question may be about one of them
	switch {
	case ask.Preview != nil:
		effect, err := s.preview(ctx, *ask.Preview)
		return trust.AdminTold{Effect: &effect}, err
	case ask.Invite != nil:
		if !ask.Force {
			err = s.checkUnused(ctx, *ask.Invite)
		}
		if err == nil {
			told.Invitations, err = s.invite(ctx, *ask.Invite, ask.At)
		}
		if err == nil && ask.Keeper != "" {
			err = s.keepSpaces(ctx, ask.Keeper, ask.Invite.Spaces)
		}
		if err == nil {
			told.Shared, err = s.sharedSpaces(ask.Invite.Node, ask.Invite.Spaces, ask.Keeper)
		}
	case ask.Approve != nil:
		return s.approve(ctx, *ask.Approve)
	case ask.Grant != nil:
		shared, err := s.sharedSpaces(ask.Grant.Node, ask.Grant.Spaces, "")
		if err == nil {
			told, err = s.grant(ctx, *ask.Grant)
		}
		told.Shared = shared
		return told, err
	case ask.HandOver != nil:
		return s.handOver(ctx, *ask.HandOver)
	case ask.Withdraw != nil:
		told, err = s.withdraw(ctx, *ask.Withdraw)
	case ask.Dismissed() != "":
		told, err = s.dismiss(ctx, ask)
		told.Erase = ask.Erase && ask.Retire == "" && err == nil
	case ask.Place != nil:
		return s.place(ctx, *ask.Place)
	case ask.RemoveRegion != "":
		return s.removeRegion(ctx, ask.RemoveRegion)
	case ask.Regions:
		s.tellPlaced(&told)
	case ask.Secure:
		told.Known, err = s.tellAll(ctx, []string{trust.SecuredRecord}, struct{}{})
	default:
		told.Nodes, err = s.listNodes(ctx, ask.Unseen)
	}
	return told, err
}

// invitationAddresses gives the addresses for an invitation: this node's first, then those of the
// other core nodes. A new core node is sent to this node alone, which has the root key.
func (s *Service) invitationAddresses(role string) []string {
	addrs := s.cfg.Addresses()
	if role == peers.Core {
		return addrs
	}
	var all []string
	s.cfg.Ledger.Read(func(b *trust.Ledger) { all = b.Addresses(s.cfg.Own.Who.Region) })
	for _, addr := range all {
		if !slices.Contains(addrs, addr) && len(addrs) < trust.MaxCores {
			addrs = append(addrs, addr)
		}
	}
	return addrs
}

// invite makes an invitation that leads to the addresses of at, or else to the core nodes.
func (s *Service) invite(ctx context.Context, i trust.Invited, at []string) ([]string, error) {
	for _, addr := range at {
		if err := link.CheckAddress(addr); err != nil {
			return nil, fmt.Errorf("%w: %w", err, trust.ErrInvalid)
		}
	}
	line := trust.Invitation{Cores: at, Core: i.Role == peers.Core}
	if len(at) == 0 {
		line.Cores = s.invitationAddresses(i.Role)
	}
	line.Of(trust.Fingerprint(s.cfg.Own.Root))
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
		if _, err := s.cfg.RootKey(ctx); err != nil {
			return nil, err
		}
	}
	text, err := line.Encode()
	if err == nil {
		err = s.checkInvited(ctx, &i)
	}
	if err != nil {
		return nil, err
	}
	return []string{text}, s.cfg.Ledger.Announce(ctx, record, i)
}

// approve lets a node in that waits with a key.
func (s *Service) approve(ctx context.Context, a trust.Approving) (told trust.AdminTold, err error) {
	var record string
	doubted := false
	s.cfg.Ledger.Read(func(b *trust.Ledger) {
		doubted = b.Doubts(a)
		record, err = b.Approve(a)
	})
	if doubted {
		return s.grant(ctx, trust.Granting{Node: a.Node, Key: a.Key})
	}
	if err == nil {
		told.Known, err = s.tellAll(ctx, []string{record}, trust.Approved{Node: a.Node, At: time.Now()})
	}
	told.Nodes = []trust.AdminNode{{Name: a.Node, Key: a.Key}}
	return told, err
}

// dismissal returns the records that revoke or retire a node. A retired node takes no more writes, and is revoked when it has
// sent what it wrote before.
func dismissal(ask trust.AdminAsk, b *trust.Ledger) ([]string, trust.Revoked, error) {
	switch {
	case ask.RevokeDevice != nil:
		return b.RevokeDevice(*ask.RevokeDevice, time.Now(), ask.Erase)
	case ask.Revoke == "":
		return b.Retire(ask.Retire, time.Now())
	case ask.Erase:
		return b.RevokeAndErase(ask.Revoke, time.Now(), ask.Unknown)
	}
	return b.Revoke(ask.Revoke, time.Now(), ask.Unknown)
}

func (s *Service) checkOther(name string) error {
	if name == s.name {
		return fmt.Errorf("%s is this node; ask another core node: %w", name, trust.ErrInvalid)
	}
	return nil
}

// dismiss revokes or retires all certificates of a node, or of one of its keys.
func (s *Service) dismiss(ctx context.Context, ask trust.AdminAsk) (told trust.AdminTold, err error) {
	name := ask.Dismissed()
	if err := s.checkOther(name); err != nil {
		return told, err
	}
	var list []string
	var body trust.Revoked
	s.cfg.Ledger.Read(func(b *trust.Ledger) { list, body, err = dismissal(ask, b) })
	if err != nil {
		return told, err
	}
	if told.Known, err = s.tellAll(ctx, list, body); err != nil {
		return told, err
	}
	s.cfg.Ledger.Read(func(b *trust.Ledger) {
		for _, n := range b.Nodes() {
			if n.Name == name && n.Role == peers.Core {
				told.Lapsed = b.LapsedOrders()
			}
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
func (s *Service) tellAll(ctx context.Context, records []string, body any) (trust.Known, error) {
	for _, record := range records {
		if err := s.cfg.Ledger.Announce(ctx, record, body); err != nil {
			return trust.Known{}, err
		}
	}
	return s.known(ctx, records)
}
