package edge

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/findings"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/run/recentlog"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/protocol"
)

const (
	diagnoseEvery   = time.Second // the edge answers one examination in this time
	maxExaminations = 4           // that wait for their turn
)

// examine takes a core node's request for the status and the log.
func (e *Edge) examine(request uint64) {
	select {
	case e.examinations <- request:
	default: // the core node tells its caller that no answer came
	}
}

// diagnose answers examinations, and reports while the edge is connected but not attached, until ctx ends.
// Neither needs the disk to take a write.
func (e *Edge) diagnose(ctx context.Context) error {
	tick := lifecycle.Ticks(ctx, diagnoseEvery)
	requests, calm := e.examinations, time.Now()
	for {
		var err error
		select {
		case <-ctx.Done():
			return ctx.Err()
		case request := <-requests:
			requests, err = nil, e.tellFindings(ctx, request)
		case <-tick:
			requests = e.examinations
			e.absences.hindered(e.link.Failure())
			if urgent := e.absences.unstored.Swap(false); !e.link.Up() || e.attachedTo() != "" {
				calm = time.Now()
			} else if urgent || time.Since(calm) >= health.ReportEvery {
				calm, err = time.Now(), e.tellStalled(ctx)
			}
		}
		if err != nil && ctx.Err() == nil {
			e.log.Warn("the core is not told how this node is", slog.Any("error", err))
		}
	}
}

func (e *Edge) tellStalled(ctx context.Context) error {
	region := e.regionInUse()
	report, err := e.currentReport(ctx)
	if err != nil {
		return err
	}
	return e.tellDiagnosis(region, report)
}

func (e *Edge) tellFindings(ctx context.Context, request uint64) error {
	region := e.regionInUse()
	st, err := e.node.Status(ctx)
	st.Clock.History = nil
	findings.Scrub(&st)
	f := service.Findings{Status: st, Log: e.recent.Lines(), SystemTime: time.Now().UTC()}
	if st.Gossip != nil {
		f.Members = st.Gossip.Members
	}
	if err != nil { // the log matters most when the store cannot be read
		f.Omitted = []string{"parts of the status, the backlog among them, which cannot be read"}
	}
	answer := protocol.NodeReport{Node: e.cfg.Node, Examine: request, Spaces: e.offlineSpaces(&st)}
	if e.confined(&st) {
		findings.Confine(&f, e.reaches)
	} else if err != nil {
		f.Omitted[0] += ": " + recentlog.Scrub(err.Error())
	}
	if answer.Findings, err = findings.Encode(f); err != nil {
		return err
	}
	return e.tellDiagnosis(region, answer)
}

// tellDiagnosis sends a report, unless the edge has left the region for which it was made.
func (e *Edge) tellDiagnosis(region string, report protocol.NodeReport) error {
	data, err := protocol.AppendMessage(nil, report)
	if err != nil || region != e.regionInUse() {
		return err
	}
	return e.link.Publish(trust.DiagnosisSubject(e.cfg.Node), data)
}

// confined reports whether the edge may know of a space that the region in use must not hear of.
func (e *Edge) confined(st *service.Status) bool {
	r := e.regions
	if r == nil {
		return false
	}
	return r.at() != r.issuer() && e.own.Rights().Everything() && e.own.Map().Guards(r.at(), r.issuer()) ||
		slices.ContainsFunc(e.own.Rights().Named(), func(space string) bool { return !e.reaches(space) }) ||
		slices.ContainsFunc(st.Spaces, func(s service.SpaceStatus) bool { return !e.reaches(s.Space) })
}
