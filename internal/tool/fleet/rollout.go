package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/tool/fleet/light"
)

// The light shops and the remote real shop use two rollouts.
const (
	judgedRollout = "prompt" // all shops get a version in the evening, and one refuses it
	trialRollout  = "prices" // a version starts at night, for a share of the shops
	trialPercent  = 10
	badPercent    = 25
)

func rolloutPath(name string) string { return "/v1/spaces/" + light.FleetSpace + "/rollouts/" + name }

// users returns how many shops use the rollouts.
func (s *stage) users() int { return len(s.lights) + 1 }

// rollOut lets all users but one sleep through a night. The share of one rollout and the verdict of the other must count
// them all. The shop that stays awake is the last in the trial's order, and the only one that refuses the other version.
func (s *stage) rollOut(ctx context.Context) (err error) {
	for _, name := range []string{judgedRollout, trialRollout} {
		if _, err := s.giveToAll(ctx, name, "100:1s"); err != nil {
			return err
		}
	}
	_, err = s.reals[0].api.Session(light.FleetSpace, "forged").Open(ctx, client.Opening{})
	refusal, refused := errors.AsType[*client.Problem](err)
	s.check(refused && refusal.Status == http.StatusForbidden, "a shop's write to %s gets: %v", light.FleetSpace, err)
	judged, err := s.giveToAll(ctx, judgedRollout, "100:24h")
	if err != nil {
		return err
	}
	awake := slices.MaxFunc(s.lights, func(a, b *light.Edge) int { return cmp.Compare(a.Place(trialRollout), b.Place(trialRollout)) })
	if err := s.whileOff(ctx, s.remote(), func() error { return s.passNight(ctx, awake) }); err != nil {
		return err
	}
	if err := s.wakeLights(awake); err != nil {
		return err
	}
	if err := s.settle(ctx); err != nil {
		return err
	}
	if err := s.checkVerdict(ctx, "in the morning"); err != nil {
		return err
	}
	if err := s.checkTrial(ctx); err != nil {
		return err
	}
	return s.refuseWidely(ctx, judged)
}

// giveToAll starts a version, and waits until the core has heard from each user that it is good.
func (s *stage) giveToAll(ctx context.Context, name, steps string) (version string, err error) {
	version, err = s.startVersion(ctx, name, steps)
	if err != nil {
		return "", err
	}
	return version, s.await(ctx, "all shops have called a version of "+name+" good", func(ctx context.Context) error {
		if _, err := s.remote().useVersion(ctx, name); err != nil {
			return err
		}
		shown, err := s.cores[0].rollout(ctx, name)
		if err != nil {
			return err
		}
		good := countFunc(shown.Edges, func(e service.RolloutEdge) bool { return e.Version == version && e.OK })
		if good != s.users() {
			return fmt.Errorf("%d of %d have", good, s.users())
		}
		return nil
	})
}

// startVersion starts a new version at the core, and waits until its first step has begun.
func (s *stage) startVersion(ctx context.Context, name, steps string) (version string, err error) {
	file := filepath.Join(s.dir, name+".txt")
	if err := os.WriteFile(file, []byte(light.Text()), 0o600); err != nil {
		return "", err
	}
	err = s.administer(ctx, s.cores[0], "rollout", "start", name, file, "--space", light.FleetSpace, "--steps", steps, "--bad", fmt.Sprint(badPercent))
	if err != nil {
		return "", err
	}
	err = s.awaitNewest(ctx, name, "has begun", func(v service.RolloutVersion) bool {
		version = v.ID
		return v.Since != nil
	})
	return version, err
}

// passNight switches the light shops off, except one. When the core takes them for absent, that shop refuses its version, and
// the trial starts.
func (s *stage) passNight(ctx context.Context, awake *light.Edge) error {
	for _, shop := range s.lights {
		if shop != awake {
			shop.SwitchOff()
		}
	}
	for _, core := range s.cores { // any of them may decide
		err := s.await(ctx, core.name()+" takes the sleeping shops for absent", func(ctx context.Context) error {
			shown, err := core.rollout(ctx, trialRollout)
			if here := countFunc(shown.Edges, func(e service.RolloutEdge) bool { return e.Here }); err == nil && here != 1 {
				return fmt.Errorf("%d count as present", here)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	if err := awake.Refuse(judgedRollout); err != nil {
		return err
	}
	if err := s.checkVerdict(ctx, "at night"); err != nil {
		return err
	}
	var err error
	s.trial, err = s.startVersion(ctx, trialRollout, fmt.Sprintf("%d:24h,100:24h", trialPercent))
	return err
}

// wakeLights starts all light shops again but the one that is awake.
func (s *stage) wakeLights(awake *light.Edge) error {
	s.present().disturbed = time.Now()
	return s.paused(func() (err error) {
		for i, shop := range s.lights {
			if shop == awake {
				continue
			}
			s.lights[i], err = shop.Restart(0)
			if err != nil {
				return err
			}
			s.background(s.lights[i].Run)
		}
		return nil
	})
}

// checkVerdict checks that the one refusal counts as one of all users, and so has not taken the version back.
func (s *stage) checkVerdict(ctx context.Context, when string) error {
	var v service.RolloutVersion
	err := s.awaitNewest(ctx, judgedRollout, "has a refusal", func(newest service.RolloutVersion) bool {
		v = newest
		return v.Count != nil && v.Count.Refused > 0
	})
	if err != nil {
		return err
	}
	s.check(v.State == "running" && v.Count.Edges == s.users() && v.Count.Refused == 1 && v.Count.Good == s.users()-1,
		"%s, %s is %s, with %d refusals and %d approvals of %d shops; want it running, with one refusal of %d",
		when, judgedRollout, v.State, v.Count.Refused, v.Count.Good, v.Count.Edges, s.users())
	return nil
}

// checkTrial checks how many shops use the version of the trial, and that the core names exactly those. The shop that
// was awake may have it as a substitute.
func (s *stage) checkTrial(ctx context.Context) error {
	var trying []string
	err := s.await(ctx, "the core names the shops of the trial", func(ctx context.Context) error {
		version, err := s.remote().useVersion(ctx, trialRollout)
		if err != nil {
			return err
		}
		trying = nil
		if version == s.trial {
			trying = append(trying, s.remote().name())
		}
		for _, shop := range s.lights {
			if shop.Version(trialRollout) == s.trial {
				trying = append(trying, shop.Name())
			}
		}
		shown, err := s.cores[0].rollout(ctx, trialRollout)
		if err != nil {
			return err
		}
		return namesExactly(shown.Edges, s.trial, trying, s.users())
	})
	if err != nil {
		return err
	}
	share := (s.users()*trialPercent + 99) / 100
	s.check(len(trying) == share || len(trying) == share+1, "%d of %d shops use the version that started at %d %%; want %d, and at most one substitute",
		len(trying), s.users(), trialPercent, share)
	return nil
}

// namesExactly returns an error unless a list has so many edges, and gives a version to exactly the named ones.
func namesExactly(edges []service.RolloutEdge, version string, names []string, users int) error {
	if len(edges) != users {
		return fmt.Errorf("it lists %d of %d shops", len(edges), users)
	}
	for _, e := range edges {
		if uses := slices.Contains(names, e.Node); uses != (e.Version == version) {
			return fmt.Errorf("it lists %s with the version %q; the shop uses %s: %v", e.Node, e.Version, version, uses)
		}
	}
	return nil
}

// refuseWidely has too many shops refuse a version. All shops must then leave it.
func (s *stage) refuseWidely(ctx context.Context, version string) error {
	uses := func(shop *light.Edge) bool { return shop.Version(judgedRollout) == version }
	for _, shop := range s.lights[:s.users()*badPercent/100+1] {
		if !uses(shop) {
			continue
		}
		if err := shop.Refuse(judgedRollout); err != nil {
			return err
		}
	}
	err := s.await(ctx, "all shops have left the refused version", func(ctx context.Context) error {
		remote, err := s.remote().useVersion(ctx, judgedRollout)
		if left := countFunc(s.lights, uses); err == nil && (left > 0 || remote == version) {
			return fmt.Errorf("%d light shops use it, and %s uses %s", left, s.remote().name(), remote)
		}
		return err
	})
	if err != nil {
		return err
	}
	s.note("ok: when more than %d %% of all shops had refused %s, all went back", badPercent, judgedRollout)
	return s.settle(ctx)
}

// awaitNewest waits until the newest version of a rollout is as wanted at a core node.
func (s *stage) awaitNewest(ctx context.Context, name, what string, wanted func(service.RolloutVersion) bool) error {
	return s.await(ctx, "the newest version of "+name+" "+what, func(ctx context.Context) error {
		shown, err := s.cores[0].rollout(ctx, name)
		if err == nil && (len(shown.Versions) == 0 || !wanted(shown.Versions[0])) {
			return fmt.Errorf("the versions are %+v", shown.Versions)
		}
		return err
	})
}

func (n *node) rollout(ctx context.Context, name string) (shown service.Rollout, err error) {
	body, err := n.get(ctx, rolloutPath(name))
	if err != nil {
		return shown, err
	}
	err = json.Unmarshal([]byte(body), &shown)
	return shown, err
}

// useVersion acts as the application of a real shop: it asks for its version, and calls that good.
func (n *node) useVersion(ctx context.Context, name string) (string, error) {
	body, err := n.get(ctx, rolloutPath(name)+"/version")
	if err != nil {
		return "", err
	}
	var given struct{ Version string }
	if err := json.Unmarshal([]byte(body), &given); err != nil {
		return "", err
	}
	verdict := strings.NewReader(fmt.Sprintf(`{"version": %q, "ok": true}`, given.Version))
	_, err = n.call(ctx, http.MethodPost, rolloutPath(name)+"/health", "", verdict, http.StatusOK)
	return given.Version, err
}

// fleetOps returns how many ops of the read-only space each of the nodes holds.
func fleetOps(ctx context.Context, nodes []*node) ([]uint64, error) {
	ops := make([]uint64, len(nodes))
	for i, n := range nodes {
		status, err := n.status(ctx)
		if err != nil {
			return nil, err
		}
		for _, space := range status.Spaces {
			if space.Space == light.FleetSpace {
				ops[i] = space.Ops
			}
		}
	}
	return ops, nil
}

// awaitFleetSpace waits until some real nodes and all light shops hold the same number of ops of the read-only space.
func (s *stage) awaitFleetSpace(ctx context.Context, nodes []*node) error {
	return s.await(ctx, "all hold the same ops of "+light.FleetSpace, func(ctx context.Context) error {
		ops, err := fleetOps(ctx, nodes)
		if err != nil {
			return err
		}
		differ := countFunc(s.lights, func(shop *light.Edge) bool { return shop.FleetOps() != ops[0] })
		if differ > 0 || slices.Min(ops) != slices.Max(ops) {
			return fmt.Errorf("the real nodes hold %v, and %d light shops differ from the first", ops, differ)
		}
		return nil
	})
}

func countFunc[T any](list []T, counts func(T) bool) (n int) {
	for _, item := range list {
		if counts(item) {
			n++
		}
	}
	return n
}
