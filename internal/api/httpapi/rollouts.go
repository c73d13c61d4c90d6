package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/api/httpapi/stream"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/rollout/fedavg"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

const (
	rolloutsPath = route.SpacePath + "/rollouts"
	rolloutPath  = rolloutsPath + "/{rollout}"
)

type (
	startSchema struct {
		Content any            `json:"content" doc:"any JSON, or parts with a file of the session rollout:NAME"`
		Steps   []rollout.Step `json:"steps,omitempty" doc:"absent: 10 % for 10m, 50 % for 30m, 100 % for 30m"`
		Bad     *int           `json:"bad,omitempty" doc:"percent of the edges in the share that may refuse the version; absent: 2"`
		Heard   *int           `json:"heard,omitempty" doc:"percent of the edges in the share, attached or not, that must say that it is good; absent: 80"`
		Silent  bool           `json:"silent,omitempty" doc:"applications say nothing: only time counts"`
		Learn   *rollout.Learn `json:"learn,omitempty" doc:"edges train the version, and the mean of their updates is the next one"`
		Again   bool           `json:"again,omitempty" doc:"start although it is the newest version already"`
	}
	steerSchema struct {
		Back   string `json:"back,omitempty" doc:"why the newest version is taken back everywhere"`
		Paused *bool  `json:"paused,omitempty" doc:"the newest version stays at its share"`
	}
	rolloutsAnswer struct {
		Rollouts []service.Rollout `json:"rollouts"`
	}
	judgedAnswer struct {
		Counts bool `json:"counts" doc:"false: the node uses another version by now"`
	}
	versionAnswer struct {
		Version string          `json:"version"`
		Content json.RawMessage `json:"content"`
		Since   time.Time       `json:"started_at"`
	}
)

func (a *api) rolloutRoutes() []route.Route {
	return []route.Route{
		{Method: http.MethodGet, Path: "/v1/rollouts", Name: "list-all-rollouts", Summary: "List the rollouts of all spaces, without their edges",
			Query: []string{"limit", "after"}, Answer: rolloutsPage{}, Status: 200, Scope: access.ToEnter, Serve: a.listAllRollouts},
		{Method: http.MethodGet, Path: rolloutsPath, Name: "list-rollouts", Summary: "List the rollouts of a space, and how far they went",
			Answer: rolloutsAnswer{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.listRollouts)},
		{Method: http.MethodGet, Path: rolloutPath, Name: "get-rollout", Summary: "Show how far a rollout went",
			Answer: service.Rollout{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.showRollout)},
		{Method: http.MethodPut, Path: rolloutPath, Name: "start-rollout",
			Summary: "Roll out a version to a share of the edges, then to all; nothing happens if it is the newest one",
			Body:    startSchema{}, Answer: service.Rollout{}, Status: 200, Scope: access.ToSteer, Write: true, Serve: withTarget(a.startRollout)},
		{Method: http.MethodPatch, Path: rolloutPath, Name: "steer-rollout", Summary: "Roll back or pause the newest version",
			Body: steerSchema{}, Answer: service.Rollout{}, Status: 200, Scope: access.ToSteer, Write: true, Serve: withTarget(a.steerRollout)},
		{Method: http.MethodGet, Path: rolloutPath + "/version", Name: "get-rollout-version",
			Summary: "Give an application the version to use at this node, or wait for another one than If-None-Match",
			Query:   []string{"wait"}, Answer: versionAnswer{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.rolloutVersion)},
		{Method: http.MethodPost, Path: rolloutPath + "/health", Name: "judge-rollout-version",
			Summary: "Say whether the version works here; if not, this node goes back at once",
			Body:    service.Judgement{}, Answer: judgedAnswer{}, Status: 200, Scope: access.ToJudge, Serve: withTarget(a.judgeVersion)},
		{Method: http.MethodPost, Path: rolloutPath + "/updates", Name: "send-rollout-update",
			Summary: "Send what was learned here from a version, as safetensors; the mean of all updates is the next version",
			Query:   []string{"base", "examples"}, File: true, Answer: judgedAnswer{}, Status: 200, Scope: access.ToSteer, Serve: a.learn},
	}
}

func (a *api) listRollouts(w http.ResponseWriter, r *http.Request, space, _ string) error {
	names, err := a.rollouts.Names(r.Context(), space)
	if err != nil {
		return err
	}
	out := rolloutsAnswer{Rollouts: []service.Rollout{}}
	for _, id := range names {
		shown, err := a.rollouts.Rollout(r.Context(), space, id)
		if isRemoved(err) {
			continue
		}
		if err != nil {
			return err
		}
		out.Rollouts = append(out.Rollouts, shown)
	}
	return exchange.Reply(w, http.StatusOK, &out)
}

func (a *api) showRollout(w http.ResponseWriter, r *http.Request, space, id string) error {
	shown, err := a.rollouts.Rollout(r.Context(), space, id)
	if err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, &shown)
}

// rolloutVersion gives an application the version to use. It waits for another one than the client has.
func (a *api) rolloutVersion(w http.ResponseWriter, r *http.Request, space, id string) error {
	q := parse.NewQuery(r)
	wait := q.Wait()
	if q.Err != nil {
		return q.Err
	}
	moved := lifecycle.NewBell()
	if wait > 0 {
		leave, err := stream.Enter(w, r, a.hub)
		if err != nil {
			return err
		}
		defer leave()
		if err := exchange.ExtendDeadlines(w, wait); err != nil {
			return err
		}
		defer a.svc.Follow(space, id, moved.Ring)()
	}
	late := time.NewTimer(wait)
	defer late.Stop()
	for {
		m, err := a.rollouts.UseVersion(r.Context(), space, id)
		if err != nil && (wait == 0 || !errors.Is(err, session.ErrNoSession)) {
			return err
		}
		over := wait == 0
		if m != nil && (!a.has(r, m.ID) || over) {
			if a.unchanged(w, r, &m.ID) {
				return nil
			}
			return exchange.Reply(w, http.StatusOK, &versionAnswer{m.ID, m.Content, m.At})
		}
		if over {
			return problem.New("not_found", "no version of %s has come to this node", r.PathValue("rollout"))
		}
		select {
		case <-moved:
		case <-late.C:
			wait = 0
		case <-r.Context().Done():
			return r.Context().Err()
		}
	}
}

func (a *api) judgeVersion(w http.ResponseWriter, r *http.Request, space, id string) error {
	body, err := exchange.ReadBody(w, r)
	if err != nil {
		return err
	}
	var j service.Judgement
	said := false
	err = parse.Object(body, func(rd parse.Reader, name string, v []byte) (err error) {
		switch name {
		case "version":
			j.Version, err = rd.String(v, name)
		case "ok":
			j.OK, err = rd.Bool(v, name)
			said = true
		case "why":
			j.Why, err = rd.String(v, name)
		default:
			err = parse.UnknownField(name)
		}
		return err
	})
	switch {
	case err != nil:
		return err
	case j.Version == "":
		return problem.New("invalid_body", "version is missing").At("version")
	case !said:
		return problem.New("invalid_body", "ok is missing").At("ok")
	}
	counts, err := a.rollouts.JudgeVersion(r.Context(), space, id, j)
	if err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, &judgedAnswer{counts})
}

// learn takes an update of a model.
func (a *api) learn(w http.ResponseWriter, r *http.Request) error {
	space, id, err := a.enterFiles(w, r)
	if err != nil {
		return err
	}
	q := parse.NewQuery(r)
	base := q.String("base")
	examples, err := strconv.ParseUint(q.Values.Get("examples"), 10, 40)
	if err != nil || examples == 0 {
		q.Fail("examples", "how many examples the update rests on")
	}
	if base == "" {
		q.Fail("base", "the version that was trained")
	}
	if q.Err != nil {
		return q.Err
	}
	trains, err := a.rollouts.Trains(r.Context(), space, id, base)
	if err != nil {
		return err
	}
	if !trains {
		w.Header().Set("Connection", "close") // rather than read what does not count
		return exchange.Reply(w, http.StatusOK, &judgedAnswer{false})
	}
	if r.ContentLength > fedavg.MaxBytes {
		w.Header().Set("Connection", "close")
		return problem.New("file_too_large", "a model may be %d bytes", fedavg.MaxBytes).WithLimit(fedavg.MaxBytes)
	}
	content, err := exchange.ReadAll(io.LimitReader(exchange.Upload(w, r), fedavg.MaxBytes+1), r.ContentLength, exchange.AccountOf(w).Hold.Stretch)
	if errors.Is(err, refusal.ErrMemoryShare) {
		w.Header().Set("Connection", "close")
		return err
	}
	if err != nil {
		return problem.New("invalid_body", "the body ended early")
	}
	counts, err := a.rollouts.Learn(r.Context(), space, id, base, examples, content)
	if errors.Is(err, fedavg.ErrModel) {
		return problem.New("invalid_body", "%v", err)
	}
	if err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, &judgedAnswer{counts})
}

// errNewest says that a version is the newest one already.
var errNewest = errors.New("it is the newest version")

// startRollout writes a version, unless it is the newest one already: so a pipeline may say the same each time.
func (a *api) startRollout(w http.ResponseWriter, r *http.Request, space, id string) error {
	known, err := a.rollouts.Rollout(r.Context(), space, id)
	missing := errors.Is(err, session.ErrNoSession) || isRemoved(err)
	if err != nil && !missing {
		return err
	}
	_, err = a.write(w, r, func(b []byte, cmd *session.Command) (session.Action, error) {
		plan, content, again, err := readStart(b)
		if err != nil {
			return nil, err
		}
		if called(r) == rollout.Prefix+rollout.Models {
			if _, err := modelserver.ParseValues(modelserver.ValuesText(content)); err != nil {
				return nil, problem.New("invalid_body", "%v", err).At("content")
			}
		}
		if missing {
			open := session.Command{Space: space, Session: id, Actor: cmd.Actor, Subject: cmd.Subject, Do: session.OpenSession{Order: session.Chat, Renew: true}}
			if _, err := a.svc.WriteRollout(r.Context(), open, ""); err != nil {
				return nil, err
			}
			if cmd.Session, err = a.svc.Locate(r.Context(), space, called(r)); err != nil { // it was erased before
				return nil, err
			}
			id = cmd.Session
		}
		if len(known.Versions) > 0 && !again {
			newest, started := &known.Versions[0], known.Versions[0].ID
			if newest.Learned != nil {
				started = newest.Learned.Start
			}
			if strings.HasPrefix(started, service.VersionID(content)) && reflect.DeepEqual(newest.Plan, plan) {
				return nil, errNewest
			}
		}
		name, err := service.FreeVersionID(content, func(name string) (bool, error) { return a.svc.HasMessage(r.Context(), space, id, name) })
		if err != nil {
			return nil, err
		}
		metadata, err := json.Marshal(plan)
		return session.Append{Messages: []session.Draft{{ID: name, Role: "system", Content: content, Metadata: metadata}}}, err
	})
	if err != nil && !errors.Is(err, errNewest) {
		return err
	}
	return a.showRollout(w, r, space, id)
}

// steerRollout changes what becomes of the newest version.
func (a *api) steerRollout(w http.ResponseWriter, r *http.Request, space, id string) error {
	known, err := a.rollouts.Rollout(r.Context(), space, id)
	if err != nil {
		return err
	}
	_, err = a.write(w, r, func(b []byte, _ *session.Command) (session.Action, error) {
		var body steerSchema
		err := parse.Object(b, func(rd parse.Reader, name string, v []byte) (err error) {
			switch name {
			case "back":
				body.Back, err = rd.String(v, name)
			case "paused":
				paused := false
				paused, err = rd.Bool(v, name)
				body.Paused = &paused
			default:
				err = parse.UnknownField(name)
			}
			return err
		})
		switch {
		case err != nil:
			return nil, err
		case body.Back == "" && body.Paused == nil:
			return nil, problem.New("invalid_body", "want back or paused")
		case len(known.Versions) == 0:
			return nil, problem.New("not_found", "%s has no version", known.Name)
		}
		patch, err := json.Marshal(map[string]steerSchema{known.Versions[0].ID: body})
		return session.PatchContext{Patch: patch}, err
	})
	if err != nil {
		return err
	}
	return a.showRollout(w, r, space, id)
}

func readStart(b []byte) (plan rollout.Plan, content []byte, again bool, err error) {
	plan = rollout.DefaultPlan()
	err = parse.Object(b, func(rd parse.Reader, name string, v []byte) (err error) {
		var into any
		switch name {
		case "content":
			content, err = rd.Value(v, name)
			return err
		case "steps":
			plan.Steps, into = nil, &plan.Steps
		case "bad":
			into = &plan.Bad
		case "heard":
			into = &plan.Heard
		case "silent":
			into = &plan.Silent
		case "learn":
			into = &plan.Learn
		case "again":
			into = &again
		default:
			return parse.UnknownField(name)
		}
		if json.Unmarshal(v, into) != nil {
			return parse.WrongType(name, "as the description of the call says")
		}
		return nil
	})
	if err == nil && content == nil {
		err = problem.New("invalid_body", "content is missing").At("content")
	}
	if err == nil {
		if wrong := plan.Check(); wrong != nil {
			err = problem.New("invalid_body", "%v", wrong).At("steps")
		}
	}
	return plan, content, again, err
}

// noRollouts is for nodes without them.
type noRollouts struct{}

func (noRollouts) UseVersion(context.Context, string, string) (*session.Message, error) {
	return nil, session.ErrNoSession
}

func (noRollouts) JudgeVersion(context.Context, string, string, service.Judgement) (bool, error) {
	return false, session.ErrNoSession
}

func (noRollouts) Trains(context.Context, string, string, string) (bool, error) { return false, nil }

func (noRollouts) Learn(context.Context, string, string, string, uint64, []byte) (bool, error) {
	return false, session.ErrNoSession
}

func (noRollouts) Rollout(context.Context, string, string) (service.Rollout, error) {
	return service.Rollout{}, session.ErrNoSession
}

func (noRollouts) Names(context.Context, string) ([]string, error) { return nil, nil }
