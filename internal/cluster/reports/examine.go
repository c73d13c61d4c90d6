package reports

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/fleetview"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/protocol"
)

const (
	examineWait     = 9 * time.Second // shorter than clients wait for an answer
	maxExaminations = 32              // under way at this node
)

// examination names a request that waits for its answer.
type examination struct {
	edge   string
	number uint64
}

// Examine implements [service.Examine]. The edge may be connected to any core node of the region.
func (r *Reports) Examine(ctx context.Context, name string) (service.Examination, error) {
	attached := r.cfg.Attached()[name]
	r.mu.Lock()
	_, known := r.latest(name)
	x := service.Examination{Edge: r.edge(name, attached, time.Now())}
	r.mu.Unlock()
	x.Edge.Past = nil
	switch {
	case !known && x.Edge.State != service.EdgeTooOld, r.cfg.Revoked()[name]:
		return service.Examination{}, service.ErrNoReport
	case x.Edge.State == service.EdgeAway:
		x.Unanswered = "the edge is cut off, switched off, or uses another region"
	case x.Edge.State == service.EdgeTooOld:
		x.Unanswered = "the edge is older than 0.8.0, so the core refuses it; upgrade it"
	default:
		asked := r.cfg.Wall()
		found, err := r.askForFindings(ctx, name)
		if err != nil {
			x.Unanswered, x.Edge.Stale = err.Error(), true
			if x.Edge.Sync != service.SyncBehind { // silence puts "in sync" in doubt, but a full link explains both a delay and silence
				x.Edge.Sync = service.SyncUnknown
				x.Edge.Condition = fleetview.Condition(&x.Edge, time.Now())
			}
			break
		}
		r.Contact(name)
		x.Findings, x.Edge.Contact = found, time.Now().UTC()
		x.ClockAheadMS = (max(found.SystemTime.Sub(r.cfg.Wall()), 0) + min(found.SystemTime.Sub(asked), 0)).Milliseconds()
	}
	return x, ctx.Err()
}

func (r *Reports) askForFindings(ctx context.Context, name string) (*service.Findings, error) {
	id, answer := examination{name, rand.Uint64() | 1}, make(chan []byte, 1)
	r.mu.Lock()
	r.pending[id] = answer
	busy := len(r.pending) > maxExaminations
	r.mu.Unlock()
	defer func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.pending, id)
	}()
	if busy {
		return nil, errors.New("this core node examines too many edges at once; try again")
	}
	data, err := protocol.AppendMessage(nil, protocol.NodeReport{Node: name, Core: r.cfg.Node, Examine: id.number})
	if err == nil {
		err = r.cfg.Bus.Publish(protocol.DeliverSubject(name), data)
	}
	if err != nil {
		return nil, fmt.Errorf("ask the edge: %w", err)
	}
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-time.After(examineWait):
		return nil, fmt.Errorf("no answer within %v: the link has just failed or is busy", examineWait)
	case packed := <-answer:
		return decodeFindings(packed)
	}
}

// takeDiagnosis takes the answer to an examination, or the report of an edge that is not attached.
func (r *Reports) takeDiagnosis(_, _ string, data []byte) {
	m, err := protocol.DecodeMessage(data)
	report, ok := m.(protocol.NodeReport)
	if err != nil || !ok {
		r.cfg.Dropped()
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if report.Examine != 0 {
		select {
		case r.pending[examination{report.Node, report.Examine}] <- report.Findings:
		default: // another core node has asked, or the answer is late
		}
	} else if _, known := r.stalled[report.Node]; known || len(r.stalled) < MaxEdges {
		report.Erasures, report.Findings = nil, nil
		r.stalled[report.Node] = health.Heard{NodeReport: report, At: uint64(time.Now().UnixMilli())}
	}
}
