package node

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// notAtAnEdge is what a request or a report lacks that is made at an edge with a core.
const notAtAnEdge = "the spaces that this edge does not carry; ask a core node"

// EraseEverywhere implements [service.Eraser]. It goes on after a space that fails, and returns the errors of all.
func (n *Node) EraseEverywhere(ctx context.Context, cmd session.Command, level service.Durability) (done service.ErasedEverywhere, err error) {
	do := cmd.Do.(session.EraseLabel)
	spaces, err := n.Spaces(ctx)
	if err = cmp.Or(n.member(), err); err != nil {
		return done, err
	}
	n.awaitWhole(ctx, "")
	q := n.everywhere(&cmd, do.Label)
	if err := n.checkBound(ctx, q.Label, do.AtMost); err != nil {
		return done, err
	}
	done = service.ErasedEverywhere{ID: q.ID, Spaces: []service.ErasedInSpace{}, NotCovered: []string{}}
	for _, space := range spaces {
		if refused := n.writable(space); refused != nil {
			done.NotCovered = append(done.NotCovered, refused.Error())
			continue
		}
		a, failed := n.eraseLabel(ctx, q.Command(space), session.EraseLabel{Label: do.Label}, level)
		if failed != nil {
			err = errors.Join(err, fmt.Errorf("space %s: %w", space, failed))
		}
		done.Spaces = append(done.Spaces, service.ErasedInSpace{ID: a.Request.String(), Space: space, Sessions: a.Erased, Shared: a.Shared,
			Version: a.Version.String(), Durability: a.Durability, Degraded: a.Degraded, Fallback: a.Fallback, Waits: a.Waits})
	}
	if core, ok := n.role.(CoreRole); ok { // last, or a sweep would write the request into a space before this node does
		err = errors.Join(err, core.Announce(ctx, q))
	} else if !n.role.Alone() {
		done.NotCovered = append(done.NotCovered, notAtAnEdge)
	}
	return done, err
}

// everywhere makes the request of a command. A retry under the same key gets the same id.
func (n *Node) everywhere(cmd *session.Command, label string) erase.Everywhere {
	id, now := sha256.Sum256([]byte(cmp.Or(cmd.Key, rand.Text())+"\x00"+label)), n.clock.Now()
	key, _, _ := strings.Cut(label, "=")
	return erase.Everywhere{ID: erasure.EverywherePrefix + hex.EncodeToString(id[:8]), Key: key, Label: session.LabelHash(label),
		At: clocksync.Stamp{Wall: now.Wall, Trust: now.Trust}, Actor: cmd.Actor, Subject: cmd.Subject}
}

func (n *Node) checkBound(ctx context.Context, label session.Digest, most *uint64) error {
	if most == nil {
		return nil
	}
	if err := n.mayCount(""); err != nil {
		return err
	}
	count, err := n.ReportLabel(ctx, service.TallyAsk{Label: label, Count: true})
	switch {
	case err != nil:
		return err
	case uint64(count.Left) > *most:
		return fmt.Errorf("%d sessions, at most %d: %w", count.Left, *most, erase.ErrTooManySessions)
	case len(count.NotCovered) > 0:
		return fmt.Errorf("the sessions cannot be counted without %s: %w", strings.Join(count.NotCovered, "; "), refusal.ErrUnavailable)
	}
	return nil
}

// StoreEverywhere is [erase.Everywhere.Store] for the spaces that the node stores, and for those of the named ones that it
// serves. In a space that is still moving here, the work waits until the node serves it.
func (n *Node) StoreEverywhere(ctx context.Context, q erase.Everywhere, named []string, all bool) error {
	known, err := storeread.Value(n.View, func(r session.Reader) (*erase.Everywhere, error) {
		return erase.EverywhereFor(r, q.Label)
	})
	if err != nil || known != nil && known.At.Wall >= q.At.Wall {
		return err
	}
	return n.seen(n.store.Update(ctx, store.Erase, func(tx session.Tx) error {
		spaces, err := replica.Spaces(tx) // in the commit: a space that comes later finds the request
		return errors.Join(err, q.Store(tx, append(spaces, n.served(named)...), all))
	}))
}

// served returns those of the spaces that the node serves.
func (n *Node) served(spaces []string) []string {
	return slices.DeleteFunc(slices.Clone(spaces), func(space string) bool { return n.role.Regions().Serves(space) != nil })
}

// ReportLabel implements [service.Eraser].
func (n *Node) ReportLabel(ctx context.Context, ask service.TallyAsk) (service.LabelReport, error) {
	report, err := n.Tally(ctx, ask, func(string) bool { return true })
	if err != nil {
		return report, err
	}
	if core, ok := n.role.(CoreRole); ok {
		for _, other := range core.Tallies(ctx, ask) {
			addTally(&report, &other)
		}
	}
	switch report.OnlyHere = isLinkedEdge(n.role); {
	case ask.Count:
		return report, nil
	case report.OnlyHere:
		report.Finished, report.NotCovered = false, append(report.NotCovered, notAtAnEdge)
	case report.Request == nil && !n.role.Alone():
		report.NotCovered = append(report.NotCovered, "spaces whose first data arrives later, because nobody has asked for all spaces")
	}
	report.Finished = report.Finished && (report.Spaces > 0 || report.Request != nil)
	if slices.ContainsFunc(report.Nodes, func(n service.ErasureNode) bool { return n.State == erasure.Revoked }) {
		report.NotCovered = append(report.NotCovered, "the disks of revoked devices")
	}
	report.NotCovered = append(report.NotCovered, "backups, exports, old data directories, and what change feeds have passed on")
	return report, nil
}

// Tally reports on a label in some of the spaces that the node serves.
func (n *Node) Tally(ctx context.Context, ask service.TallyAsk, counts func(space string) bool) (service.LabelReport, error) {
	sum := service.LabelReport{LabelHash: hex.EncodeToString(ask.Label[:]), Checked: n.Wall().UTC(), Finished: true,
		Regions: []service.ErasureRegion{}, Nodes: []service.ErasureNode{}, NotCovered: []string{}}
	if w := n.wholeness(""); w.Lacks() {
		sum.Finished, sum.NotCovered = false, append(sum.NotCovered, fmt.Sprintf("what %s lacks: %s", n.cfg.Name, w.Why))
	}
	var due []erase.DueErasure
	err := n.View(func(r session.Reader) (err error) {
		if due, err = erase.DueErasures(r); err != nil {
			return err
		}
		q, err := erase.EverywhereFor(r, ask.Label)
		if q != nil {
			sum.Request = &service.ClusterRequest{ID: q.ID, LabelKey: q.Key, Actor: q.Actor, Subject: q.Subject, At: q.At.Time().UTC()}
		}
		return err
	})
	spaces, failed := n.Spaces(ctx)
	if err = errors.Join(err, failed); err != nil {
		return sum, err
	}
	for _, d := range due { // a space that only certificates name so far has no ops
		spaces = append(spaces, d.Space)
	}
	slices.Sort(spaces)
	spaces = slices.DeleteFunc(n.served(slices.Compact(spaces)), func(space string) bool { return !counts(space) })
	each := make([]service.LabelReport, len(spaces))
	tallies, ctx := errgroup.WithContext(ctx)
	tallies.SetLimit(talliesAtOnce)
	for i, space := range spaces {
		tallies.Go(func() (err error) {
			each[i], err = n.tallySpace(ctx, space, ask, sum.Request != nil)
			return err
		})
	}
	if err := tallies.Wait(); err != nil {
		return sum, err
	}
	for i := range each {
		addTally(&sum, &each[i])
	}
	return sum, nil
}

// talliesAtOnce is how many spaces are asked about at a time. Each question waits for the nodes of all regions.
const talliesAtOnce = 16

// tallySpace reports on the latest request for a label in one space. everywhere says that the cluster has a request too.
func (n *Node) tallySpace(ctx context.Context, space string, ask service.TallyAsk, everywhere bool) (one service.LabelReport, err error) {
	latest := erasure.Ask{Space: space}
	err = n.read(ctx, func(r session.Reader) error {
		ids, due, err := erase.Labelled(r, space, ask.Label)
		if err != nil {
			return err
		}
		one.Left = len(ids)
		one.LeftShared, err = erase.Shared(r, space, ask.Label, ids)
		if err != nil || ask.Count {
			return err
		}
		log, err := readErasures(r, space)
		if err != nil {
			return err
		}
		if e, count := log.OfLabel(ask.Label); e != nil {
			one.Spaces, one.Sessions, one.Shared = 1, count.Sessions, count.Shared
			latest.Erasures = []erasure.Ref{log.Ref(e)}
		}
		if due || one.Spaces == 0 && one.Left > 0 && !everywhere {
			one.Open = 1
		}
		return nil
	})
	if one.Finished = one.Open == 0; err != nil || one.Spaces == 0 {
		return one, err
	}
	regions, nodes, err := n.whoFinished(ctx, latest)
	var report service.ErasureReport
	noteStates(&report, 0, regions, nodes, true)
	one.Finished, one.Regions, one.Nodes = one.Finished && report.Finished, report.Regions, report.Nodes
	return one, err
}

// addTally adds a report on other spaces to a sum. Of each node and region, the least advanced state stays.
func addTally(sum, more *service.LabelReport) {
	sum.Spaces, sum.Sessions, sum.Left, sum.Open = sum.Spaces+more.Spaces, sum.Sessions+more.Sessions, sum.Left+more.Left, sum.Open+more.Open
	sum.Shared, sum.LeftShared = sum.Shared+more.Shared, sum.LeftShared+more.LeftShared
	sum.Finished, sum.NotCovered = sum.Finished && more.Finished, append(sum.NotCovered, more.NotCovered...)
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
