package light

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/liveness"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Config describes a shop.
type Config struct {
	Own      *credentials.Set // of a node that has joined
	Space    string
	Cores    []string // URLs
	Starts   int      // how often the shop has started and written before it first reaches the core
	Rollouts []string // in [FleetSpace], which the shop's application uses
	Counts   *Counts  // may be shared by many shops
}

// Counts adds up what shops have moved.
type Counts struct {
	Uploaded atomic.Int64
	// Batches are the uploads with several frames.
	Batches atomic.Int64
	// Again and AgainBytes are the part of the uploads for which enough core nodes had given a receipt before.
	Again, AgainBytes atomic.Int64
	// Delivered are ops that the core has sent to a shop which held them already.
	Delivered atomic.Int64
	// RecordBytes is the size of the answers to questions for trust records.
	RecordBytes atomic.Int64
}

// Edge is a shop. [Edge.Run] keeps it in sync; the other methods may be called from any goroutine.
type Edge struct {
	disk

	cfg        Config
	name       string
	counts     *Counts
	link       *link.Link
	pilot      *link.Pilot
	driver     driver
	records    records
	trouble    trouble
	inputs     chan protocol.EdgeInput // closed by nobody
	ended      chan struct{}           // closed when the machine takes no more inputs
	stopped    chan struct{}           // closed when Run returns
	reportDue  lifecycle.Bell
	writing    sync.Mutex             // keeps the heads in order on their way to the machine
	core       atomic.Pointer[string] // nil: not attached
	attachment atomic.Uint64          // the last one that was granted
	released   atomic.Uint64          // ops
}

// disk is what a shop keeps from one start to the next.
type disk struct {
	*History
	fleet     *fleetCopy
	ledger    *trust.Ledger
	confirmed map[protocol.Feed]vclock.Seq // the highest that was ever released; owned by the driver
}

// New makes a shop that has written a message after each of its starts.
func New(cfg Config) (*Edge, error) {
	name := cfg.Own.Who.Name
	fleet, err := newFleetCopy(name, cfg.Rollouts)
	if err != nil {
		return nil, err
	}
	d := disk{History: &History{space: cfg.Space}, fleet: fleet, ledger: trust.NewLedger(cfg.Own.Root),
		confirmed: make(map[protocol.Feed]vclock.Seq)}
	for range cfg.Starts - 1 {
		if err := d.begin(newOrigin(name)); err != nil {
			return nil, err
		}
	}
	return start(cfg, d, 0)
}

// Restart waits until [Edge.Run] has returned, and returns the shop after its next start. The shop writes
// backlog messages before it reaches the core.
func (e *Edge) Restart(backlog int) (*Edge, error) {
	<-e.stopped
	next, err := start(e.cfg, e.disk, backlog)
	if err != nil {
		return nil, err
	}
	next.released.Store(e.Released())
	return next, nil
}

// start makes a shop with what it has kept, a new origin, and backlog more messages.
func start(cfg Config, d disk, backlog int) (*Edge, error) {
	e := &Edge{disk: d, cfg: cfg, name: cfg.Own.Who.Name, counts: cfg.Counts,
		inputs: make(chan protocol.EdgeInput, 64), ended: make(chan struct{}), stopped: make(chan struct{}), reportDue: lifecycle.NewBell(),
		trouble: trouble{off: make(chan struct{})}}
	timeout := time.Duration(edge.DefaultConfig().LinkTimeout)
	mc := syncconfig.Settings{LinkTimeout: timeout}.EdgeMachine()
	mc.Node, mc.Instance, mc.Cluster, mc.Origin = e.name, randomName(16), cfg.Own.Settings.ClusterName, newOrigin(e.name)
	mc.Spaces, mc.Packs = []string{FleetSpace, cfg.Space}, true
	if err := e.begin(mc.Origin); err != nil {
		return nil, err
	}
	for range backlog {
		if _, err := e.say(Text()); err != nil {
			return nil, err
		}
	}
	var held []protocol.EdgeInput
	for _, head := range append(e.persisted(), e.fleet.persisted()...) {
		head.Released = e.confirmed[head.Feed]
		held = append(held, head)
	}
	err := e.driver.open(e, mc, held)
	if err != nil {
		return nil, err
	}
	lc := link.DefaultConfig()
	lc.Node, lc.Notice, lc.TLS = e.name, timeout, cfg.Own.ToCore()
	lc.OnUp, lc.OnDown = e.linkUp, e.linkDown
	e.link, err = link.New(lc)
	if err != nil {
		return nil, err
	}
	e.records = records{link: e.link, counts: cfg.Counts, due: lifecycle.NewBell(), ledger: d.ledger}
	e.pilot = link.NewPilot(e.link, nil, cfg.Cores, e.AttachedTo, slog.New(slog.DiscardHandler))
	return e, nil
}

// Run syncs until ctx ends, until the shop is switched off, or until something happens that must not happen to this shop.
func (e *Edge) Run(ctx context.Context) error {
	defer close(e.stopped)
	err := lifecycle.Run(ctx,
		lifecycle.Part{Name: "sync", Run: e.driver.run},
		lifecycle.Part{Name: "link", Run: e.runLink},
		lifecycle.Part{Name: "pilot", Run: e.pilot.Run},
		lifecycle.Part{Name: "incoming", Run: e.watchIncoming},
		lifecycle.Part{Name: "trust records", Run: e.records.run},
		lifecycle.Part{Name: "report", Run: e.report},
		lifecycle.Part{Name: "switch", Run: e.trouble.awaitOff})
	if err != nil && !e.trouble.isOff() {
		return fmt.Errorf("%s: %w", e.name, err)
	}
	return nil
}

// Write appends a message, and acknowledges it at level local by returning. A shop that is switched off writes nothing.
func (e *Edge) Write() error {
	if e.trouble.isOff() {
		return nil
	}
	e.writing.Lock()
	defer e.writing.Unlock()
	head, err := e.say(Text())
	if err != nil {
		return err
	}
	e.input(head)
	return nil
}

// Name returns the name of the node.
func (e *Edge) Name() string { return e.name }

// Space returns the name of the shop's space.
func (e *Edge) Space() string { return e.space }

// AttachedTo names the core node that the shop is attached to; it is empty if there is none.
func (e *Edge) AttachedTo() string {
	if core := e.core.Load(); core != nil {
		return *core
	}
	return ""
}

// Released returns for how many ops enough core nodes have given a receipt.
func (e *Edge) Released() uint64 { return e.released.Load() }

func (e *Edge) input(in protocol.EdgeInput) {
	select {
	case e.inputs <- in:
	case <-e.ended:
	}
}

func (e *Edge) linkUp(server string) {
	e.records.hear()
	e.input(protocol.LinkUp{Core: server})
}

func (e *Edge) linkDown(error) {
	e.core.Store(nil)
	e.pilot.LinkLost()
	e.input(protocol.LinkDown{})
}

func (e *Edge) runLink(ctx context.Context) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	receive := func(subject, _ string, data []byte) {
		m, err := protocol.DecodeMessage(data)
		if err != nil {
			fail(fmt.Errorf("message on %s: %w", subject, err))
			return
		}
		if _, wanted := m.(protocol.NodeReport); wanted {
			e.reportDue.Ring()
			return
		}
		e.input(protocol.Received{Message: m})
	}
	for _, subject := range []string{protocol.DeliverSubject(e.name), protocol.ReceiptSubject(e.name)} {
		cancel, err := e.link.Subscribe(subject, receive)
		if err != nil {
			return fmt.Errorf("listen on %s: %w", subject, err)
		}
		defer cancel()
	}
	cancel, err := e.link.Subscribe(trust.NewsSubject, func(string, string, []byte) { e.records.hear() })
	if err != nil {
		return fmt.Errorf("listen on %s: %w", trust.NewsSubject, err)
	}
	defer cancel()
	err = e.link.Run(ctx)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// watchIncoming tells the machine when a big message is on its way here.
func (e *Edge) watchIncoming(ctx context.Context) error {
	var coming liveness.Incoming
	return lifecycle.Every(ctx, time.Second, func() {
		if coming.Look(e.link.Came()) {
			e.input(protocol.Incoming{})
		}
	})
}

// report tells the core how the shop is, as often as an edge does.
func (e *Edge) report(ctx context.Context) error {
	var reports health.Reports
	last := erasure.Note{Run: randomName(8)}
	wanted := false // a core node may lack the statement
	began := time.Now()
	timer := time.NewTimer(time.Second)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-timer.C:
		case <-e.reportDue:
			reports, wanted = health.Reports{}, true
		}
		core := e.AttachedTo()
		if core == "" {
			timer.Reset(time.Second)
			continue
		}
		timer.Reset(health.ReportEvery)
		released := e.Released()
		r := protocol.NodeReport{Node: e.name, Version: "light", Core: core, Spaces: FleetSpace + "," + e.space, Rollouts: e.fleet.inUse(),
			BytesFree: 20 << 30, Backlog: e.Ops() - released, Sessions: uint64(len(e.Talks())), Absence: []byte("{}")}
		e.trouble.addTo(&r)
		if !reports.Due(protocol.Instant(time.Since(began)), core, r) {
			continue
		}
		notes, err := e.notes(&last, wanted)
		if err != nil {
			return err
		}
		wanted = false
		if err := e.tell(r, notes); err != nil {
			return err
		}
	}
}

// tell sends a report once for each note.
func (e *Edge) tell(r protocol.NodeReport, notes []erasure.Note) (err error) {
	for _, note := range notes {
		r.Erasures, err = json.Marshal(note)
		if err != nil {
			return err
		}
		data, err := protocol.AppendMessage(nil, r)
		if err != nil {
			return err
		}
		err = e.link.Publish(protocol.ReportSubject(e.name), data)
		if err != nil && !errors.Is(err, link.ErrDown) { // another report follows the next attach
			return err
		}
	}
	return nil
}

// Text returns a message of 200 characters that no other message has, and that compression does not shrink much.
func Text() string {
	var random [150]byte
	rand.Read(random[:]) // never fails
	return base64.StdEncoding.EncodeToString(random[:])
}

func randomName(length int) string { return strings.ToLower(rand.Text()[:length]) }

func newOrigin(node string) vclock.Origin { return vclock.Origin(node + "~" + randomName(8)) }
