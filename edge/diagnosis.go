package edge

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/reports"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/run/process"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/protocol"
)

const (
	diagnoseEvery   = time.Second // the edge answers one examination in this time
	maxExaminations = 4           // that wait for their turn
)

// examine takes a core node's request for the status and the log.
func (l *coreLink) examine(request uint64) {
	select {
	case l.examinations <- request:
	default: // the core node tells its caller that no answer came
	}
}

// diagnose answers examinations, and reports while the edge is connected but not attached, until ctx ends.
// Neither needs the disk to take a write.
func (l *coreLink) diagnose(ctx context.Context) error {
	tick := lifecycle.Ticks(ctx, diagnoseEvery)
	requests := l.examinations
	calm := time.Now()
	for {
		var err error
		select {
		case <-ctx.Done():
			return ctx.Err()
		case request := <-requests:
			requests = nil // until the next tick
			err = l.tellFindings(ctx, request)
		case <-tick:
			requests = l.examinations
			l.absences.hindered(l.conn.Failure())
			urgent := l.absences.unstored.Swap(false)
			if !l.conn.Up() || l.attachedTo() != "" {
				calm = time.Now()
			} else if urgent || time.Since(calm) >= health.ReportEvery {
				calm = time.Now()
				err = l.tellStalled(ctx)
			}
		}
		if err != nil && ctx.Err() == nil {
			l.log.Warn("the core is not told how this node is", slog.Any("error", err))
		}
	}
}

func (l *coreLink) tellStalled(ctx context.Context) error {
	region := l.regionInUse()
	report, err := l.currentReport(ctx)
	if err != nil {
		return err
	}
	return l.tellDiagnosis(region, report)
}

func (l *coreLink) tellFindings(ctx context.Context, request uint64) error {
	region := l.regionInUse()
	st, err := l.node.Status(ctx)
	st.Clock.History = nil
	reports.ScrubStatus(&st)
	f := service.Findings{Status: st, Log: l.recent.Lines(), SystemTime: time.Now().UTC()}
	if st.Gossip != nil {
		f.Members = st.Gossip.Members
	}
	if err != nil { // the log matters most when the store cannot be read
		f.Omitted = []string{"parts of the status, the backlog among them, which cannot be read"}
	}
	answer := protocol.NodeReport{Node: l.cfg.Node, Examine: request, Spaces: l.offlineSpaces(&st)}
	if l.confined(&st) {
		reports.ConfineFindings(&f, l.reaches)
	} else if err != nil {
		f.Omitted[0] += ": " + process.ScrubText(err.Error())
	}
	if answer.Findings, err = reports.EncodeFindings(f); err != nil {
		return err
	}
	return l.tellDiagnosis(region, answer)
}

// tellDiagnosis sends a report, unless the edge has left the region for which it was made.
func (l *coreLink) tellDiagnosis(region string, report protocol.NodeReport) error {
	data, err := protocol.AppendMessage(nil, report)
	if err != nil || region != l.regionInUse() {
		return err
	}
	return l.conn.Publish(trust.DiagnosisSubject(l.cfg.Node), data)
}

// confined reports whether the edge may know of a space that the region in use must not hear of.
func (l *coreLink) confined(st *service.Status) bool {
	if l.identity == nil {
		return false
	}
	r, own := l.identity.regions, l.identity.own
	return r.at() != r.issuer() && own.Rights().Everything() && own.Map().Guards(r.at(), r.issuer()) ||
		slices.ContainsFunc(own.Rights().Named(), func(space string) bool { return !l.reaches(space) }) ||
		slices.ContainsFunc(st.Spaces, func(s service.SpaceStatus) bool { return !l.reaches(s.Space) })
}
