package node

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// ModelServers are the configured model servers of a node.
type ModelServers interface {
	// TryModels asks the servers with the values, and changes nothing. Its errors are those of [modelserver.Pool.Try].
	TryModels(context.Context, modelserver.Values) error
	// UseModels puts the values in force, in place of earlier ones. After an error nothing has changed.
	UseModels(context.Context, modelserver.Values) error
}

// The pauses between trials of a version whose server gives no clear answer.
const (
	firstTrialPause = time.Second
	maxTrialPause   = time.Minute
)

// ModelSettings takes values for the node's model servers from the rollout [rollout.Models]. It tries each version
// before clients get it.
type ModelSettings struct {
	node    *Node
	space   string
	servers ModelServers

	worked rollout.Worked // the last one is in force
	stored rollout.Worked // differs from worked only while the disk takes no write
	passed string         // the version that has passed its trial last
	trying string         // the version of the last trial
	pause  time.Duration  // after that trial
}

// OpenModelSettings puts the values of the node's last run in force. It calls no model server, and needs no core.
func (n *Node) OpenModelSettings(ctx context.Context, space string, servers ModelServers) (*ModelSettings, error) {
	s := &ModelSettings{node: n, space: space, servers: servers, stored: n.rollouts.FollowModels(space)}
	values, err := modelserver.ParseValues(s.stored.InForce().Text)
	if err != nil { // another release has stored them
		n.cfg.Log.Warn("stored model settings cannot be used; those of the configuration hold", slog.Any("error", err))
		return s, nil
	}
	s.worked = s.stored
	return s, servers.UseModels(ctx, values)
}

// Run follows the rollout until ctx ends.
func (s *ModelSettings) Run(ctx context.Context) error {
	return s.node.followRollout(ctx, s.space, rollout.Models, func(id string, m *session.Message) time.Duration {
		again, err := s.take(ctx, id, m)
		if err != nil && ctx.Err() == nil {
			s.node.cfg.Log.Warn("model settings not applied", slog.Any("error", err))
		}
		return again
	})
}

// take does the next step toward the version m, which is nil for none. It returns when to look again.
func (s *ModelSettings) take(ctx context.Context, id string, m *session.Message) (time.Duration, error) {
	var given rollout.Tried
	if m != nil {
		given = rollout.Tried{ID: m.ID, Text: modelserver.ValuesText(m.Content)}
	}
	rollouts := s.node.rollouts
	list, refused := rollouts.Standing(s.space, id, given.ID)
	if err := s.use(ctx, s.worked.Toward(given.ID, list)); err != nil {
		return settingsLook, err
	}
	if given.ID == s.worked.InForce().ID || refused {
		s.passed = ""
		rollouts.TellWait("")
		return settingsLook, nil
	}
	verdict := service.Judgement{Version: given.ID, OK: given.ID == s.passed}
	if verdict.OK {
		if err := s.use(ctx, s.worked.With(given)); err != nil {
			return settingsLook, err
		}
	} else {
		err := s.try(ctx, given.Text)
		if err == nil { // the version may have been taken back meanwhile, so the next look applies it
			s.passed = given.ID
			return 0, nil
		}
		if !errors.As(err, new(*modelserver.UnusableError)) {
			return s.wait(ctx, given.ID, err), nil
		}
		verdict.Why = err.Error()
	}
	rollouts.TellWait("")
	if _, err := rollouts.JudgeVersion(ctx, s.space, id, verdict); err != nil {
		return settingsLook, err
	}
	return 0, nil
}

func (s *ModelSettings) try(ctx context.Context, text string) error {
	values, err := modelserver.ParseValues(text)
	if err != nil {
		return &modelserver.UnusableError{Reason: err.Error()}
	}
	return s.servers.TryModels(ctx, values)
}

// wait notes a trial without an outcome, and returns the pause before the next one.
func (s *ModelSettings) wait(ctx context.Context, version string, why error) time.Duration {
	if version != s.trying && ctx.Err() == nil {
		s.trying, s.pause = version, 0
		s.node.cfg.Log.Warn("model settings wait for their server", slog.String("version", version), slog.Any("error", why))
	}
	s.node.rollouts.TellWait(version + " waits: " + why.Error())
	s.pause = min(max(2*s.pause, firstTrialPause), maxTrialPause)
	return s.pause
}

// use puts the last of some versions in force, and keeps them for the next start. A call after an error does what is left.
func (s *ModelSettings) use(ctx context.Context, worked rollout.Worked) error {
	if next := worked.InForce(); next != s.worked.InForce() {
		values, err := modelserver.ParseValues(next.Text)
		if err != nil {
			return err
		}
		if err := s.servers.UseModels(ctx, values); err != nil {
			return err
		}
		s.node.cfg.Log.Info("model settings taken over", slog.String("version", cmp.Or(next.ID, "none")))
	}
	s.worked = worked
	if slices.Equal(worked, s.stored) {
		return nil
	}
	if err := s.node.rollouts.KeepWorked(ctx, s.space, worked); err != nil {
		return err
	}
	s.stored = worked
	return nil
}
