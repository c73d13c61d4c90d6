// Package claims decides at a core node which node may run a tool call.
//
// A node that wants to run a call asks all core nodes. Each looks into its store first, and then tries to put the claim into
// the call's slot in the claim stream, where only the first one succeeds. The rules are those of [drive.JudgeClaim] and
// [drive.JudgeSlot].
package claims

import (
	"context"
	"fmt"
	"log/slog"
	"sync"

	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/session"
)

const (
	claimTries    = 4 // to take a slot that others take at the same time
	claimWorkers  = 4
	claimsWaiting = 256 // more are not answered: the asker decides by itself
)

// Node is the core node in whose name claims are answered.
type Node interface {
	Name() string
	View(func(session.Reader) error) error
	MessageDropped()
}

// Bus carries questions and answers, and has the slots of the claim stream; see [bus.Bus].
type Bus interface {
	Subscribe(subject string, handle func(subject, reply string, data []byte)) (cancel func(), err error)
	Publish(subject string, data []byte) error
	Slot(ctx context.Context, subject string) (held *protocol.ClaimAsk, seq uint64, err error)
	TakeSlot(ctx context.Context, subject string, data []byte, expect uint64) (bool, error)
}

// Judge answers nodes that ask for tool calls.
type Judge struct {
	Node  Node
	Bus   Bus
	Ready func() bool // the store is up to date with the streams
	Log   *slog.Logger
}

type claimRequest struct {
	reply string
	data  []byte
}

// Run answers until ctx ends.
func (j *Judge) Run(ctx context.Context) error {
	work := make(chan claimRequest, claimsWaiting) // closed by nobody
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
	workers.Wait()
	return ctx.Err()
}

// answer decides a claim. A node that cannot decide does not answer: another core
// node may be able to, or the asker decides by itself.
func (j *Judge) answer(ctx context.Context, r claimRequest) {
	m, err := protocol.DecodeMessage(r.data)
	ask, ok := m.(protocol.ClaimAsk)
	if err != nil || !ok || r.reply == "" {
		j.Node.MessageDropped()
		j.Log.Warn("claim dropped", slog.Any("error", err))
		return
	}
	if !j.Ready() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, bus.APITimeout)
	defer cancel()
	told, err := j.decide(ctx, ask)
	if err == nil {
		told.Core = j.Node.Name()
		var answer []byte
		if answer, err = protocol.AppendMessage(nil, *told); err == nil {
			err = j.Bus.Publish(r.reply, answer)
		}
	}
	if err != nil && ctx.Err() == nil {
		j.Log.Warn("claim not decided", slog.String("node", ask.Node), slog.Any("error", err))
	}
}

func (j *Judge) decide(ctx context.Context, ask protocol.ClaimAsk) (*protocol.ClaimTold, error) {
	var told *protocol.ClaimTold
	over := ""
	err := j.Node.View(func(r session.Reader) (err error) {
		told, over, err = drive.JudgeClaim(r, ask)
		return err
	})
	if told != nil || err != nil {
		return told, err
	}
	data, err := protocol.AppendMessage(nil, ask)
	if err != nil {
		return nil, err
	}
	subject := drive.ClaimSlot(ask)
	for range claimTries {
		held, seq, err := j.Bus.Slot(ctx, subject)
		if err != nil {
			return nil, err
		}
		free, told := drive.JudgeSlot(ask, held, over)
		if !free {
			return told, nil
		}
		took, err := j.Bus.TakeSlot(ctx, subject, data, seq)
		if took {
			return &protocol.ClaimTold{Outcome: protocol.ClaimWon}, nil
		}
		if err != nil {
			j.Log.Debug("slot not taken", slog.Any("error", err)) // perhaps it was: look again
		}
	}
	return nil, fmt.Errorf("slot %s is taken again and again", subject)
}
