package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/intake"
	"github.com/causeway-sync/causeway/internal/session"
)

// settings are the keys of a configuration that a running node can take over.
type settings struct {
	Durability []string               `yaml:"durability"`
	SessionTTL config.Duration        `yaml:"session_ttl"`
	Limits     admission.LimitsConfig `yaml:"limits"`

	policy intake.Policy
}

func configured(cfg *Config) *settings {
	return &settings{SessionTTL: config.Duration(cfg.SessionTTL), Limits: cfg.Limits, policy: cfg.Policy}
}

func (n *Node) sessionTTL() time.Duration { return time.Duration(n.live.Load().SessionTTL) }

const (
	settingsLook  = 10 * time.Second
	settingsTrial = 2 * time.Second // after it the node says whether it turns away more writes than before
)

// followRollout gives take the version that the node is to use, until ctx ends. id names the rollout's session. m is nil if
// all versions were taken back, or the rollout was erased. take is called after each change, and after the time that it
// returns. It is not called while the rollout is not here, so the node keeps what it has.
func (n *Node) followRollout(ctx context.Context, space, name string, take func(id string, m *session.Message) time.Duration) error {
	moved := lifecycle.NewBell()
	defer n.Follow(space, rollout.Prefix+name, moved.Ring)()
	for {
		var m *session.Message
		id, err := n.Locate(space, rollout.Prefix+name)
		if err == nil {
			m, err = n.rollouts.UseVersion(ctx, space, id)
		}
		again := settingsLook
		switch {
		case err == nil:
			again = take(id, m)
		case errors.Is(err, session.ErrSessionErased), errors.Is(err, session.ErrSessionExpired):
			again = take(id, nil)
		case errors.Is(err, session.ErrNoSession):
			n.rollouts.Expect(space, id)
		case !errors.Is(err, refusal.ErrNoSpace) && ctx.Err() == nil:
			n.cfg.Log.Warn("settings not read", slog.String("rollout", name), slog.Any("error", err))
		}
		select {
		case <-moved:
		case <-lifecycle.After(ctx, again):
		case <-ctx.Done():
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
}

// FollowSettings has the node take its settings from the rollout settings of a space, until ctx ends. What it was configured
// with holds where a version says nothing, and without one.
func (n *Node) FollowSettings(ctx context.Context, space string) error {
	var lastSession, last string
	return n.followRollout(ctx, space, rollout.Settings, func(id string, m *session.Message) time.Duration {
		switch {
		case m != nil && (m.ID != last || id != lastSession):
			lastSession, last = id, m.ID
			n.trySettings(ctx, space, id, m)
		case m == nil && last != "":
			last = ""
			n.takeOver(configured(&n.cfg))
			n.cfg.Log.Info("settings are those of the configuration again")
		}
		return settingsLook
	})
}

// trySettings takes a version over, and says whether it is good.
func (n *Node) trySettings(ctx context.Context, space, id string, m *session.Message) {
	s, err := n.parseSettings(m.Content)
	if err == nil {
		before, limited := n.admission.Passed()
		n.takeOver(s)
		n.cfg.Log.Info("settings taken over", slog.String("version", m.ID))
		if lifecycle.Sleep(ctx, settingsTrial) != nil {
			return
		}
		if in, out := n.admission.Passed(); out-limited > in-before {
			err = fmt.Errorf("settings: %d writes were over a rate, %d were not", out-limited, in-before)
		}
	}
	j := service.Judgement{Version: m.ID, OK: err == nil}
	if err != nil {
		j.Why = err.Error()
	}
	if _, err := n.rollouts.JudgeVersion(ctx, space, id, j); err != nil && ctx.Err() == nil {
		n.cfg.Log.Warn("the core is not told how the settings are", slog.Any("error", err))
	}
}

// usable refuses rates with which a site could not work.
func usable(l *admission.LimitsConfig) error {
	for _, rate := range []float64{l.NodeRate, l.SpaceRate, l.ClientRate} {
		if rate > 0 && rate < 0.1 {
			return &config.FieldError{Path: "limits", Got: fmt.Sprint(rate), Rule: "no rate below 0.1 writes a second"}
		}
	}
	return nil
}

func (n *Node) takeOver(s *settings) {
	n.live.Store(s)
	n.admission.SetQuotas(s.Limits)
}

// parseSettings reads what a version says, in YAML, on top of the configuration.
func (n *Node) parseSettings(content json.RawMessage) (*settings, error) {
	var text string
	if err := json.Unmarshal(content, &text); err != nil {
		return nil, fmt.Errorf("settings: want text in YAML: %w", err)
	}
	s := configured(&n.cfg)
	err := config.Parse("settings", []byte(text), s)
	if err == nil {
		err = errors.Join(s.Limits.Validate(), config.CheckSpan("session_ttl", time.Duration(s.SessionTTL)), usable(&s.Limits))
	}
	if err == nil && s.Durability != nil {
		s.policy, err = admission.ParsePolicy(s.Durability)
	}
	return s, err
}
