package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/internal/tool/fleet/light"
)

// Two customers visit the real shops before the backup. One of them asks for an erasure later.
const (
	erasedCustomer = "eve"
	otherCustomer  = "bob"
	erasedLabel    = "user=" + erasedCustomer
)

// visit is the session of a customer.
type visit struct {
	customer, space string
	talk            light.Talk
}

// serveCustomers writes a session for each customer in each space of the real shops.
func (s *stage) serveCustomers(ctx context.Context) error {
	for _, shop := range []*realShop{s.reals[0], s.remote()} {
		for _, customer := range []string{erasedCustomer, otherCustomer} {
			v := visit{customer, shop.session.Space, light.Talk{Session: "visit-of-" + customer, Texts: []string{light.Text()}}}
			session := shop.api.Session(v.space, v.talk.Session)
			if _, err := session.Open(ctx, client.Opening{Labels: map[string]string{"user": customer}}); err != nil {
				return err
			}
			if _, err := session.Append(ctx, client.Draft{Role: "user", Text: v.talk.Texts[0]}); err != nil {
				return err
			}
			s.visits = append(s.visits, v)
		}
	}
	return s.awaitVisits(ctx, s.nodes(), false)
}

// awaitVisits waits until some nodes show all visits in their spaces, except those that are erased.
func (s *stage) awaitVisits(ctx context.Context, nodes []*node, erased bool) error {
	for _, n := range nodes {
		err := s.await(ctx, n.name()+" shows the right customers", func(ctx context.Context) error { return s.showsVisits(ctx, n, erased) })
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *stage) showsVisits(ctx context.Context, n *node, erased bool) (err error) {
	for _, v := range s.visits {
		switch {
		case n.space != "" && n.space != v.space:
		case erased && v.customer == erasedCustomer:
			err = errors.Join(err, n.answers(ctx, "/v1/spaces/"+v.space+"/sessions/"+v.talk.Session+"/messages", "", http.StatusGone))
		default:
			err = errors.Join(err, n.shows(ctx, map[string][]light.Talk{v.space: {v.talk}}))
		}
	}
	return err
}

// eraseCustomer erases a customer in all spaces, while a shop that has one of the sessions is switched off.
func (s *stage) eraseCustomer(ctx context.Context) error {
	remote := s.remote()
	if err := s.whileOff(ctx, remote, func() error { return s.eraseWithout(ctx, remote.node) }); err != nil {
		return err
	}
	if err := s.awaitVisits(ctx, s.nodes(), true); err != nil {
		return err
	}
	if err := s.awaitReport(ctx, ""); err != nil {
		return err
	}
	s.note("ok: %s is back and has erased its session, and the report is finished at all nodes", remote.name())
	return s.settle(ctx)
}

func (s *stage) eraseWithout(ctx context.Context, off *node) error {
	began, core := time.Now(), s.cores[0]
	out, err := s.command(ctx, "erase", "--label", erasedLabel, "--all-spaces", "--json", "--data", core.Data)
	if err != nil {
		return err
	}
	took := time.Since(began)
	sessions := 0
	for answers := json.NewDecoder(strings.NewReader(out)); answers.More(); {
		var space service.ErasedInSpace
		if err := answers.Decode(&space); err != nil {
			return fmt.Errorf("answer of the erasure: %w", err)
		}
		sessions += int(space.Sessions)
	}
	s.check(sessions == len(s.visits)/2, "the erasure took %s, and counts %d sessions; want %d", seconds(took), sessions, len(s.visits)/2)
	if err := s.showsVisits(ctx, core, true); err != nil {
		s.check(false, "right after its answer, %s does not hide exactly the customer's sessions: %v", core.name(), err)
	}
	others := slices.DeleteFunc(s.nodes(), func(n *node) bool { return n == off })
	if err := s.awaitVisits(ctx, others, true); err != nil {
		return err
	}
	s.note("ok: after %s no running node shows the customer, and all show the other one", seconds(time.Since(began)))
	if err := s.awaitReport(ctx, off.name()); err != nil {
		return err
	}
	s.note("ok: the report waits for %s, which is off and has the text, and for no other node", off.name())
	return nil
}

// awaitReport waits until the report lacks only the node that is off; off is empty if all nodes run. It compacts the real
// nodes that are pending, as an operator does who does not want to wait for an hour.
func (s *stage) awaitReport(ctx context.Context, off string) error {
	var names []string
	for _, n := range s.nodes() {
		names = append(names, n.name())
	}
	for _, shop := range s.lights {
		names = append(names, shop.Name())
	}
	var slowest time.Duration
	var wrong error // no waiting mends it
	err := s.await(ctx, "the report is complete", func(ctx context.Context) error {
		began := time.Now()
		report, err := s.erasureReport(ctx)
		slowest = max(slowest, time.Since(began))
		if err == nil {
			err = tooEarly(&report, off)
		}
		if err == nil {
			err = s.compactPending(ctx, &report, off)
		}
		if err != nil {
			wrong = err
			return nil
		}
		return incomplete(&report, names, off, len(s.visits)/2)
	})
	s.note("the slowest report took %s", seconds(slowest))
	return errors.Join(err, wrong)
}

// erasureReport runs the command for the report, whose exit status must say whether the erasure is finished.
func (s *stage) erasureReport(ctx context.Context) (report service.LabelReport, _ error) {
	out, failed := s.command(ctx, "erasures", "--label", erasedLabel, "--all-spaces", "--json", "--data", s.cores[0].Data)
	if err := json.Unmarshal([]byte(out), &report); err != nil {
		return report, errors.Join(failed, fmt.Errorf("read the report: %w", err))
	}
	if report.Finished != (failed == nil) {
		return report, fmt.Errorf("the report says finished: %v, and its command ends with: %v", report.Finished, failed)
	}
	return report, nil
}

func (s *stage) compactPending(ctx context.Context, report *service.LabelReport, off string) error {
	if report.Left > 0 || report.Open > 0 {
		return nil
	}
	states := statesOf(report)
	for _, n := range s.nodes() {
		if states[n.name()] != erasure.Pending || n.name() == off { // a node counts as connected for a moment after its end
			continue
		}
		if _, err := s.command(ctx, "store", "compact", "--data", n.Data); err != nil {
			return err
		}
	}
	return nil
}

func statesOf(report *service.LabelReport) map[string]string {
	states := make(map[string]string, len(report.Nodes))
	for _, n := range report.Nodes {
		states[n.Node] = n.State
	}
	return states
}

// tooEarly returns an error if a report does not wait for the node that is off, and has the text.
func tooEarly(report *service.LabelReport, off string) error {
	state := statesOf(report)[off]
	if off != "" && (report.Finished || state != erasure.NotHeard && state != erasure.Pending) {
		return fmt.Errorf("%s is off and has the text, but the report says finished: %v, and gives it the state %q", off, report.Finished, state)
	}
	return nil
}

// incomplete returns an error unless a report counts so many sessions, and lists each named node as done, except the one that is off.
func incomplete(report *service.LabelReport, names []string, off string, sessions int) error {
	if report.Sessions != sessions || report.Left > 0 || report.Open > 0 {
		return fmt.Errorf("%d of %d sessions are erased, %d are left, and %d spaces are open", report.Sessions, sessions, report.Left, report.Open)
	}
	states := statesOf(report)
	var waiting []string
	for _, name := range names {
		want := erasure.Finished
		if name == off {
			want = erasure.NotHeard
		}
		if states[name] != want {
			waiting = append(waiting, name)
		}
	}
	if len(waiting) > 0 {
		return fmt.Errorf("%d nodes have another state than expected; that of %s is %q", len(waiting), waiting[0], states[waiting[0]])
	}
	if off == "" && !report.Finished {
		return errors.New("all nodes have finished, but the report has not")
	}
	return nil
}
