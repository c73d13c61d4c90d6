package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/node/patrol"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
)

// seen passes err on and, when it is about a damaged record, has the record
// repaired. A full queue is no harm: the next read of the record asks again.
func (n *Node) seen(err error) error {
	if corrupt, ok := errors.AsType[*session.CorruptError](err); ok {
		if !errors.Is(corrupt, session.ErrHistoryAway) {
			n.modes.Set("record_damaged", corrupt.Error())
			n.patrol.NoteDamage()
		}
		select {
		case n.damage <- func(r *repair.Repairer) { r.ReportDamage(corrupt) }:
		default:
		}
	}
	return admission.Refusal(err)
}

// withContents runs do again after fetching each old message that it lacks. A delivery cannot leave that fetch to
// [Node.seen], because its failure ends the attachment that the fetch needs.
func (n *Node) withContents(ctx context.Context, do func() error) error {
	var met storeread.Damage
	for {
		err := do()
		c := met.Next(err)
		if c == nil || !storeread.IsAway(c) {
			return err
		}
		n.mend(ctx, c)
	}
}

// mend has a damaged record repaired for a client that waits. It returns after the repair, or when the time is up.
func (n *Node) mend(ctx context.Context, c *session.CorruptError) {
	done := make(chan struct{})
	wait, cancel := context.WithTimeout(ctx, storeread.WaitFor(c))
	defer cancel()
	select {
	case n.damage <- func(r *repair.Repairer) { r.RequestRepair(c, func() { close(done) }) }:
	case <-wait.Done():
		return
	}
	select {
	case <-done:
	case <-wait.Done():
	}
}

// newPatrol connects the patrol of records to the repairs.
func newPatrol(s *store.Store, seen func(error) error, modes *service.DegradedModes, log *slog.Logger) *patrol.Patrol {
	report := func(damage *session.CorruptError) { _ = seen(damage) } // it has been passed on to be repaired
	repairing := func() bool {
		return slices.ContainsFunc(modes.All(), func(d service.Degradation) bool { return d.Name == "record_damaged" })
	}
	return patrol.New(patrol.Config{Store: s, Repair: report, Repairing: repairing, Log: log})
}

const damageQueue = 64 // calls waiting for the loop that repairs

// repairLoop runs [repair.Repairer].
func (n *Node) repairLoop(ctx context.Context) error {
	repairs := repair.Repairer{Host: repairHost{n, ctx}, Node: n.cfg.Name, OnlyCore: coreCount(n.role) == 1}
	again := lifecycle.Ticks(ctx, repair.RepairEvery)
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case call := <-n.damage:
			call(&repairs)
		case <-again:
			repairs.RetryAll()
		}
	}
}

// repairHost implements [repair.Host].
type repairHost struct {
	*Node
	ctx context.Context // of repairLoop
}

// Spawn runs the job to its end, so a node runs one job at a time.
func (repairHost) Spawn(job func()) { job() }

// Await has nothing to wait for, because the job that start spawns has ended when start returns.
func (repairHost) Await(start func(done func())) { start(func() {}) }

func (h repairHost) Update(do func(session.Tx) error) error { return h.Node.Update(h.ctx, do) }

func (h repairHost) Remake(key []byte) (space string, err error) {
	err = h.Update(func(tx session.Tx) (err error) {
		space, err = repair.Remake(tx, h.replica, h.identity, key, h.feeds.Told)
		return err
	})
	return space, err
}

func (h repairHost) Fetch(source string, ask protocol.OpAsk) ([]byte, error) {
	return h.fetchOp(h.ctx, source, ask)
}

func (h repairHost) FetchContents(ask protocol.ContentsAsk) ([]byte, error) {
	var core string
	if s := h.uplink; s != nil {
		s.call(func(u *uplink.Uplink) { core = u.HistorySource() })
	}
	if core == "" {
		return nil, session.ErrHistoryAway
	}
	return h.askForOps(h.ctx, core, ask)
}

func (h repairHost) Wall() uint64 { return uint64(max(h.clock.Wall().UnixMilli(), 0)) }

func (h repairHost) Touch(heads []protocol.FeedHead) {
	for _, f := range heads {
		h.feeds.Touch(f)
	}
}

func (h repairHost) Rebuilt(space, id string) { h.hub.Notify(space, id) }

func (h repairHost) Unanswered(ask protocol.OpAsk) {
	if s := h.sync.Load(); s != nil && h.ctx.Err() == nil {
		s.call(func(u *uplink.Uplink) { u.Unanswered(ask) })
	}
}

func (h repairHost) Repaired(key []byte, err error, left *session.CorruptError) {
	if left == nil {
		h.modes.Clear("record_damaged")
	} else {
		h.modes.Set("record_damaged", left.Error())
	}
	record := slog.String("record", fmt.Sprintf("%q", key))
	switch {
	case err == nil:
		h.repairs.Add(1)
		h.patrol.NoteRepair()
		h.cfg.Log.Warn("record repaired", record)
	case h.ctx.Err() == nil:
		h.cfg.Log.Error("record not repaired", record, slog.Any("error", err))
	}
}

// mended notes a record that was made anew before the committer runs.
func (n *Node) mended(key []byte) {
	n.repairs.Add(1)
	n.cfg.Log.Warn("record repaired", slog.String("record", fmt.Sprintf("%q", key)))
}

// fetchOp asks other nodes for an op.
func (n *Node) fetchOp(ctx context.Context, subject string, ask protocol.OpAsk) ([]byte, error) {
	if subject == repair.OtherRegions {
		if answer := n.role.Regions().FetchOp(ctx, ask); answer != nil {
			return answer, nil
		}
		return nil, errors.New("no other region gave the op")
	}
	if n.role.Alone() {
		return nil, errors.New("no core is configured")
	}
	data, err := protocol.AppendMessage(nil, ask)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, repair.FetchTimeout)
	defer cancel()
	answer, err := n.role.Request(ctx, subject, data)
	if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		n.cfg.Log.Info("question for an op timed out", slog.String("subject", subject))
	}
	if err != nil {
		return nil, fmt.Errorf("fetch op %d of %s of %s: %w", ask.Seq, ask.Origin, ask.Space, err)
	}
	return answer, nil
}

// AnswerOp hands out an op to a node whose record of it is damaged; data is an
// encoded OpAsk. It does not answer if it cannot read the question or the op.
func (n *Node) AnswerOp(data []byte, reply string, publish func(subject string, data []byte) error) {
	m, err := protocol.DecodeMessage(data)
	ask, ok := m.(protocol.OpAsk)
	if err != nil || !ok || reply == "" {
		n.MessageDropped()
		n.cfg.Log.Warn("question for an op dropped", slog.Any("error", err))
		return
	}
	answer, err := storeread.Value(n.View, func(r session.Reader) ([]byte, error) { return repair.AnswerOp(r, ask) })
	if errors.Is(err, session.ErrCorrupt) {
		return
	}
	if err == nil && answer != nil {
		err = publish(reply, answer)
	}
	if err != nil {
		n.cfg.Log.Warn("op not handed out", slog.String("space", ask.Space), slog.Any("error", err))
	}
}
