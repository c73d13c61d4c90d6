package admin

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// answerJoin lets a node in that has an invitation.
func (s *Service) answerJoin(ctx context.Context, subject string, data []byte) any {
	told, err := s.join(ctx, subject[strings.LastIndexByte(subject, '.')+1:], data)
	if err == nil {
		return told
	}
	if errors.Is(err, trust.ErrWaiting) { // it asks again and again
		return trust.JoinTold{Code: trust.JoinCode(err), Name: told.Name}
	}
	code := cmp.Or(trust.JoinCode(err), "unavailable")
	if code != "unavailable" {
		s.cfg.Audit.Refusal(audit.Line{Via: audit.Node, Call: "join-node"}, code)
	}
	s.cfg.Log.Warn("a node did not join", slog.String("code", code), slog.Any("error", err))
	if errors.Is(err, trust.ErrUsed) {
		s.cfg.Degrade("invitation_reused", "somebody else asked to join with an invitation that was used: "+err.Error())
	}
	return trust.JoinTold{Code: code, Detail: err.Error()}
}

// joinTries bounds how often a free place of an invitation is looked for that many use.
const joinTries = 50

func (s *Service) join(ctx context.Context, id string, data []byte) (*trust.JoinTold, error) {
	var ask trust.JoinAsk
	if err := json.Unmarshal(data, &ask); err != nil {
		return nil, fmt.Errorf("question: %w", err)
	}
	for range joinTries {
		var who trust.Identity
		var record string
		var have *x509.Certificate
		var turn int
		var succeeds string
		var err error
		now := time.Now()
		s.cfg.Ledger.Read(func(b *trust.Ledger) {
			who, record, have, err = b.Join(now, id, ask)
			turn, succeeds = b.Turn(who.Name), b.Predecessor(who.Name, ask)
		})
		if err == nil || errors.Is(err, trust.ErrWaiting) {
			err = cmp.Or(ask.Needs.Check(who, s.cfg.ClusterName), err)
		}
		if errors.Is(err, trust.ErrWaiting) {
			return &trust.JoinTold{Name: who.Name}, errors.Join(err, s.waits(ctx, who, record, ask))
		}
		if err != nil {
			return nil, err
		}
		if have == nil {
			if have, err = s.certify(ctx, now, who, ask); err != nil {
				return nil, err
			}
			first, err := s.writeJoined(ctx, who, record, trust.Joined{Node: have.Raw, Turn: turn, At: now, Succeeds: succeeds})
			if err != nil {
				return nil, fmt.Errorf("write down who joined: %w", err)
			}
			if !first {
				continue
			}
			s.cfg.Log.Info("node joined", slog.String("node", who.Name), slog.String("role", who.Role), slog.String("key", trust.KeyID(have)))
			s.cfg.Audit.Act(audit.Line{By: who.Name, Via: audit.Node, Call: "join-node",
				Target: &audit.Target{Name: who.Name, Role: who.Role, Spaces: trust.FormatGrants(who.Spaces), Key: trust.KeyID(have)}})
		}
		return s.welcome(who, have), nil
	}
	return nil, errors.New("too many join at once")
}

// waits writes down that a node asks to be approved, unless record is empty: then that is known.
func (s *Service) waits(ctx context.Context, who trust.Identity, record string, ask trust.JoinAsk) error {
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
	s.cfg.Log.Info("a node waits until its key is approved", slog.String("node", who.Name))
	return s.cfg.Ledger.Announce(ctx, record, trust.Asked{Node: who.Name, Key: public, At: time.Now()})
}

// writeJoined reports whether the node is the first one with its place in the invitation. Only
// the core node with the root key lets core nodes in, so it needs no quorum for that, which
// there may not be before they are there.
func (s *Service) writeJoined(ctx context.Context, who trust.Identity, record string, j trust.Joined) (bool, error) {
	if who.Role == peers.Core {
		err := s.cfg.Ledger.Note(record, j)
		return err == nil, err
	}
	return s.cfg.Ledger.Write(ctx, record, j)
}

// certify makes the certificate of an edge, or of a core node's issuer.
func (s *Service) certify(ctx context.Context, now time.Time, who trust.Identity, ask trust.JoinAsk) (*x509.Certificate, error) {
	key, err := trust.RequestedKey(ask.Key)
	if err != nil {
		return nil, err
	}
	if who.Role == peers.Edge {
		s.cfg.Ledger.Read(func(b *trust.Ledger) { now = b.NotBefore(who.Name, now) })
		return trust.NewNode(rand.Reader, now, s.cfg.Own.Issuer, who, key)
	}
	root, err := s.cfg.RootKey(ctx)
	if err != nil {
		return nil, err
	}
	return trust.NewIssuer(rand.Reader, now, root, who.Name, who.Region, key)
}

// welcome is what a node learns that has joined.
func (s *Service) welcome(who trust.Identity, have *x509.Certificate) *trust.JoinTold {
	told := &trust.JoinTold{Certificate: have.Raw, Issuer: s.cfg.Own.Issuer.Certificate.Raw, Name: who.Name, ClusterName: s.cfg.ClusterName,
		Plain: who.Role == peers.Core && s.cfg.Own.Settings.Plain && s.cfg.Own.Map() == nil}
	s.cfg.Ledger.Read(func(b *trust.Ledger) {
		_, told.Issuers = b.Cores()
		told.Cores = b.Addresses(s.cfg.Own.Who.Region)
		b.Welcome(told, who, s.cfg.Own.Who.Region)
	})
	return told
}
