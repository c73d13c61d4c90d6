package node

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/store/migrate"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol/peers"
	"github.com/causeway-sync/causeway/vclock"
)

// erasureReporter reports how far the nodes of the cluster are with the erasures of a space, or with those of a label.
// It writes nothing.
type erasureReporter struct {
	name  string // of the node
	role  Role
	reads *storeReads
	node  interface {
		Spaces(context.Context) ([]string, error)
		carried(space string) error
		wholeness(space string) completeness.Wholeness
		own(vclock.Origin) bool
		CoreHolds(space string, d vclock.Dot) bool
		Wall() time.Time
	}
}

// Erasures implements [service.Erasures].
func (er *erasureReporter) Erasures(ctx context.Context, q service.ErasureQuery) (page service.ErasuresPage, err error) {
	if err := er.node.carried(q.Space); err != nil {
		return page, err
	}
	var ask erasure.Ask
	err = er.reads.read(ctx, func(r session.Reader) (err error) {
		page, ask, err = listErasures(r, q)
		return err
	})
	if err != nil || len(page.Erasures) == 0 {
		return page, err
	}
	regions, nodes, err := er.whoFinished(ctx, ask)
	if err != nil {
		return page, err
	}
	for i := range page.Erasures {
		report := &page.Erasures[i]
		if report.LabelHash != "" {
			label, err := hex.DecodeString(report.LabelHash)
			if err == nil {
				err = er.markAwaited(nodes, i, session.Digest(label), q.Space)
			}
			if err != nil {
				return page, err
			}
		}
		report.Checked, report.OnlyHere = er.node.Wall().UTC(), isLinkedEdge(er.role)
		noteStates(report, i, regions, nodes, q.ID != "")
	}
	return page, nil
}

func readErasures(r session.Reader, space string) (*erasure.Log, error) {
	return readErasuresFor(r, space, session.Digest{})
}

// readErasuresFor is [erasure.ReadFor], once the node has the index of erasures.
func readErasuresFor(r session.Reader, space string, label session.Digest) (*erasure.Log, error) {
	if indexed, err := migrate.ErasuresIndexed(r); err != nil || !indexed {
		return nil, cmp.Or(err, fmt.Errorf("the node is still looking for the erasures of earlier releases: %w", refusal.ErrUnavailable))
	}
	return erasure.ReadFor(r, space, label)
}

// listErasures says what was asked for in the erasures that a query selects.
func listErasures(r session.Reader, q service.ErasureQuery) (page service.ErasuresPage, ask erasure.Ask, err error) {
	log, err := readErasures(r, q.Space)
	if err != nil {
		return page, ask, err
	}
	var list []*erasure.Entry
	if q.ID == "" {
		list = log.Select(q.Session, q.Label)
	} else if e := log.Find(q.ID); e != nil {
		list = append(list, e)
	}
	after := slices.Index(list, log.Find(q.After))
	if after < 0 && q.After != "" {
		return page, ask, fmt.Errorf("the list has no erasure %.80q: %w", q.After, refusal.ErrBadCursor)
	}
	list = list[after+1:]
	if limit := min(max(q.Limit, 1), erasure.MaxAsked); len(list) > limit {
		list, page.Next = list[:limit], list[limit-1].Dot.String()
	}
	page.Erasures, ask.Space = make([]service.ErasureReport, len(list)), q.Space
	namelessChains := sync.OnceValues(func() ([]string, error) { return describeNamelessChains(r, q.Space) })
	for i, e := range list {
		count := log.Sessions(e)
		report := service.ErasureReport{ID: e.Dot.String(), Space: q.Space, Sessions: count.Sessions, Shared: count.Shared,
			Actor: e.Actor, Subject: e.Subject, Node: e.Dot.Origin.Node(), At: e.At.Time().UTC()}
		report.Session = e.Name()
		if e.Session == "" {
			report.LabelKey, report.LabelHash = e.Key, hex.EncodeToString(e.Label[:])
			spared, err := erase.SparedByDates(r, q.Space, e.Label)
			if err != nil {
				return page, ask, err
			}
			chains, err := namelessChains()
			if err != nil {
				return page, ask, err
			}
			report.NotCovered = append(service.SparedByDates(q.Space, spared), chains...)
		} else if e.Cause != (vclock.Dot{}) {
			report.Cause = e.Cause.String()
		}
		page.Erasures[i], ask.Erasures = report, append(ask.Erasures, log.Ref(e))
	}
	return page, ask, nil
}

// whoFinished asks the cluster. An edge looks only at itself.
func (er *erasureReporter) whoFinished(ctx context.Context, ask erasure.Ask) (regions []erasure.Region, nodes []erasure.Node, err error) {
	if core, ok := er.role.(CoreRole); ok {
		regions, err = core.Survey(ctx, ask)
		for _, r := range regions {
			nodes = append(nodes, r.Nodes...)
		}
		return regions, erasure.Merge(nodes), err
	}
	own := erasure.Node{Name: er.name, Connected: true, Heard: er.node.Wall().UnixMilli()}
	err = er.reads.read(ctx, func(r session.Reader) error {
		j, err := erasure.NewJudge(r, ask)
		if err == nil {
			own, err = j.Own(own, func(string) (bool, error) { return false, nil })
		}
		return err
	})
	return nil, []erasure.Node{own}, err
}

// awaitedNodes is [session.AwaitedNodes].
func (er *erasureReporter) awaitedNodes(space string, label session.Digest) ([]string, error) {
	return storeread.Value(er.reads.View, func(r session.Reader) ([]string, error) { return session.AwaitedNodes(r, space, label) })
}

// markAwaited counts a node as unfinished with the i-th erasure of a question while a session awaits an op of that node.
func (er *erasureReporter) markAwaited(nodes []erasure.Node, i int, label session.Digest, spaces ...string) error {
	for _, space := range spaces {
		awaited, err := er.awaitedNodes(space, label)
		if err != nil {
			return err
		}
		for j := range nodes {
			if slices.Contains(awaited, nodes[j].Name) {
				nodes[j].Finished &^= 1 << i
			}
		}
	}
	return nil
}

// noteStates says in the report on the i-th erasure of a question how far the regions and nodes are.
func noteStates(report *service.ErasureReport, i int, regions []erasure.Region, nodes []erasure.Node, each bool) {
	report.Finished, report.States = !report.OnlyHere, map[string]int{}
	for _, r := range regions {
		state := r.State(i, nodes)
		report.Finished = report.Finished && !erasure.Open(state)
		report.Regions = append(report.Regions, service.ErasureRegion{Region: r.Name, State: state, Heard: heardAt(r.Heard)})
	}
	for _, node := range nodes {
		shown := service.ErasureNode{Role: peers.Edge, Region: node.Region, State: node.State(i), Heard: heardAt(node.Heard)}
		shown.Node, shown.Key = node.Device()
		if node.Core {
			shown.Role = peers.Core
		}
		report.Finished = report.Finished && !erasure.Open(shown.State)
		report.States[shown.State]++
		if each {
			report.Nodes = append(report.Nodes, shown)
		}
	}
}

func heardAt(millis int64) time.Time {
	if millis == 0 {
		return time.Time{}
	}
	return time.UnixMilli(millis).UTC()
}

// describeNamelessChains returns what a report on a label says about the chains of a space that name nobody.
func describeNamelessChains(r session.Reader, space string) ([]string, error) {
	count, more, err := erase.NamelessChains(r, space)
	return service.NamelessChains(space, count, more), err
}
