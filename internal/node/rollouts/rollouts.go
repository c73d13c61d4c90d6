// Package rollouts runs the rollouts of a node. At an edge it tells applications which version to use, and takes their
// verdicts and what they have learned. At a core node it moves versions on or takes them back by what the edges report,
// and averages the edges' updates into the next version of a model.
//
// The rules are in the pure packages rollout and fedavg. This package reads and writes the sessions, and keeps the time.
package rollouts

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// Node is what a [Manager] needs of the node. A rollout is a session, which it reads and writes as a client does.
type Node interface {
	// IsCore reports whether this is a core node. Only those decide about rollouts.
	IsCore() bool
	// RolloutReports returns what a core node knows of the edges.
	RolloutReports() []service.RolloutReport
	Write(ctx context.Context, cmd session.Command, level service.Durability) (service.Answer, error)
	Messages(ctx context.Context, space, id string, q service.MessageQuery) (page []session.Message, next string, err error)
	MessageByID(ctx context.Context, space, id, message string) (session.Message, error)
	HasMessage(space, id, message string) (bool, error)

	// View reads the store. Show reads what clients see, which includes sessions that are here ahead of their space.
	View(read func(session.Reader) error) error
	Show(ctx context.Context, read func(session.Reader) error) error
	// Update runs do in the next commit.
	Update(ctx context.Context, do func(session.Tx) error) error
	// StoredSpaces includes the spaces that clients cannot use here.
	StoredSpaces() ([]string, error)
	// Carried returns an error for a space that clients cannot use here.
	Carried(space string) error
	// Notify wakes the followers of a session.
	Notify(space, id string)
	// Wall returns the corrected time.
	Wall() time.Time
}

// Files stores and reads models.
type Files interface {
	PutFile(ctx context.Context, space, id string, from io.Reader, want string) (service.File, error)
	OpenFile(ctx context.Context, space, id, name string) (service.FileContent, error)
}

// Manager decides which versions the applications of this node use. It implements [service.Rollouts].
type Manager struct {
	name  string // of the node
	node  Node
	files Files
	log   *slog.Logger

	mu    sync.Mutex // guards what follows
	used  map[topic]*rolloutUse
	known map[topic]time.Time // all that are here, and when they are to be looked at; at a core node

	modelSpace string // in which the node follows the rollout [rollout.Models]; empty: none
	modelWait  string // see [Manager.TellWait]

	learning sync.WaitGroup
	busy     atomic.Bool      // a round of learning is averaged
	tidied   map[topic]string // version up to which old updates are gone; of the round under way

	moved lifecycle.Bell // has a value when the core is to hear of something
}

// topic names the session of a rollout.
type topic struct{ space, session string }

// rolloutUse is a rollout that applications of this node use.
type rolloutUse struct {
	own       rollout.Own
	asked     bool          // an application has asked since the start
	savedIdle time.Duration // own.Idle in the store
	list      []rollout.Version
}

// ask notes that an application uses the rollout. It needs r.mu.
func (r *Manager) ask(use *rolloutUse) {
	if !use.asked || !use.own.InUse() {
		r.moved.Ring()
	}
	use.asked, use.own.Idle = true, 0
}

// Open reads which versions the applications of the named node used in its last run.
func Open(name string, n Node, files Files, log *slog.Logger) (*Manager, error) {
	r := &Manager{name: name, node: n, files: files, log: log, moved: lifecycle.NewBell(),
		used: make(map[topic]*rolloutUse), known: make(map[topic]time.Time), tidied: make(map[topic]string)}
	return r, n.View(func(v session.Reader) error {
		return rollout.Kept(v, func(space, id string, own rollout.Own) {
			r.used[topic{space, id}] = &rolloutUse{own: own, savedIdle: own.Idle}
		})
	})
}

// versions reads a rollout; see [rollout.Load].
func (r *Manager) versions(ctx context.Context, at topic) (list []rollout.Version, old []string, err error) {
	if err := r.node.Carried(at.space); err != nil {
		return nil, nil, err
	}
	err = r.node.Show(ctx, func(v session.Reader) (err error) {
		list, old, err = rollout.Load(v, at.space, at.session)
		return err
	})
	return list, old, err
}

// name is by which a rollout places nodes, also after it was erased and started again.
func (at topic) name() string { return at.space + "/" + rollout.Prefix + at.rollout() }

// rollout is its name for people.
func (at topic) rollout() string {
	name, _ := session.NameOf(at.session)
	return strings.TrimPrefix(name, rollout.Prefix)
}

// place is the node's name if it takes part: core nodes use complete versions only.
func (r *Manager) place() string {
	if r.node.IsCore() {
		return ""
	}
	return r.name
}

// use gives what is remembered of a rollout, with its versions as they are now.
func (r *Manager) use(ctx context.Context, at topic) (*rolloutUse, error) {
	list, _, err := r.versions(ctx, at)
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	use := r.entry(at)
	use.list = list
	r.ask(use)
	return use, nil
}

// UseVersion implements [service.Rollouts].
func (r *Manager) UseVersion(ctx context.Context, space, id string) (*session.Message, error) {
	at := topic{space, id}
	use, err := r.use(ctx, at)
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	reviewed := use.own.Review(use.list)
	v := rollout.Using(at.name(), r.place(), use.list, use.own.Has)
	moved := use.own.Give(v)
	r.mu.Unlock()
	if moved || reviewed {
		if err := r.keep(ctx, at); err != nil {
			return nil, err
		}
	}
	if v == nil {
		return nil, nil
	}
	m, err := r.node.MessageByID(ctx, space, id, v.ID)
	return &m, err
}

// keep writes down what is remembered of a rollout, and has the core told.
func (r *Manager) keep(ctx context.Context, at topic) error {
	r.moved.Ring()
	return r.save(ctx, at)
}

// save writes down what is remembered of a rollout. It reads that inside the commit, so that an older state cannot
// overwrite a newer one.
func (r *Manager) save(ctx context.Context, at topic) error {
	return r.node.Update(ctx, func(tx session.Tx) error {
		r.mu.Lock()
		own := r.used[at].own
		r.used[at].savedIdle = own.Idle
		r.mu.Unlock()
		return own.Keep(tx, at.space, at.session)
	})
}

// JudgeVersion implements [service.Rollouts].
func (r *Manager) JudgeVersion(ctx context.Context, space, id string, j service.Judgement) (bool, error) {
	at := topic{space, id}
	r.mu.Lock()
	use := r.used[at]
	counts := use != nil && use.own.Judge(j.Version, j.OK, shorten(j.Why))
	if counts {
		r.ask(use)
	}
	r.mu.Unlock()
	if !counts {
		return false, nil
	}
	if !j.OK {
		r.log.Warn("application refuses a version", slog.String("space", space), slog.String("rollout", at.rollout()),
			slog.String("version", j.Version), slog.String("why", j.Why))
	}
	defer r.node.Notify(space, id) // another version may be used from now on
	return true, r.keep(ctx, at)
}

func shorten(s string) string { return strings.ToValidUTF8(s[:min(len(s), protocol.MaxNameBytes)], "") }

// Run refuses versions of which applications say nothing in time, until ctx ends.
func (r *Manager) Run(ctx context.Context) error {
	last, saved := time.Now(), time.Now()
	return lifecycle.Every(ctx, time.Second, func() {
		waited := time.Since(last)
		last = last.Add(waited)
		if last.Sub(saved) > waitsSaved {
			saved = last
			r.saveWaits(ctx)
		}
		for at, version := range r.overdue(waited) {
			j := service.Judgement{Version: version, Why: "the application has not said that it is good"}
			if _, err := r.JudgeVersion(ctx, at.space, at.session, j); err != nil && ctx.Err() == nil {
				r.log.Warn("refusal of a version not kept", slog.Any("error", err))
			}
		}
	})
}

// waitsSaved is how often it is written down for how long nothing was said of a version: one that has the machine
// restart again and again must be refused in the end.
const waitsSaved = time.Minute

// idleSaved is by how much the stored [rollout.Own.Idle] may be wrong.
const idleSaved = time.Hour

func (r *Manager) saveWaits(ctx context.Context) {
	r.mu.Lock()
	var open []topic
	for at, use := range r.used {
		unjudged := use.own.Version != "" && !use.own.Good && use.asked
		if unjudged || (use.own.Idle-use.savedIdle).Abs() >= idleSaved {
			open = append(open, at)
		}
	}
	r.mu.Unlock()
	for _, at := range open {
		if err := r.save(ctx, at); err != nil && ctx.Err() == nil {
			r.log.Warn("what applications use is not kept", slog.Any("error", err))
		}
	}
}

// overdue notes that time has passed, and gives the versions that nobody vouched for in time.
func (r *Manager) overdue(waited time.Duration) map[topic]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	over := make(map[topic]string)
	for at, use := range r.used {
		use.own.Idle = min(use.own.Idle+waited, rollout.LongAbsence)
		if at.rollout() == rollout.Models { // the node itself judges it, and an absent model server is no fault of a version
			continue
		}
		use.own.Waited += waited
		i := slices.IndexFunc(use.list, func(v rollout.Version) bool { return v.ID == use.own.Version })
		if i >= 0 && use.own.Overdue(&use.list[i]) {
			over[at] = use.own.Version
		}
	}
	return over
}

// Moved has a value when there is news in [Manager.InUse].
func (r *Manager) Moved() <-chan struct{} { return r.moved }

// InUse says which versions the applications of this node use, for the core. If a report has no room for all rollouts, it has
// those that were used last.
func (r *Manager) InUse() []protocol.RolloutUse {
	list := slices.DeleteFunc(r.usedLastFirst(), func(u protocol.RolloutUse) bool { return r.node.Carried(u.Space) != nil })
	list = list[:min(len(list), protocol.MaxRollouts)]
	slices.SortFunc(list, compareUses)
	return list
}

func compareUses(a, b protocol.RolloutUse) int {
	return cmp.Or(cmp.Compare(a.Space, b.Space), cmp.Compare(a.Session, b.Session))
}

// usedLastFirst lists the rollouts that are in use, also those that were asked for before the node's start.
func (r *Manager) usedLastFirst() []protocol.RolloutUse {
	r.mu.Lock()
	defer r.mu.Unlock()
	var list []protocol.RolloutUse
	for at, use := range r.used {
		models := at.rollout() == rollout.Models
		if !use.own.InUse() || models && at.space != r.modelSpace {
			continue
		}
		told := protocol.RolloutUse{Space: at.space, Session: at.session, Version: use.own.Version, Good: use.own.Good, Why: use.own.Why}
		if n := len(use.own.Refused); n > 0 {
			told.Refused = use.own.Refused[n-1]
		}
		n := len(use.list)
		newestRefused := n > 0 && use.list[n-1].Back == "" && use.own.Has(use.list[n-1].ID)
		if newestRefused { // the core decides about the newest
			told.Refused = use.list[n-1].ID
		}
		if models {
			told = r.inForce(told, newestRefused)
		}
		list = append(list, told)
	}
	idle := func(u protocol.RolloutUse) time.Duration { return r.used[topic{u.Space, u.Session}].own.Idle }
	slices.SortFunc(list, func(a, b protocol.RolloutUse) int { return cmp.Or(cmp.Compare(idle(a), idle(b)), compareUses(a, b)) })
	return list
}

// Rollout implements [service.Rollouts].
func (r *Manager) Rollout(ctx context.Context, space, id string) (service.Rollout, error) {
	at := topic{space, id}
	list, _, err := r.versions(ctx, at)
	if err != nil {
		return service.Rollout{}, err
	}
	all := r.node.RolloutReports()
	if !r.node.IsCore() {
		all = []service.RolloutReport{{Node: r.name, Here: true, Uses: r.InUse()}}
	}
	edges, others := fleetOf(all).edges(at), 0
	if r.node.IsCore() && at.rollout() == rollout.Models {
		others = countOthers(all, edges)
	}
	return service.RolloutOf(at.name(), at.rollout(), list, edges, r.node.IsCore(), others), nil
}

const namesPage = 64

// Names implements [service.Rollouts].
func (r *Manager) Names(_ context.Context, space string) ([]string, error) {
	if err := r.node.Carried(space); err != nil {
		return nil, err
	}
	return r.storedNames(space)
}

func (r *Manager) storedNames(space string) (names []string, err error) {
	err = r.node.View(func(v session.Reader) error {
		for _, first := range rollout.Stored {
			for after := first; ; {
				page, err := session.SessionNames(v, space, after, namesPage)
				page = slices.DeleteFunc(page, func(id string) bool { return !strings.HasPrefix(id, first) })
				names = append(names, page...)
				if err != nil {
					return err
				}
				if len(page) < namesPage {
					break
				}
				after = page[namesPage-1]
			}
		}
		return nil
	})
	return names, err
}

// Changed notes that there are rollouts.
func (r *Manager) Changed(space string, sessions ...string) {
	for _, id := range sessions {
		if r.node.IsCore() && rollout.Is(id) {
			r.mu.Lock()
			r.known[topic{space, id}] = time.Time{}
			r.mu.Unlock()
		}
	}
}

// Spread decides about rollouts until ctx ends. leads tells of which spaces this node does.
func (r *Manager) Spread(ctx context.Context, leads func() func(space string) bool) error {
	spaces, err := r.node.StoredSpaces() // a space that is still being copied here may get its home here
	for _, space := range spaces {
		names, readErr := r.storedNames(space)
		err = errors.Join(err, readErr)
		r.Changed(space, names...)
	}
	if err != nil {
		r.log.Warn("some rollouts stand still until somebody changes them", slog.Any("error", err))
	}
	defer r.learning.Wait()
	return lifecycle.Every(ctx, time.Second, func() { r.spread(ctx, leads) })
}

// spreadRetry is how long a rollout rests that could not be read or written.
const spreadRetry = 30 * time.Second

// spread looks at each rollout once.
func (r *Manager) spread(ctx context.Context, leads func() func(space string) bool) {
	now := time.Now()
	var due []topic
	r.mu.Lock()
	for at, next := range r.known {
		if !now.Before(next) {
			due = append(due, at)
		}
	}
	r.mu.Unlock()
	if len(due) == 0 {
		return
	}
	ours := leads()
	known := sync.OnceValue(func() fleet { return fleetOf(r.node.RolloutReports()) }) // only a running version needs the edges
	for _, at := range due {
		if !ours(at.space) {
			continue
		}
		err := r.decide(ctx, at, known)
		r.mu.Lock()
		switch {
		case errors.Is(err, session.ErrNoSession), errors.Is(err, session.ErrSessionErased), errors.Is(err, session.ErrSessionExpired):
			delete(r.known, at)
		case err != nil && ctx.Err() == nil:
			r.known[at] = now.Add(spreadRetry)
			r.log.Warn("rollout stands still", slog.String("space", at.space), slog.String("rollout", at.rollout()), slog.Any("error", err))
		}
		r.mu.Unlock()
	}
}

// decide writes down what becomes of the newest version of a rollout, if anything does.
func (r *Manager) decide(ctx context.Context, at topic, known func() fleet) error {
	list, old, err := r.versions(ctx, at)
	if err != nil {
		return err
	}
	if len(list) == 0 {
		return nil
	}
	if newest := &list[len(list)-1]; !newest.Running() {
		if newest.Complete() && slices.ContainsFunc(list, func(v rollout.Version) bool { return v.Plan.Learn != nil }) {
			r.learnAside(ctx, at, list)
		}
		return nil
	}
	change := rollout.Next(at.name(), list, known().edges(at), r.node.Wall())
	if change == nil {
		return nil
	}
	change.Old = old
	cmd := session.Command{Space: at.space, Session: at.session, Actor: r.name, Do: session.PatchContext{Patch: change.Patch()}}
	if _, err := r.node.Write(ctx, cmd, service.Local); err != nil {
		return err
	}
	what := []any{slog.String("space", at.space), slog.String("rollout", at.rollout()), slog.String("version", change.ID)}
	if change.Back != "" {
		r.log.Warn("version taken back", append(what, slog.String("why", change.Back))...)
	} else {
		r.log.Info("version goes on", append(what, slog.Int("step", change.Begun))...)
	}
	return nil
}
