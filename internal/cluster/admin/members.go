package admin

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/bus"
)

const (
	answerWait = time.Second           // for the other core nodes
	askAgain   = 50 * time.Millisecond // while a core node lacks a record
)

// members returns this node's answer for [bus.MembersSection].
func (s *Service) members(q bus.StateQuestion) (bus.CoreState, error) {
	state := bus.CoreState{Node: s.name, Connected: s.cfg.Connected(), Seen: s.cfg.Seen.All()}
	maps.DeleteFunc(state.Seen, func(name string, _ int64) bool { _, here := state.Connected[name]; return here })
	s.cfg.Ledger.Read(func(b *trust.Ledger) {
		state.HasRecords = !slices.ContainsFunc(q.Records, func(name string) bool { return !b.Has(name) })
	})
	return state, nil
}

// askMembers asks all core nodes, this one included, which nodes are connected to them.
func (s *Service) askMembers(ctx context.Context) ([]bus.CoreState, error) {
	states, err := bus.AskStates(ctx, s.cfg.Bus.Conn(), bus.StateQuestion{Section: bus.MembersSection}, bus.WaitForAll(s.cfg.Cores, answerWait))
	s.noteSeen(states...)
	return states, err
}

// known waits a moment for the core nodes to get some records, and returns how many nodes have them.
func (s *Service) known(ctx context.Context, records []string) (trust.Known, error) {
	known := trust.Known{Of: s.cfg.Cores}
	allKnow := func(states []bus.CoreState) bool {
		known.By = 0
		for _, state := range states {
			if state.HasRecords {
				known.By++
			}
		}
		return known.By >= known.Of
	}
	states, err := bus.AskStates(ctx, s.cfg.Bus.Conn(), bus.StateQuestion{Section: bus.MembersSection, Records: records},
		bus.StateWait{Until: allKnow, Timeout: answerWait, Repeat: askAgain})
	s.noteSeen(states...)
	return known, err
}

// noteSeen records which nodes the core nodes have seen.
func (s *Service) noteSeen(states ...bus.CoreState) {
	now := time.Now()
	for _, state := range states {
		s.cfg.Seen.Learn(state.Seen, now)
		s.cfg.Seen.Note(now, append(slices.Collect(maps.Keys(state.Connected)), state.Node)...)
	}
}
