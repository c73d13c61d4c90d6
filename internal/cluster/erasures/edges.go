package erasures

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/protocol"
)

const (
	maxEdges  = 16384                  // whose statements are kept
	keepPause = 100 * time.Millisecond // between commits
	keepAgain = 24 * time.Hour         // after which an unchanged record is stored again, with the time of its last report
)

// change updates the record of an edge, and has it stored if it says something else now.
func (s *Service) change(name string, do func(*erasure.Edge)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	before, known := s.edges[name]
	if !known && len(s.edges) >= maxEdges {
		s.crowded = true
		return
	}
	e, day := before, keepAgain.Milliseconds()
	e.Heard = time.Now().UnixMilli()
	do(&e)
	if s.edges[name] = e; !e.Same(&before) || e.Heard/day != before.Heard/day {
		s.unkept[name] = true
		s.changed.Ring()
	}
}

// Attached takes note of an attach that this node has granted. It does not wait.
func (s *Service) Attached(f protocol.NodeAttached) {
	s.change(f.Node, func(e *erasure.Edge) { e.Attachment = f.Attachment })
}

// Hear takes the report of an edge.
func (s *Service) Hear(report protocol.NodeReport) {
	var ask bool
	var err error
	s.change(report.Node, func(e *erasure.Edge) { ask, err = e.Hear(report.Erasures, report.Core == s.cfg.Node) })
	if ask {
		var data []byte
		if data, err = protocol.AppendMessage(nil, protocol.NodeReport{Node: report.Node}); err == nil {
			err = s.cfg.Bus.Publish(protocol.DeliverSubject(report.Node), data)
		}
	}
	if err != nil {
		s.cfg.Log.Warn("not known which erasures an edge has finished", slog.String("node", report.Node), slog.Any("error", err))
	}
}

// keep stores the records that have changed. It forgets edges that were not heard for long, and the core nodes, which
// attach too.
func (s *Service) keep(ctx context.Context) error {
	cores, oldest := s.peers(), time.Now().Add(-health.ReportKept).UnixMilli()
	s.mu.Lock()
	records := map[string]*erasure.Edge{}
	for name, e := range s.edges {
		if e.Heard < oldest || slices.Contains(cores, name) {
			delete(s.edges, name)
			records[name] = nil
		} else if s.unkept[name] {
			records[name] = new(e)
		}
	}
	clear(s.unkept)
	s.mu.Unlock()
	if len(records) == 0 {
		return nil
	}
	err := s.cfg.Store.Update(ctx, func(tx session.Tx) error {
		for name, e := range records {
			if err := erasure.KeepEdge(tx, name, e); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		for name := range records {
			s.unkept[name] = true
		}
	}
	return err
}

// keepEdges stores records as they change, until ctx ends.
func (s *Service) keepEdges(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
		case <-s.changed:
		}
		ended, pause := ctx.Err(), keepPause
		if err := s.keep(context.WithoutCancel(ctx)); err != nil {
			s.cfg.Log.Warn("not stored which erasures edges have finished", slog.Any("error", err))
			s.changed.Ring()
			pause = health.ReportEvery
		}
		if ended != nil {
			return ended
		}
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}
