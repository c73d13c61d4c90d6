package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/service/fleetview"
)

const (
	maxStatusLines = 60
	maxScreens     = 3
	inTrouble      = 30 // light shops, if there are so many: a third each is cut off, behind and degraded
)

// overview checks that the first screens stay short when all shops are well, when some are in trouble, and when all are
// cut off. It is the last step, because the shops do not come back.
func (s *stage) overview(ctx context.Context) error {
	s.endWrites()
	b, closeBrowser := openBrowser(ctx, s.dir)
	defer closeBrowser()
	edges := len(s.lights) + len(s.nodes()) - len(s.cores)
	// A real node may be degraded for reasons of the machine, such as its clock or its disk.
	err := s.firstScreens(ctx, b, "all are well", func(has map[string]int) bool {
		return has[fleetview.Well] >= len(s.lights) && has[fleetview.Well]+has[fleetview.Degraded] == edges
	})
	if err != nil {
		return err
	}

	third := min(inTrouble, len(s.lights)) / 3
	for i := range third {
		s.lights[3*i].SwitchOff()
		s.lights[3*i+1].SayBehind()
		s.lights[3*i+2].SayDiskLow()
	}
	err = s.firstScreens(ctx, b, fmt.Sprintf("%d are in trouble", 3*third), func(has map[string]int) bool {
		return has[fleetview.Away] == third && has[fleetview.Behind] == third && has[fleetview.Degraded] >= third
	})
	if err != nil {
		return err
	}

	if err := s.wires.sample(ctx); err != nil {
		return err
	}
	for _, shop := range s.lights {
		shop.SwitchOff()
	}
	for _, n := range s.nodes()[len(s.cores):] {
		if err := n.kill(); err != nil {
			return err
		}
	}
	return s.firstScreens(ctx, b, "all are cut off", func(has map[string]int) bool { return has[fleetview.Away] == edges })
}

// firstScreens waits until a core node's counts by condition are as wanted, and then measures its status and its console.
func (s *stage) firstScreens(ctx context.Context, b browser, when string, wanted func(counts map[string]int) bool) error {
	core, began := s.cores[0], time.Now()
	var body string
	var answer struct{ Fleet fleetview.View }
	err := s.await(ctx, "the core shows that "+when, func(ctx context.Context) (err error) {
		body, err = core.get(ctx, "/v1/cluster/overview")
		if err != nil {
			return err
		}
		answer.Fleet = fleetview.View{}
		if err := json.Unmarshal([]byte(body), &answer); err != nil {
			return err
		}
		counts := make(map[string]int)
		for _, c := range answer.Fleet.Conditions {
			counts[c.Name] = c.Edges
		}
		if !wanted(counts) {
			return fmt.Errorf("it counts %v", answer.Fleet.Conditions)
		}
		return nil
	})
	if err != nil {
		return err
	}
	s.note("%s: after %s the core counts %v, in an answer of %d kB", when, seconds(time.Since(began)), answer.Fleet.Conditions, len(body)/1000)

	out, err := s.command(ctx, "status", "--node", core.URL())
	if err != nil {
		return err
	}
	lines := strings.Count(out, "\n") + 1
	if !answer.Fleet.Large {
		s.note("%s: `status` has %d lines; a fleet of up to %d edges is listed in full", when, lines, fleetview.Many)
		return nil
	}
	s.check(lines <= maxStatusLines, "%s: `status` has %d lines; the limit is %d", when, lines, maxStatusLines)
	for _, screen := range screens {
		page, err := b.firstPage(s.patience, core.URL()+"/console/", screen)
		if err != nil {
			return errors.Join(fmt.Errorf("open the console on a %s: %w", screen.name, err), context.Cause(ctx))
		}
		s.check(page.Height <= maxScreens*screen.height && page.SearchEnd <= screen.height,
			"%s: on a %s of %d by %d, the console's first page has %d pixels, and its search ends at %d; the limits are %d and %d",
			when, screen.name, screen.width, screen.height, page.Height, page.SearchEnd, maxScreens*screen.height, screen.height)
	}
	return nil
}
