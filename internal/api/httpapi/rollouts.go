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

	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/rollout/fedavg"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/internal/session"
)

const (
	rolloutsPath = spacePath + "/rollouts"
	rolloutPath  = rolloutsPath + "/{rollout}"
)

type (
	startSchema struct {
		Content any            `json:"content" doc:"any JSON, or parts with a file of the session rollout:NAME"`
		Steps   []rollout.Step `json:"steps,omitempty" doc:"absent: 10 % for 10m, 50 % for 30m, 100 % for 30m"`
		Bad     *int           `json:"bad,omitempty" doc:"percent of the edges in the share that may refuse the version; absent: 2"`
		Heard   *int           `json:"heard,omitempty" doc:"percent of the attached edges in the share that must say that it is good; absent: 80"`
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

func (a *api) rolloutRoutes() []route {
	return []route{
		{method: http.MethodGet, path: rolloutsPath, name: "list-rollouts", summary: "List the rollouts of a space, and how far they went",
			answer: rolloutsAnswer{}, status: 200, scope: toRead, serve: a.listRollouts},
		{method: http.MethodGet, path: rolloutPath, name: "get-rollout", summary: "Show how far a rollout went",
			answer: service.Rollout{}, status: 200, scope: toRead, serve: a.getRollout},
		{method: http.MethodPut, path: rolloutPath, name: "start-rollout",
			summary: "Have a new version go to a share of the edges, then to all; nothing happens if it is the newest one",
			body:    startSchema{}, answer: service.Rollout{}, status: 200, scope: toSteer, write: true, serve: a.startRollout},
		{method: http.MethodPatch, path: rolloutPath, name: "steer-rollout", summary: "Take the newest version back, or pause it",
			body: steerSchema{}, answer: service.Rollout{}, status: 200, scope: toSteer, write: true, serve: a.steerRollout},
		{method: http.MethodGet, path: rolloutPath + "/version", name: "get-rollout-version",
			summary: "Give an application the version to use at this node, or wait for another one than If-None-Match",
			query:   []string{"wait"}, answer: versionAnswer{}, status: 200, scope: toRead, serve: a.rolloutVersion},
		{method: http.MethodPost, path: rolloutPath + "/health", name: "judge-rollout-version",
			summary: "Say whether the version works here; if not, this node goes back at once",
			body:    service.Judgement{}, answer: judgedAnswer{}, status: 200, scope: toJudge, serve: a.judgeVersion},
		{method: http.MethodPost, path: rolloutPath + "/updates", name: "send-rollout-update",
			summary: "Send what was learned here from a version, as safetensors; the mean of all updates is the next version",
			query:   []string{"base", "examples"}, file: true, answer: judgedAnswer{}, status: 200, scope: toSteer, serve: a.learn},
	}
}

func (a *api) listRollouts(w http.ResponseWriter, r *http.Request) error {
	space, _, err := target(r)
	if err != nil {
		return err
	}
	names, err := a.rollouts.Names(r.Context(), space)
	if err != nil {
		return err
	}
	out := rolloutsAnswer{Rollouts: []service.Rollout{}}
	for _, id := range names {
		shown, err := a.rollouts.Rollout(r.Context(), space, id)
		if errors.Is(err, session.ErrSessionErased) || errors.Is(err, session.ErrSessionExpired) {
			continue
		}
		if err != nil {
			return err
		}
		out.Rollouts = append(out.Rollouts, shown)
	}
	return reply(w, http.StatusOK, &out)
}

func (a *api) getRollout(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	return a.showRollout(w, r, space, id)
}

func (a *api) showRollout(w http.ResponseWriter, r *http.Request, space, id string) error {
	shown, err := a.rollouts.Rollout(r.Context(), space, id)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, &shown)
}

// rolloutVersion gives an application the version to use. It waits for another one than the client has.
func (a *api) rolloutVersion(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	q := newQuery(r)
	wait := q.wait()
	if q.err != nil {
		return q.err
	}
	moved := make(chan struct{}, 1)
	if wait > 0 {
		leave, err := a.enter(w, r)
		if err != nil {
			return err
		}
		defer leave()
		if err := extendDeadlines(w, wait); err != nil {
			return err
		}
		defer a.svc.Follow(space, id, func() {
			select {
			case moved <- struct{}{}:
			default: // it looks again anyway
			}
		})()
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
			return reply(w, http.StatusOK, &versionAnswer{m.ID, m.Content, m.At})
		}
		if over {
			return problem("not_found", "no version of %s has come to this node", r.PathValue("rollout"))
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

func (a *api) judgeVersion(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	body, err := readBody(w, r)
	if err != nil {
		return err
	}
	var j service.Judgement
	said := false
	rd, err := newReader(body)
	if err != nil {
		return err
	}
	err = rd.members(body, "", func(name string, v []byte) (err error) {
		switch name {
		case "version":
			j.Version, err = rd.str(v, name)
		case "ok":
			j.OK, err = rd.boolean(v, name)
			said = true
		case "why":
			j.Why, err = rd.str(v, name)
		default:
			err = unknownField(name)
		}
		return err
	})
	switch {
	case err != nil:
		return err
	case j.Version == "":
		return problem("invalid_body", "version is missing").at("version")
	case !said:
		return problem("invalid_body", "ok is missing").at("ok")
	}
	counts, err := a.rollouts.JudgeVersion(r.Context(), space, id, j)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, &judgedAnswer{counts})
}

// learn takes an update of a model.
func (a *api) learn(w http.ResponseWriter, r *http.Request) error {
	space, id, err := a.enterFiles(w, r)
	if err != nil {
		return err
	}
	q := newQuery(r)
	base := q.str("base")
	examples, err := strconv.ParseUint(q.values.Get("examples"), 10, 40)
	if err != nil || examples == 0 {
		q.fail("examples", "how many examples the update rests on")
	}
	if base == "" {
		q.fail("base", "the version that was trained")
	}
	if q.err != nil {
		return q.err
	}
	trains, err := a.rollouts.Trains(r.Context(), space, id, base)
	if err != nil {
		return err
	}
	if !trains {
		w.Header().Set("Connection", "close") // rather than read what does not count
		return reply(w, http.StatusOK, &judgedAnswer{false})
	}
	if r.ContentLength > fedavg.MaxBytes {
		w.Header().Set("Connection", "close")
		return problem("file_too_large", "a model may be %d bytes", fedavg.MaxBytes).limit(fedavg.MaxBytes)
	}
	content, err := readAll(io.LimitReader(body(w, r), fedavg.MaxBytes+1), r.ContentLength, accountOf(w).hold.Stretch)
	if errors.Is(err, refusal.ErrMemoryShare) {
		w.Header().Set("Connection", "close")
		return err
	}
	if err != nil {
		return problem("invalid_body", "the body ended early")
	}
	counts, err := a.rollouts.Learn(r.Context(), space, id, base, examples, content)
	if errors.Is(err, fedavg.ErrModel) {
		return problem("invalid_body", "%v", err)
	}
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, &judgedAnswer{counts})
}

// errNewest says that a version is the newest one already.
var errNewest = errors.New("it is the newest version")

// startRollout writes a version, unless it is the newest one already: so a pipeline may say the same each time.
func (a *api) startRollout(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	known, err := a.rollouts.Rollout(r.Context(), space, id)
	missing := errors.Is(err, session.ErrNoSession) || errors.Is(err, session.ErrSessionErased) || errors.Is(err, session.ErrSessionExpired)
	if err != nil && !missing {
		return err
	}
	_, err = a.write(w, r, func(b []byte, cmd *session.Command) (session.Action, error) {
		plan, content, again, err := readStart(b)
		if err != nil {
			return nil, err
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
func (a *api) steerRollout(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	known, err := a.rollouts.Rollout(r.Context(), space, id)
	if err != nil {
		return err
	}
	_, err = a.write(w, r, func(b []byte, _ *session.Command) (session.Action, error) {
		var body steerSchema
		rd, err := newReader(b)
		if err != nil {
			return nil, err
		}
		err = rd.members(b, "", func(name string, v []byte) (err error) {
			switch name {
			case "back":
				body.Back, err = rd.str(v, name)
			case "paused":
				paused := false
				paused, err = rd.boolean(v, name)
				body.Paused = &paused
			default:
				err = unknownField(name)
			}
			return err
		})
		switch {
		case err != nil:
			return nil, err
		case body.Back == "" && body.Paused == nil:
			return nil, problem("invalid_body", "want back or paused")
		case len(known.Versions) == 0:
			return nil, problem("not_found", "%s has no version", known.Name)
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
	rd, err := newReader(b)
	if err != nil {
		return plan, nil, false, err
	}
	err = rd.members(b, "", func(name string, v []byte) (err error) {
		var into any
		switch name {
		case "content":
			content, err = rd.value(v, name)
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
			return unknownField(name)
		}
		if json.Unmarshal(v, into) != nil {
			return wrongType(name, "as the description of the call says")
		}
		return nil
	})
	if err == nil && content == nil {
		err = problem("invalid_body", "content is missing").at("content")
	}
	if err == nil {
		if wrong := plan.Check(); wrong != nil {
			err = problem("invalid_body", "%v", wrong).at("steps")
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
