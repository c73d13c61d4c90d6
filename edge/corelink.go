package edge

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/session"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/gossip"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/cluster/membership"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/node/filekeeper"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/liveness"
	"github.com/causeway-sync/causeway/protocol"
)

// coreLink is everything with which an edge reaches other nodes. An edge without a core has none.
//
// [Open] makes it first, because it is the node's [node.Role]. It calls [coreLink.open] when the node is open, and
// from then on the link is whole. [Edge.Run] runs its parts.
type coreLink struct {
	*basics
	identity *identity // nil in a cluster without certificates

	conn       *link.Link
	proxy      *link.Proxy // nil if the environment names none
	signals    *link.SignalWire
	sync       *node.Sync
	statements *statements
	questions  settledQuestions
	away       awayList

	// The configuration decides whether the link has these.
	ring  *gossip.Ring // finds other nodes
	pilot *link.Pilot  // chooses among core nodes
	near  *near        // syncs with the other edges of the site

	mover        liveness.Mover         // owned by the sync loop
	notReady     time.Time              // from then on a core that is not ready is worth a warning; owned by the sync loop
	shared       membership.SharedNames // this node's name, if another node has it too
	opListeners  opListeners
	absences     absences
	examinations chan uint64 // requests of core nodes; closed by nobody

	mu    sync.Mutex // guards what follows
	state service.LinkStatus
	lost  time.Time // see lostAt
}

func newCoreLink(b *basics, id *identity) *coreLink {
	l := &coreLink{
		basics:       b,
		identity:     id,
		examinations: make(chan uint64, maxExaminations),
		state:        service.LinkStatus{State: "down", Since: time.Now().UTC()},
	}
	l.absences.begin(b.started, "the edge was not running, and was started")
	return l
}

// open prepares the connection and the sync, and starts gossip. api is the address that other nodes are told.
func (l *coreLink) open(ctx context.Context, api string) error {
	if err := l.openConn(); err != nil {
		return err
	}
	if l.identity != nil {
		l.identity.useLink(l)
	}
	if err := l.openSync(); err != nil {
		return err
	}
	if err := l.openGossip(ctx, api); err != nil {
		return err
	}
	if l.ring != nil || len(l.cfg.Core) > 1 || l.identity != nil {
		l.pilot = link.NewPilot(l.conn, l.ring, l.cfg.Core, l.attachedTo, l.log)
	} else {
		l.conn.SetServers(l.cfg.Core)
	}
	if l.identity != nil {
		l.identity.regions.follow(ctx)
		l.identity.followCores()
	}
	return nil
}

func (l *coreLink) openConn() (err error) {
	l.proxy = link.ProxyFromEnvironment()
	cfg := link.DefaultConfig()
	cfg.Node = l.cfg.Node
	cfg.Log = l.log
	cfg.Bandwidth = int(l.cfg.Bandwidth)
	cfg.Notice = time.Duration(l.cfg.LinkTimeout)
	cfg.Proxy = l.proxy
	cfg.OnUp = l.linkUp
	cfg.OnDown = l.linkDown
	if !l.ids.Certified() {
		cfg.Admit = l.admitCore
	}
	if l.identity != nil {
		cfg.TLS = l.identity.own.ToRegion(l.identity.regions.takes)
	}
	l.conn, err = link.New(cfg)
	return err
}

func (l *coreLink) openSync() (err error) {
	machine := l.cfg.syncSettings().EdgeMachine()
	machine.Node = l.cfg.Node
	machine.Instance = node.NewInstance()
	machine.Cluster = l.cfg.ClusterName
	machine.Origin = l.node.Origin()
	machine.Spaces, machine.Everything = l.carried()
	machine.Packs = true
	machine.NeedsBatches = true
	machine.Unchecked = l.identity == nil

	l.signals = link.NewSignalWire(l.conn)
	l.statements = newStatements(machine.Instance)
	cfg := node.SyncConfig{
		Machine:        machine,
		Classify:       link.Classify,
		Compression:    l.compression,
		OnFact:         l.onFact,
		OnReportWanted: l.statements.want,
		OnQuestions:    l.questions.add,
		OnAway:         l.away.set,
		OnExamine:      l.examine,
	}
	if l.node.Near() {
		l.near = newNear(l.cfg, l.node, l.access, l.log)
		l.near.attachedTo = l.attachedTo
		l.near.ids = l.ids
		cfg.Near = l.near
	}
	l.sync, err = node.NewSync(l.node, l.conn, cfg)
	return err
}

func (l *coreLink) openGossip(ctx context.Context, api string) (err error) {
	cfg := l.cfg.gossip()
	if cfg.Enabled() {
		cfg.Log = l.log
		cfg.Secrets = l.secrets
		cfg.Card.API = api
		if l.identity != nil {
			cfg.Card.Cluster = region.Qualified(l.cfg.ClusterName, l.identity.own.Who.Region)
		}
		l.ring, err = gossip.Start(ctx, cfg)
	}
	if l.near != nil {
		l.near.sync = l.sync
		l.near.ring = l.ring
	}
	return err
}

// parts lists what runs for the link.
func (l *coreLink) parts() []lifecycle.Part {
	parts := []lifecycle.Part{
		{Name: "link", Run: l.runConn},
		{Name: "incoming", Run: l.watchIncoming},
		{Name: "signals", Run: l.signals.Run},
		{Name: "report", Run: l.tellCore},
		{Name: "diagnosis", Run: l.diagnose},
		{Name: "erasures", Run: l.watchErasures},
		{Name: "files up", Run: func(ctx context.Context) error { return l.node.Files().Bring(ctx, l.fileWay()) }},
		{Name: "offered files", Run: l.node.Files().RunOffers},
		{Name: "sync", Run: l.sync.Run},
	}
	if l.pilot != nil {
		parts = append(parts, lifecycle.Part{Name: "pilot", Run: l.pilot.Run})
	}
	if l.ring != nil {
		parts = append(parts, lifecycle.Part{Name: "gossip", Run: l.ring.Run})
	}
	return parts
}

// runConn subscribes to what core nodes send to this edge, and keeps the connection until ctx ends.
func (l *coreLink) runConn(ctx context.Context) error {
	take := func(_, _ string, data []byte) { l.sync.Receive(ctx, data) }
	for _, subject := range []string{protocol.DeliverSubject(l.cfg.Node), protocol.ReceiptSubject(l.cfg.Node)} {
		cancel, err := l.conn.Subscribe(subject, take)
		if err != nil {
			return fmt.Errorf("listen on %s: %w", subject, err)
		}
		defer cancel()
	}
	if err := l.listenForOps(l.opSubjects()); err != nil { // until the link ends
		return err
	}
	if l.identity != nil {
		cancel, err := l.conn.Subscribe(trust.NewsSubject, func(string, string, []byte) { l.identity.news.hear() })
		if err != nil {
			return fmt.Errorf("listen on %s: %w", trust.NewsSubject, err)
		}
		defer cancel()
	}
	return l.conn.Run(ctx)
}

// reaches reports whether the region that the edge uses now takes a space from it.
func (l *coreLink) reaches(space string) bool {
	id := l.identity
	return id == nil || id.regions.Reaches(space) && id.own.Rights().Reads(space)
}

// regionInUse returns the region that the edge uses now. It is empty in a cluster without certificates.
func (l *coreLink) regionInUse() string {
	if l.identity == nil {
		return ""
	}
	return l.identity.regions.at()
}

// carried gives the spaces that the configuration has the edge carry, sorted, and whether it
// carries all. Default is among them, unless the edge has a certificate that does not name it.
func (l *coreLink) carried() (names []string, everything bool) {
	names = slices.DeleteFunc(slices.Clone(l.cfg.Spaces), func(s string) bool { return !session.ValidName(s) })
	if l.identity == nil || l.identity.own.Who.Reads("default") {
		names = append(names, "default")
	}
	slices.Sort(names)
	return slices.Compact(names), slices.Contains(l.cfg.Spaces, node.AllSpaces)
}

func (l *coreLink) fileWay() filekeeper.Way {
	return filekeeper.Way{Ask: l.conn.Ask, Core: l.attachedTo, Takes: l.reaches}
}

func (l *coreLink) answerOp(_, reply string, data []byte) {
	l.node.AnswerOp(data, reply, l.conn.Publish)
}

// incomingEvery is the pause between looks at what has come over the link.
const incomingEvery = time.Second

// watchIncoming tells the sync when a big message is on its way here.
func (l *coreLink) watchIncoming(ctx context.Context) error {
	var coming liveness.Incoming
	return lifecycle.Every(ctx, incomingEvery, func() {
		if coming.Look(l.conn.Came()) {
			l.sync.Input(ctx, protocol.Incoming{})
		}
	})
}

// compressFrom is the round trip from which on the link and not the processor
// is taken for the bottleneck.
const compressFrom = 5 * time.Millisecond

func (l *coreLink) compression() protocol.Compression {
	switch l.cfg.Compress {
	case "on":
		return protocol.Zstd
	case "auto":
		if l.conn.Trip() > compressFrom {
			return protocol.Zstd
		}
	}
	return protocol.Plain
}

// opListeners has the subscriptions at which other nodes ask for ops whose records are damaged there.
type opListeners struct {
	mu     sync.Mutex
	cancel map[string]func() // by subject
}

// opSubjects lists the subjects for [opListeners] that the edge's rights allow.
func (l *coreLink) opSubjects() (subjects []string) {
	if l.identity == nil {
		return []string{protocol.OpAskSubject}
	}
	for _, g := range l.identity.own.Rights().Spaces {
		if !g.IsPrefix() {
			subjects = append(subjects, trust.OpAskSubject(g.Space))
		}
	}
	return subjects
}

// listenForOps subscribes to these subjects, and to no others.
func (l *coreLink) listenForOps(subjects []string) error {
	ops := &l.opListeners
	ops.mu.Lock()
	defer ops.mu.Unlock()
	for subject, cancel := range ops.cancel {
		if !slices.Contains(subjects, subject) {
			cancel()
			delete(ops.cancel, subject)
		}
	}
	for _, subject := range subjects {
		if ops.cancel[subject] == nil {
			cancel, err := l.conn.Subscribe(subject, l.answerOp)
			if err != nil {
				return fmt.Errorf("listen on %s: %w", subject, err)
			}
			session.Assign(&ops.cancel, subject, cancel)
		}
	}
	return nil
}
