package bus

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/protocol"
)

// This file receives the claims of tool calls at a core node, and sends the answers. [arbiter.Arbiter] decides the
// claims, and this file does the IO for it.

const (
	claimWorkers     = 4
	maxWaitingClaims = 256 // more are not answered: the asker goes on without the core
	restatePause     = 10 * time.Millisecond
	renewTimeout     = 5 * time.Minute
)

// ClaimNode is the core node in whose name claims are answered.
type ClaimNode interface {
	Name() string
	View(func(session.Reader) error) error
	Wall() time.Time
	MessageDropped()
}

// ClaimBus carries questions and answers, and has the slots of the claim stream; see [Bus].
type ClaimBus interface {
	Subscribe(subject string, handle func(subject, reply string, data []byte)) (cancel func(), err error)
	Publish(subject string, data []byte) error
	Slot(ctx context.Context, subject string) (held []byte, seq uint64, err error)
	TakeSlot(ctx context.Context, subject string, data []byte, expect uint64) (bool, error)
	EachSlot(ctx context.Context, visit func(subject string, held []byte)) error
}

// Deciders knows which edges may write a space, and keeps the statements of who decides there. [arbiter.Host] describes its methods.
type Deciders interface {
	Barred(ctx context.Context, edge, space string) bool
	Certified(edge string) bool
	Writers(space string) []string
	State(ctx context.Context, space string, turn uint64, statement []byte) error
	Stated(space string) ([]byte, error)
	// Unsent returns the edges that may have writes which the core lacks.
	Unsent() map[string]bool
}

// ClaimJudge answers nodes that ask for tool calls.
type ClaimJudge struct {
	Node     ClaimNode
	Bus      ClaimBus
	Ready    func() bool // the store is up to date with the streams, and the other core nodes were asked for what it lacks
	Deciders Deciders
	// Abroad is offered each claim first in a cluster with regions. If it reports true, it answers the claim by calling
	// then. It may be nil.
	Abroad func(ask protocol.ClaimAsk, then func(*protocol.ClaimTold)) bool
	Log    *slog.Logger
}

type claimRequest struct {
	reply string
	data  []byte
}

// Run answers claims until ctx ends.
func (j *ClaimJudge) Run(ctx context.Context) error {
	work := make(chan claimRequest, maxWaitingClaims) // closed by nobody
	stop, err := j.Bus.Subscribe(protocol.ClaimSubjects, func(_, reply string, data []byte) {
		select {
		case work <- claimRequest{reply, data}:
		default:
			j.Log.Warn("claim not answered: too many wait")
		}
	})
	if err != nil {
		return fmt.Errorf("listen on %s: %w", protocol.ClaimSubjects, err)
	}
	defer stop()
	var workers sync.WaitGroup
	for range claimWorkers {
		workers.Go(func() {
			for {
				select {
				case <-ctx.Done():
					return
				case r := <-work:
					j.answer(ctx, r)
				}
			}
		})
	}
	defer workers.Wait()
	workers.Go(func() { j.restate(ctx) })
	return lifecycle.Every(ctx, arbiter.RenewEvery, func() { j.renewGrants(ctx) })
}

// restate calls [arbiter.Arbiter.Restate] until that has worked. The streams may not be there yet.
func (j *ClaimJudge) restate(ctx context.Context) {
	for pause, done := restatePause, false; ; pause = min(pause+restatePause, time.Second) {
		arbiter.Arbiter{Host: arbiterHost{j, ctx}}.Restate(func(err error) {
			done = err == nil
			if !done {
				j.Log.Debug("other core nodes may not know the owners of spaces yet", slog.Any("error", err))
			}
		})
		if done || lifecycle.Sleep(ctx, pause) != nil {
			return
		}
	}
}

func (j *ClaimJudge) renewGrants(ctx context.Context) {
	unsent := j.Deciders.Unsent()
	if len(unsent) == 0 || !j.Ready() {
		return
	}
	limited, cancel := context.WithTimeout(ctx, renewTimeout)
	defer cancel()
	arbiter.Arbiter{Host: arbiterHost{j, limited}}.RenewGrants(func(node string) bool { return unsent[node] }, func(err error) {
		if err != nil && ctx.Err() == nil {
			j.Log.Warn("grants of absent edges not renewed; that is tried again in an hour", slog.Any("error", err))
		}
	})
}

func (j *ClaimJudge) answer(ctx context.Context, r claimRequest) {
	m, err := protocol.DecodeMessage(r.data)
	ask, ok := m.(protocol.ClaimAsk)
	if err != nil || !ok || r.reply == "" {
		j.Node.MessageDropped()
		j.Log.Warn("claim dropped", slog.Any("error", err))
		return
	}
	tell := func(told *protocol.ClaimTold) {
		if told == nil {
			return
		}
		answer, err := protocol.AppendMessage(nil, *told)
		if err == nil {
			err = j.Bus.Publish(r.reply, answer)
		}
		if err != nil && ctx.Err() == nil {
			j.Log.Warn("claim not answered", slog.String("node", ask.Node), slog.Any("error", err))
		}
	}
	if j.Abroad == nil || !j.Abroad(ask, tell) {
		tell(j.Decide(ctx, ask))
	}
}

// Decide decides a claim by this region's store and slots. It returns nil if this node cannot decide.
func (j *ClaimJudge) Decide(ctx context.Context, ask protocol.ClaimAsk) (told *protocol.ClaimTold) {
	ctx, cancel := context.WithTimeout(ctx, APITimeout)
	defer cancel()
	arbiter.Arbiter{Host: arbiterHost{j, ctx}, Node: j.Node.Name()}.Decide(ask, func(decided *protocol.ClaimTold, err error) {
		told = decided
		if err != nil && ctx.Err() == nil {
			j.Log.Warn("claim not decided", slog.String("node", ask.Node), slog.Any("error", err))
		}
	})
	return told
}

// arbiterHost implements [arbiter.Host] for one claim, which is decided when [arbiter.Arbiter.Decide] returns.
type arbiterHost struct {
	j   *ClaimJudge
	ctx context.Context
}

func (h arbiterHost) View(read func(session.Reader) error) error { return h.j.Node.View(read) }

func (h arbiterHost) Ready() bool { return h.j.Ready() }

func (h arbiterHost) Wall() uint64 { return uint64(max(h.j.Node.Wall().UnixMilli(), 0)) }

func (h arbiterHost) Barred(edge, space string) bool { return h.j.Deciders.Barred(h.ctx, edge, space) }

func (h arbiterHost) Certified(edge string) bool { return h.j.Deciders.Certified(edge) }

func (h arbiterHost) Writers(space string) []string { return h.j.Deciders.Writers(space) }

func (h arbiterHost) State(space string, turn uint64, statement []byte, then func(error)) {
	then(h.j.Deciders.State(h.ctx, space, turn, statement))
}

func (h arbiterHost) Stated(space string) ([]byte, error) { return h.j.Deciders.Stated(space) }

func (h arbiterHost) EachSlot(visit func(subject string, held []byte), then func(error)) {
	then(h.j.Bus.EachSlot(h.ctx, visit))
}

func (h arbiterHost) Remind(edge string, ask protocol.ClaimAsk) {
	data, err := protocol.AppendMessage(nil, ask)
	if err == nil {
		err = h.j.Bus.Publish(protocol.DeliverSubject(edge), data)
	}
	if err != nil && h.ctx.Err() == nil {
		h.j.Log.Warn("claim not passed on", slog.String("node", edge), slog.Any("error", err))
	}
}

func (h arbiterHost) Slot(subject string, then func(held []byte, seq uint64, err error)) {
	then(h.j.Bus.Slot(h.ctx, subject))
}

func (h arbiterHost) TakeSlot(subject string, data []byte, expect uint64, then func(took bool)) {
	took, err := h.j.Bus.TakeSlot(h.ctx, subject, data, expect)
	if err != nil {
		h.j.Log.Debug("slot not taken", slog.Any("error", err))
	}
	then(took)
}
