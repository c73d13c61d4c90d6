package regions

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/erasures"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
)

// Concerned lists the regions that have or had a space. No other region may hear its name.
func (s *Service) Concerned(space string) []string {
	placed := s.cfg.Own.Map()
	if placed == nil {
		return nil
	}
	return slices.DeleteFunc(placed.Others(""), func(name string) bool {
		return !placed.Holds(name, space) && !slices.Contains(placed.Rule(space).Past(), name)
	})
}

// Erasures asks the other regions that have or had a space which of their nodes have finished some erasures.
// The same regions must be concerned with all spaces of the question.
func (s *Service) Erasures(ctx context.Context, ask erasure.Ask) []erasure.Region {
	names := slices.DeleteFunc(s.Concerned(ask.Space), func(name string) bool { return name == s.region })
	answers := make([]erasure.Region, len(names))
	var asking sync.WaitGroup
	for i, name := range names {
		asking.Go(func() { answers[i] = s.askErasures(ctx, name, ask) })
	}
	asking.Wait()
	return answers
}

func (s *Service) askErasures(ctx context.Context, name string, ask erasure.Ask) erasure.Region {
	if p := s.peer(name); p != nil && p.link.Up() {
		told, err := erasures.Pages(ask, func(ask erasure.Ask) (erasure.Told, error) {
			return requestWithin[erasure.Told](ctx, p, pollWait+time.Duration(len(ask.Also))*spaceWait, erasuresSubject, ask)
		})
		if err == nil {
			return erasure.Region{Name: name, Told: told, Heard: time.Now().UnixMilli()}
		}
		s.cfg.Log.Debug("region says nothing about erasures", slog.String("region", name), slog.Any("error", err))
	}
	silent := erasure.Region{Name: name, Silent: true}
	if of := s.standing(name); of.Report.Map != 0 {
		silent.Heard = time.Now().Add(-of.Silent).UnixMilli()
	}
	return silent
}

func (s *Service) tellErasures(to string, ask erasure.Ask) (erasure.Told, error) {
	for _, space := range ask.Spaces() {
		if !slices.Contains(s.Concerned(space), to) {
			return erasure.Told{}, fmt.Errorf("erasures of a space that region %s does not hold: %w", to, trust.ErrForbidden)
		}
	}
	return s.cfg.Erasures(context.Background(), ask) // it has a timeout of its own
}

// spaceWait is how much longer a region may take for each further space of a question.
const spaceWait = 3 * time.Millisecond

// tallyWait is how long a region may take for a report on all its spaces.
const tallyWait = 40 * time.Second

// Tallies asks the other regions about a label, and returns the answers that came, by region.
func (s *Service) Tallies(ctx context.Context, ask service.TallyAsk) map[string]service.LabelReport {
	wait := tallyWait
	if ask.Count {
		wait = pollWait
	}
	return askOthers[service.LabelReport](ctx, s, wait, tallySubject, ask)
}

func (s *Service) tellTally(to string, ask service.TallyAsk) (service.LabelReport, error) {
	ctx, cancel := context.WithTimeout(context.Background(), tallyWait)
	defer cancel()
	return s.cfg.Tally(ctx, to, ask)
}
