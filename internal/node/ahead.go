package node

import (
	"context"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/ahead"
	"github.com/causeway-sync/causeway/internal/sync/delivery"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
)

// AskSession implements [uplink.AheadHost].
func (h uplinkHost) AskSession(core string, ask protocol.SessionAsk, then func(answer []byte, err error)) {
	n := h.s.node
	h.s.Work(func(ctx context.Context) func() {
		answer, err := n.askForOps(ctx, core, ask)
		return func() { then(answer, err) }
	})
}

// askForOps asks a core node for ops of a session.
func (n *Node) askForOps(ctx context.Context, core string, ask protocol.Message) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, storeread.SessionTimeout)
	defer cancel()
	answer, err := n.askCore(ctx, protocol.SessionSubject(core), ask)
	if err != nil {
		n.cfg.Log.Debug("ops of a session not fetched", slog.String("core", core), slog.Any("error", err))
	}
	return answer, err
}

// Show implements [uplink.AheadHost].
func (h uplinkHost) Show(set *ahead.Set, space, id string, dropped error) {
	n := h.s.node
	n.ahead.Store(set)
	go n.hub.Notify(space, id) // not under the lock of the loop, which followers take too
	if dropped != nil {
		n.cfg.Log.Debug("session waits for its space", slog.String("space", space), slog.String("session", id), slog.Any("error", dropped))
	}
}

// AnswerSession gives another node a session ahead of its space; data is an encoded SessionAsk or ContentsAsk.
func (n *Node) AnswerSession(data []byte, reply string, publish func(subject string, data []byte) error) {
	var answer []byte
	err := n.read(context.Background(), func(r session.Reader) (err error) {
		answer, err = delivery.AnswerSession(r, data)
		return err
	})
	if err == nil {
		err = publish(reply, answer)
	}
	if err != nil {
		n.MessageDropped()
		n.cfg.Log.Warn("question for a session not answered", slog.Any("error", err))
	}
}

// unlessComplete calls the loop of an edge to which something is on its way. Others are spared its lock.
func (n *Node) unlessComplete(do func(*uplink.Uplink)) {
	if s := n.uplink; s != nil && !s.complete.Load() {
		s.call(do)
	}
}

func (n *Node) mayHide(space string) (yes bool) {
	n.unlessComplete(func(u *uplink.Uplink) { yes = u.Availability.MayHide(space) })
	return yes
}
