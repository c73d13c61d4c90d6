package regions

import (
	"time"

	"github.com/causeway-sync/causeway/internal/sync/completeness"
)

// CatchUp says how far this region is from having what the other regions had when they heard from it after this node's start.
func (s *Service) CatchUp() completeness.CatchUp {
	c := completeness.CatchUp{Level: true}
	for _, name := range s.cfg.Own.Map().Others(s.region) {
		of := s.standing(name)
		switch lag := of.Report.Lags[s.region]; {
		case of.Away:
			c.Level = false
		case !lag.Counting || lag.Filled == 0 || lag.Silent >= time.Since(s.born):
			c.Level, c.Reached, c.Lacks = false, true, c.Lacks+lag.Ops
		}
	}
	return c
}
