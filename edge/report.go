package edge

import (
	"context"
	"encoding/json"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/cluster/reports"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
)

// tellCore tells the core nodes how this node is, until ctx ends.
func (l *coreLink) tellCore(ctx context.Context) error {
	var reports health.Reports
	var pace health.Pace
	settling := l.newSettling()
	noted := l.identity != nil // with a certificate, the start has noted the cluster
	next := lifecycle.After(ctx, time.Second)
	for {
		extra := false // beside those of the timer
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-next:
		case <-l.node.Rollouts().Moved():
		case <-l.statements.due:
			reports, extra = health.Reports{}, true
		}
		core, begun := l.attachedTo(), time.Now()
		if core == "" {
			next = lifecycle.After(ctx, time.Second)
			continue
		}
		if !noted {
			l.keepMembership(nil)
			noted = true
		}
		if err := l.tellReport(ctx, core, &reports, settling); err != nil && ctx.Err() == nil {
			l.log.Warn("the core is not told how this node is", slog.Any("error", err))
		}
		if !extra { // not on the beat, which would shorten the pause that protects the core
			next = time.After(max(health.ReportEvery, pace.Pause(time.Since(begun))))
		}
	}
}

// currentReport says how the edge is, as far as the region in use may know.
func (l *coreLink) currentReport(ctx context.Context) (protocol.NodeReport, error) {
	st, err := l.node.Status(service.WithBrief(ctx))
	if err != nil {
		return protocol.NodeReport{}, err
	}
	reports.ScrubStatus(&st)
	if l.confined(&st) {
		reports.ConfineModes(st.Degraded)
	}
	report := reportOf(&st, l.cfg.Site)
	report.Spaces, report.Behind = l.offlineSpaces(&st), l.node.Behind("")
	report.LacksFiles = lacksFiles(&st.FilesToCome, l.node.Wall())
	report.Comparing = l.identity != nil && l.identity.news.comparing()
	report.NewCluster = !l.node.UpgradeMark().Upgraded()
	report.Absence, err = json.Marshal(l.absences.latest())
	return report, err
}

func (l *coreLink) tellReport(ctx context.Context, core string, reports *health.Reports, settling *sweep.Settling) error {
	region := l.regionInUse()
	report, err := l.currentReport(ctx)
	if err != nil || region != l.regionInUse() { // another report follows the next attach
		return err
	}
	report.Core = core
	_, report.AwayHash = l.away.get()
	report.Rollouts = slices.DeleteFunc(l.node.Rollouts().InUse(), func(u protocol.RolloutUse) bool { return !l.reaches(u.Space) })
	report.Settled, err = l.settledAnswers(settling)
	if err != nil {
		return err
	}
	if !reports.Due(protocol.Instant(time.Since(l.started)), core, report) {
		return nil
	}
	for _, note := range l.statements.take(l.regionInUse()) {
		if report.Erasures, err = json.Marshal(note); err != nil {
			return err
		}
		data, err := protocol.AppendMessage(nil, report)
		if err != nil {
			return err
		}
		if err := l.conn.Publish(protocol.ReportSubject(l.cfg.Node), data); err != nil {
			l.log.Debug("report not sent", slog.Any("error", err)) // the link is down: another one follows the next attach
			*reports = health.Reports{}
			break
		}
	}
	return nil
}

// lacksFiles is [protocol.NodeReport.LacksFiles].
func lacksFiles(files *service.FilesToCome, now time.Time) bool {
	return files.Since != nil && now.Sub(*files.Since) >= health.BehindAfter
}

// maxReportedSpaces keeps reports small. An edge with more spaces counts as an edge of all spaces.
const maxReportedSpaces = 100

// offlineSpaces is [protocol.NodeReport.Spaces].
func (l *coreLink) offlineSpaces(st *service.Status) string {
	names, everything := l.carried()
	for i := range st.Spaces {
		names = append(names, st.Spaces[i].Space)
	}
	slices.Sort(names)
	names = slices.DeleteFunc(slices.Compact(names), func(space string) bool { return !l.reaches(space) })
	if len(names) > maxReportedSpaces || everything && (l.identity == nil || l.identity.own.Rights().Everything()) {
		return ""
	}
	return strings.Join(names, ",")
}

// reportOf sums a status up.
func reportOf(st *service.Status, site string) protocol.NodeReport {
	r := protocol.NodeReport{Node: st.Node, Version: short(st.Version), Site: short(site), BytesFree: st.Store.BytesFree,
		Files: uint64(st.Files.Waiting), StatesOps: true}
	for i := range st.Spaces {
		s := &st.Spaces[i]
		r.Backlog += s.Backlog
		r.Sessions += s.Sessions
		if s.BacklogSince != nil && (r.BacklogSince == 0 || millis(*s.BacklogSince) < r.BacklogSince) {
			r.BacklogSince = millis(*s.BacklogSince)
		}
	}
	for _, d := range st.Degraded[:min(len(st.Degraded), protocol.MaxModes)] {
		r.Degraded = append(r.Degraded, protocol.Mode{Name: d.Name, Since: millis(d.Since), Detail: d.Detail})
	}
	for _, s := range st.Models[:min(len(st.Models), protocol.MaxModels)] {
		r.Models = append(r.Models, protocol.ModelUse{Model: s.Model, Position: uint64(s.Position), Serves: short(s.Serves), State: s.State,
			InputTokens: s.InputTokens, OutputTokens: s.OutputTokens})
	}
	return r
}

func millis(t time.Time) uint64 { return uint64(max(t.UnixMilli(), 0)) }

// short cuts text to what a report takes.
func short(s string) string { return strings.ToValidUTF8(s[:min(len(s), protocol.MaxNameBytes)], "") }
