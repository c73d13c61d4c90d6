package node

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// ReportLabel implements [service.Eraser].
func (er *erasureReporter) ReportLabel(ctx context.Context, ask service.TallyAsk) (service.LabelReport, error) {
	var others []service.LabelReport
	if core, ok := er.role.(CoreRole); ok && ask.Extent.IsAll() {
		others = core.Tallies(ctx, ask) // first, because it says whether this region has the request in all spaces
	}
	report, err := er.Tally(ctx, ask, ask.Extent.Has)
	if err != nil {
		return report, err
	}
	for i := range others {
		addTally(&report, &others[i])
	}
	report.OnlyHere, report.OnlyPermitted = isLinkedEdge(er.role), !ask.Extent.IsAll()
	if ask.Count {
		report.DescribeCount()
		return report, nil
	}
	if report.OnlyPermitted {
		report.NotCovered = append(report.NotCovered, service.BeyondToken)
	}
	switch {
	case report.OnlyHere:
		report.Finished, report.NotCovered = false, append(report.NotCovered, service.NotAtAnEdge)
	case report.Request == nil && !report.OnlyPermitted && !er.role.Alone():
		report.NotCovered = append(report.NotCovered, "spaces whose first data arrives later, because nobody has asked for all spaces")
	}
	report.Finished = report.Finished && report.IsAsked()
	if slices.ContainsFunc(report.Nodes, func(node service.ErasureNode) bool { return node.State == erasure.Revoked }) {
		report.NotCovered = append(report.NotCovered, "the disks of revoked devices")
	}
	report.NotCovered = append(report.NotCovered, "backups, exports, old data directories, and what change feeds have passed on")
	report.Describe()
	return report, nil
}

// Tally reports on a label in some of the spaces that the node serves.
func (er *erasureReporter) Tally(ctx context.Context, ask service.TallyAsk, counts func(space string) bool) (service.LabelReport, error) {
	sum := service.LabelReport{LabelHash: hex.EncodeToString(ask.Label[:]), Checked: er.node.Wall().UTC(), Finished: true,
		Regions: []service.ErasureRegion{}, Nodes: []service.ErasureNode{}, NotCovered: []string{}}
	if w := er.node.wholeness(""); w.Lacks() {
		sum.Finished, sum.NotCovered = false, append(sum.NotCovered, fmt.Sprintf("what %s lacks: %s", er.name, w.Why))
	} else if !ask.Count && !er.readsStreams(ctx) {
		sum.Finished, sum.NotCovered = false, append(sum.NotCovered, fmt.Sprintf("what %s has yet to read from its streams", er.name))
	}
	var due []erase.DueErasure
	err := er.reads.View(func(r session.Reader) (err error) {
		if due, err = erase.DueErasures(r); err != nil {
			return err
		}
		q, err := erase.EverywhereFor(r, ask.Label)
		if q != nil && ask.Extent.IsAll() {
			sum.Request = &service.ClusterRequest{ID: q.ID, LabelKey: q.Key, Actor: q.Actor, Subject: q.Subject, At: q.At.Time().UTC()}
		}
		return err
	})
	spaces, failed := er.node.Spaces(ctx)
	if err = errors.Join(err, failed); err != nil {
		return sum, err
	}
	for _, d := range due { // a space that only certificates name so far has no ops
		spaces = append(spaces, d.Space)
	}
	slices.Sort(spaces)
	spaces = slices.DeleteFunc(servedSpaces(er.role, slices.Compact(spaces)), func(space string) bool { return !counts(space) })
	requests := map[string][]erasure.SpaceRef{} // by the regions that are to be asked
	for _, space := range spaces {
		var one service.LabelReport
		var latest erasure.Ref
		err := er.reads.read(ctx, func(r session.Reader) (err error) {
			one, latest, err = tallySpace(r, space, ask, sum.Request != nil)
			if err == nil && latest.ID != "" && !sum.Unsent && isLinkedEdge(er.role) {
				sum.Unsent, err = er.hasUnsentRequest(r, space, ask.Label)
			}
			return err
		})
		if err != nil {
			return sum, err
		}
		addTally(&sum, &one)
		if latest.ID != "" {
			regions := er.concerned(space)
			requests[regions] = append(requests[regions], erasure.SpaceRef{Space: space, Ref: latest})
		}
	}
	return sum, er.survey(ctx, &sum, ask.Label, requests)
}

// WroteEverywhere reports whether no space of the region still waits for the cluster's request for a label, and the core holds
// the ops that this node has written for that request.
func (er *erasureReporter) WroteEverywhere(label session.Digest) (bool, error) {
	return storeread.Value(er.reads.View, func(r session.Reader) (bool, error) {
		due, err := erase.DueErasures(r)
		if err != nil {
			return false, err
		}
		for _, d := range due {
			waits, err := erase.LacksEverywhere(r, d.Space, label)
			if err != nil || waits && er.role.Regions().Serves(d.Space) == nil {
				return false, err
			}
		}
		spaces, err := replica.Spaces(r)
		if err != nil {
			return false, err
		}
		for _, space := range servedSpaces(er.role, spaces) {
			if unsent, err := er.hasUnsentRequest(r, space, label); err != nil || unsent {
				return false, err
			}
		}
		return true, nil
	})
}

// hasUnsentRequest reports whether this node has written a request for a label into a space, which the core does not hold yet.
func (er *erasureReporter) hasUnsentRequest(r session.Reader, space string, label session.Digest) (bool, error) {
	requests, err := session.InForceAt(r, space, label)
	return slices.ContainsFunc(requests, func(q session.InForce) bool { return er.node.own(q.Dot.Origin) && !er.node.CoreHolds(space, q.Dot) }), err
}

// readsStreams has a core node read what its streams hold now, and reports whether that has worked. An edge has no streams.
func (er *erasureReporter) readsStreams(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, compareWithin)
	defer cancel()
	core, ok := er.role.(CoreRole)
	return !ok || core.Level(ctx)
}

// concerned names the regions that have or had a space.
func (er *erasureReporter) concerned(space string) string {
	if core, ok := er.role.(CoreRole); ok {
		return strings.Join(core.Concerned(space), " ")
	}
	return ""
}

// survey adds the states of the regions and nodes to a report. It asks once for all spaces that the same regions have.
func (er *erasureReporter) survey(ctx context.Context, sum *service.LabelReport, label session.Digest, requests map[string][]erasure.SpaceRef) error {
	keys := session.SortedKeys(requests)
	each := make([]service.ErasureReport, len(keys))
	surveys, ctx := errgroup.WithContext(ctx)
	surveys.SetLimit(surveysAtOnce)
	for i, key := range keys {
		surveys.Go(func() error {
			ask := erasure.AskAbout(label, requests[key])
			regions, nodes, err := er.whoFinished(ctx, ask)
			if err == nil {
				err = er.markAwaited(nodes, 0, label, ask.Spaces()...)
			}
			noteStates(&each[i], 0, regions, nodes, true)
			return err
		})
	}
	if err := surveys.Wait(); err != nil {
		return err
	}
	for _, states := range each {
		addTally(sum, &service.LabelReport{Finished: states.Finished, Regions: states.Regions, Nodes: states.Nodes})
	}
	return nil
}

// surveysAtOnce is how many sets of regions are asked at a time.
const surveysAtOnce = 16

// tallySpace counts the sessions with a label in one space, and names the latest request for that label there. everywhere
// says that the cluster has a request too.
func tallySpace(r session.Reader, space string, ask service.TallyAsk, everywhere bool) (one service.LabelReport, latest erasure.Ref, _ error) {
	ids, due, err := erase.Labelled(r, space, ask.Label)
	if err != nil {
		return one, latest, err
	}
	one.Left, one.Finished = len(ids), true
	one.LeftShared, err = erase.Shared(r, space, ask.Label, ids)
	if err != nil || ask.Count {
		return one, latest, err
	}
	log, err := readErasuresFor(r, space, ask.Label)
	if err != nil {
		return one, latest, err
	}
	if e, count := log.OfLabel(ask.Label); e != nil {
		one.Spaces, one.Sessions, one.Shared, latest = 1, count.Sessions, count.Shared, log.Ref(e)
	}
	if due || one.Spaces == 0 && one.Left > 0 && !everywhere {
		one.Open, one.Finished = 1, false
	}
	if one.NotCovered, err = describeNamelessChains(r, space); err != nil {
		return one, latest, err
	}
	if !due {
		spared, err := erase.SparedByDates(r, space, ask.Label)
		one.NotCovered = append(one.NotCovered, service.SparedByDates(space, spared)...)
		return one, latest, err
	}
	awaited, err := session.AwaitedNodes(r, space, ask.Label)
	for _, node := range awaited {
		one.NotCovered = append(one.NotCovered, "hidden sessions that wait for a change of their labels from "+node)
	}
	return one, latest, err
}

// addTally adds a report on other spaces to a sum. Of each node and region, the least advanced state stays.
func addTally(sum, more *service.LabelReport) {
	sum.Spaces, sum.Sessions, sum.Left, sum.Open = sum.Spaces+more.Spaces, sum.Sessions+more.Sessions, sum.Left+more.Left, sum.Open+more.Open
	sum.Shared, sum.LeftShared = sum.Shared+more.Shared, sum.LeftShared+more.LeftShared
	sum.Finished, sum.NotCovered = sum.Finished && more.Finished, slices.Compact(append(sum.NotCovered, more.NotCovered...))
	sum.Regions = append(sum.Regions, more.Regions...)
	slices.SortStableFunc(sum.Regions, func(a, b service.ErasureRegion) int {
		return cmp.Or(cmp.Compare(a.Region, b.Region), erasure.CompareStates(a.State, b.State))
	})
	sum.Regions = slices.CompactFunc(sum.Regions, func(a, b service.ErasureRegion) bool { return a.Region == b.Region })
	sum.Nodes = append(sum.Nodes, more.Nodes...)
	slices.SortStableFunc(sum.Nodes, func(a, b service.ErasureNode) int {
		return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Key, b.Key), erasure.CompareStates(a.State, b.State))
	})
	sum.Nodes = slices.CompactFunc(sum.Nodes, func(a, b service.ErasureNode) bool { return a.Node == b.Node && a.Key == b.Key })
}
