package edge

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/gossip"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/cluster/membership"
	"github.com/causeway-sync/causeway/internal/front"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/node/filekeeper"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/run/recentlog"
	"github.com/causeway-sync/causeway/internal/run/systemd"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/sync/liveness"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
)

// Edge is an edge node. Open it, then Run it.
type Edge struct {
	cfg         Config
	log         *slog.Logger
	node        *node.Node
	ring        *gossip.Ring     // nil without gossip
	pilot       *link.Pilot      // nil when there will never be a choice
	link        *link.Link       // nil when no core is configured and no gossip
	signals     *link.SignalWire // nil likewise
	sync        *node.Sync       // nil likewise
	statements  *statements      // nil likewise
	near        *near            // nil unless neighbours are synced with
	listener    net.Listener
	redis       net.Listener   // nil: none
	monitor     *front.Monitor // nil: none is configured
	access      *front.Access
	models      *node.ModelSettings          // nil: no rollout sets values of the model servers
	own         *credentials.Set             // nil: the cluster has no identities
	news        *news                        // nil likewise
	regions     *regions                     // nil likewise
	dismissal   atomic.Pointer[trust.Record] // says that the edge was revoked; nil: there is none
	order       *trust.Record                // to erase the data; nil: none. Owned by runDismissal until all parts have ended
	retired     chan struct{}                // closed when the edge learns that it was retired
	follows     bool                         // the edge carries what its certificate names
	learnsCores bool                         // the edge dials the core nodes that it hears of, since its configuration names none
	proxy       *link.Proxy                  // nil: the environment names none
	mover       liveness.Mover               // owned by the sync loop
	shared      membership.SharedNames       // this node's, if another one has it too
	notReady    time.Time                    // from when on it is worth a warning that the core is not ready; owned by the sync loop
	withdrawal  withdrawal
	opListeners opListeners
	started     time.Time
	secrets     *secret.Reader

	recent       *recentlog.Log
	absences     absences
	examinations chan uint64 // requests of core nodes; closed by nobody

	mu    sync.Mutex // guards what follows
	state service.LinkStatus
	lost  time.Time // see lostAt
}

// Open opens the store and the API's listener; version is that of the program.
// Errors name the key or the address that is wrong. Nothing runs before Run.
func Open(ctx context.Context, cfg Config, version string, log *slog.Logger) (e *Edge, err error) {
	if inventory.Ordered(cfg.Data) {
		return nil, resumeDestruction(cfg.Data)
	}
	recent := new(recentlog.Log)
	log = recent.Beside(log)
	if e, err = configure(cfg, log); err != nil {
		return nil, err
	}
	cfg = e.cfg
	e.recent, e.examinations = recent, make(chan uint64, maxExaminations)
	e.absences.begin(e.started, "the edge was not running, and was started")
	monitor, err := front.OpenMonitor(ctx, cfg.Monitor, log)
	if err != nil {
		return nil, err
	}
	e.monitor = monitor
	defer func() {
		if err != nil {
			err = errors.Join(err, monitor.Close())
		}
	}()
	keys, err := cfg.Privacy.Keys(ctx, e.secrets, cfg.Data)
	if err != nil {
		return nil, err
	}
	redis, err := front.ListenRedis(ctx, cfg.Redis, log)
	if err != nil {
		return nil, err
	}
	e.redis = redis
	defer func() {
		if err != nil && redis != nil {
			err = errors.Join(err, redis.Close())
		}
	}()
	if e.listener, err = front.ListenLater(ctx, "api", cfg.API, log); err != nil {
		return nil, err
	}
	defer systemd.ExtendStart(log)()
	opts := store.DefaultOptions(cfg.Data)
	opts.Log, opts.Keys = log, keys
	opts.ReserveBytes = uint64(cfg.Reserve)
	policy, err := admission.ParsePolicy(cfg.Durability)
	if err != nil {
		return nil, errors.Join(err, e.listener.Close())
	}
	e.node, err = node.Open(node.Config{
		Name: cfg.Node, Role: e.role(), Cluster: cfg.ClusterName, Version: version, Spaces: cfg.Spaces,
		Store: opts, CoreTimeout: time.Duration(cfg.CoreTimeout), Sweep: sweep.SweepEvery, Log: log,
		Clock: cfg.Clock, Limits: cfg.Limits, Policy: policy,
		SessionTTL: time.Duration(cfg.SessionTTL), Sync: cfg.syncSettings(), Rights: e.rights(), Versions: cfg.Versions, Search: cfg.Search,
		EraseWithin: cfg.Privacy.Within(), TakesTrial: e.own != nil,
	})
	if err != nil {
		return nil, errors.Join(err, e.listener.Close())
	}
	if e.own != nil {
		e.keepMembership()
		e.loadDismissal() // first: a revoked node must not write token files
	}
	e.access, err = front.OpenAccess(ctx, e.node, e.accessConfig())
	if err == nil && cfg.ModelSettings != "" {
		e.models, err = e.node.OpenModelSettings(ctx, cfg.ModelSettings, e.access)
	}
	if err != nil {
		return nil, errors.Join(err, e.node.Close(), e.listener.Close())
	}
	if !cfg.hasCore() {
		e.node.StartClearing(service.ClearingStatus{InPlace: true, Reason: "the edge has no core"})
	}
	if err := e.openWays(ctx); err != nil {
		return nil, errors.Join(err, e.node.Close(), e.listener.Close())
	}
	return e, nil
}

// configure does the part of a start that [Check] does too: it validates the configuration and reads who the edge is.
// It writes nothing and opens nothing.
func configure(cfg Config, log *slog.Logger) (*Edge, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	e := &Edge{cfg: cfg, log: log, secrets: &secret.Reader{Log: log}, started: time.Now(), state: service.LinkStatus{State: "down", Since: time.Now().UTC()}}
	if err := e.identify(); err != nil {
		return nil, err
	}
	return e, nil
}

func (e *Edge) accessConfig() front.AccessConfig {
	cfg := e.cfg
	return front.AccessConfig{API: cfg.API, Listener: e.listener, Monitor: e.monitor, Data: cfg.Data, Own: e.own,
		Insecure: cfg.Insecure, TLS: cfg.TLS, Secrets: e.secrets,
		Tokens: cfg.Tokens, Audit: cfg.Audit, AllowOrigins: cfg.AllowOrigins, Hosts: cfg.Hosts, Models: cfg.Models}
}

// openWays opens what leads to other nodes.
func (e *Edge) openWays(ctx context.Context) (err error) {
	if !e.cfg.hasCore() {
		return nil
	}
	if err := e.openLink(); err != nil {
		return err
	}
	if gc := e.cfg.gossip(); gc.Enabled() {
		gc.Log, gc.Card.API, gc.Secrets = e.log, e.Addr(), e.secrets
		if e.own != nil {
			gc.Card.Cluster = region.Qualified(e.cfg.ClusterName, e.own.Who.Region)
		}
		if e.ring, err = gossip.Start(ctx, gc); err != nil {
			return err
		}
	}
	if e.near != nil {
		e.near.ring = e.ring
	}
	if e.ring != nil || len(e.cfg.Core) > 1 || e.own != nil {
		e.pilot = link.NewPilot(e.link, e.ring, e.cfg.Core, e.attachedTo, e.log)
	} else {
		e.link.SetServers(e.cfg.Core)
	}
	if e.own != nil {
		e.regions.follow(ctx)
		e.followCores()
	}
	return nil
}

// Through says how core nodes are reached that gossip tells of, or of other regions: at the address,
// HOST:PORT, that f gives for the one at which they say they listen. It is called
// before Run.
func (e *Edge) Through(f func(addr string) string) {
	if e.pilot != nil {
		e.pilot.Through = f
	}
}

// attachedTo names the core node that the edge is attached to, empty for none.
func (e *Edge) attachedTo() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.state.State != "attached" {
		return ""
	}
	return e.state.Core
}

func (e *Edge) attachedCores() []string {
	if core := e.attachedTo(); core != "" {
		return []string{core}
	}
	return nil
}

func (e *Edge) fileWay() filekeeper.Way {
	return filekeeper.Way{Ask: e.link.Ask, Core: e.attachedTo, Takes: e.reaches}
}

// reaches reports whether the region that the edge uses now takes a space from it.
func (e *Edge) reaches(space string) bool {
	return e.regions == nil || e.regions.Reaches(space) && e.own.Rights().Reads(space)
}

func (e *Edge) openLink() error {
	lc := link.DefaultConfig()
	lc.Node, lc.Log, lc.Bandwidth = e.cfg.Node, e.log, int(e.cfg.Bandwidth)
	lc.Notice = time.Duration(e.cfg.LinkTimeout)
	e.proxy = link.ProxyFromEnvironment()
	lc.Proxy = e.proxy
	lc.OnUp, lc.OnDown = e.linkUp, e.linkDown
	if e.own != nil {
		lc.TLS = e.own.ToRegion(e.regions.takes)
	}
	var err error
	if e.link, err = link.New(lc); err != nil {
		return err
	}
	if e.news != nil {
		e.news.ask, e.news.moved, e.news.certified = e.link.Request, e.recordsMoved, e.offered
		e.access.ExchangeTrust(e.news)
		e.access.PassRevocations(func(ctx context.Context, ask []byte) ([]byte, error) {
			return e.link.Request(ctx, trust.RevokeSubject, ask)
		})
		e.recordsMoved() // since the last run
	}
	e.signals = link.NewSignalWire(e.link)
	mc := e.cfg.syncSettings().EdgeMachine()
	mc.Node, mc.Instance, mc.Cluster, mc.Origin = e.cfg.Node, node.NewInstance(), e.cfg.ClusterName, e.node.Origin()
	mc.Spaces, mc.Everything = e.carried()
	mc.Packs, mc.Unchecked = true, lc.TLS == nil
	sc := node.SyncConfig{Machine: mc, Classify: link.Classify, Compression: e.compression, OnFact: e.onFact}
	e.statements = newStatements(mc.Instance)
	sc.OnReportWanted, sc.OnExamine = e.statements.want, e.examine
	if e.node.Near() {
		e.near = newNear(e.cfg, e.node, e.access, e.log)
		sc.Near, e.near.attachedTo = e.near, e.attachedTo
	}
	if e.sync, err = node.NewSync(e.node, e.link, sc); err == nil && e.near != nil {
		e.near.sync = e.sync
	}
	return err
}

// URL is where clients of this machine reach the API, http or https.
func (e *Edge) URL() string { return e.access.URL() }

// Addr is where the API listens.
func (e *Edge) Addr() string { return e.listener.Addr().String() }

// Listening reports whether this machine has the address already at which the API is to listen.
func (e *Edge) Listening() bool { return front.Listens(e.listener) }

// Run serves the API and syncs until ctx ends; then it lets answers of models (for up to 25 s) and requests finish,
// commits what they wrote and closes the store. An edge that is revoked with the order
// to erase its data ends too, destroys the data, and returns an error that says so.
func (e *Edge) Run(ctx context.Context) error {
	var around func(http.Handler) http.Handler
	if e.near != nil {
		around = e.near.mount
	}
	parts := []lifecycle.Part{
		{Name: "api", Run: func(ctx context.Context) error { return e.access.Serve(ctx, around) }},
	}
	parts = append(parts, e.access.RedisParts(e.cfg.Redis, e.redis)...)
	if e.link != nil {
		parts = append(parts,
			lifecycle.Part{Name: "link", Run: e.runLink},
			lifecycle.Part{Name: "incoming", Run: e.watchIncoming},
			lifecycle.Part{Name: "signals", Run: e.signals.Run},
			lifecycle.Part{Name: "report", Run: e.tellCore},
			lifecycle.Part{Name: "diagnosis", Run: e.diagnose},
			lifecycle.Part{Name: "erasures", Run: e.watchErasures},
			lifecycle.Part{Name: "files up", Run: func(ctx context.Context) error { return e.node.Files().Bring(ctx, e.fileWay()) }},
			lifecycle.Part{Name: "offered files", Run: e.node.Files().RunOffers},
			lifecycle.Part{Name: "sync", Run: e.sync.Run})
	}
	if e.news != nil && e.link != nil {
		parts = append(parts, lifecycle.Part{Name: "news", Run: e.news.Run}, lifecycle.Part{Name: "web certificate", Run: e.runWeb},
			lifecycle.Part{Name: "retirement", Run: e.runRetired}, lifecycle.Part{Name: "dismissal", Run: e.runDismissal},
			lifecycle.Part{Name: "regions", Run: e.regions.Run}, lifecycle.Part{Name: "withdrawal", Run: e.runWithdrawal})
	}
	if e.cfg.Settings != "" {
		parts = append(parts, lifecycle.Part{Name: "settings", Run: func(ctx context.Context) error { return e.node.FollowSettings(ctx, e.cfg.Settings) }})
	}
	if e.models != nil {
		parts = append(parts, lifecycle.Part{Name: "model settings", Run: e.models.Run})
	}
	if e.pilot != nil {
		parts = append(parts, lifecycle.Part{Name: "pilot", Run: e.pilot.Run})
	}
	if e.ring != nil {
		parts = append(parts, lifecycle.Part{Name: "gossip", Run: e.ring.Run})
	}
	state := "ready"
	if !e.Listening() {
		state = "node runs, its api waits for its address"
	}
	e.log.Info(state, slog.String("node", e.cfg.Node), slog.String("api", e.Addr()),
		slog.String("origin", string(e.node.Origin())))
	ctx, end := e.access.AfterAnswers(ctx)
	defer end()
	err := e.node.Around(ctx, parts...)
	if e.order != nil {
		return errors.Join(err, destroy(e.cfg.Data, e.order))
	}
	return err
}

func (e *Edge) runLink(ctx context.Context) error {
	take := func(_, _ string, data []byte) { e.sync.Receive(ctx, data) }
	for _, subject := range []string{protocol.DeliverSubject(e.cfg.Node), protocol.ReceiptSubject(e.cfg.Node)} {
		cancel, err := e.link.Subscribe(subject, take)
		if err != nil {
			return fmt.Errorf("listen on %s: %w", subject, err)
		}
		defer cancel()
	}
	if err := e.listenForOps(e.asked()); err != nil { // until the link ends
		return err
	}
	if e.news != nil {
		cancel, err := e.link.Subscribe(trust.NewsSubject, func(string, string, []byte) { e.news.hear() })
		if err != nil {
			return fmt.Errorf("listen on %s: %w", trust.NewsSubject, err)
		}
		defer cancel()
	}
	return e.link.Run(ctx)
}

func (e *Edge) answerOp(_, reply string, data []byte) { e.node.AnswerOp(data, reply, e.link.Publish) }

// watchIncoming tells the sync when a big message is on its way here.
func (e *Edge) watchIncoming(ctx context.Context) error {
	var coming liveness.Incoming
	return lifecycle.Every(ctx, incomingEvery, func() {
		if coming.Look(e.link.Came()) {
			e.sync.Input(ctx, protocol.Incoming{})
		}
	})
}

func (e *Edge) linkUp(server string) {
	if e.news != nil {
		e.news.hear()
	}
	e.setState(service.LinkStatus{State: "connecting", Core: server})
	e.sync.Input(context.Background(), protocol.LinkUp{Core: server})
}

func (e *Edge) linkDown(err error) {
	st := service.LinkStatus{State: "down"}
	now := time.Now().UTC()
	st.LastSeen = &now
	e.setState(st)
	tellLinkDown(e.log, err)
	e.absences.begin(time.Now(), linkLoss(err))
	e.lostAt(now)
	if e.pilot != nil {
		e.pilot.LinkLost()
	}
	e.sync.Input(context.Background(), protocol.LinkDown{})
}

// lostAt notes since when there is no core, zero for never, and gives what it was before. The
// first loss since the last attach counts.
func (e *Edge) lostAt(now time.Time) (before time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	before = e.lost
	if now.IsZero() || before.IsZero() {
		e.lost = now
	}
	return before
}

// tellAttached says how long the node was without the core before.
func tellAttached(log *slog.Logger, f protocol.AttachGranted, lost, now time.Time) {
	what := []slog.Attr{slog.String("core", f.Core), slog.Int("stores", f.Stores), slog.Int("required", f.Required)}
	if without := now.Sub(lost).Round(time.Second); !lost.IsZero() && without > 0 {
		what = append(what, slog.Duration("without", without))
	}
	log.LogAttrs(context.Background(), slog.LevelInfo, "attached", what...)
}

// tellLinkDown logs why the link is down: it was lost, or, without an error, this node
// closed it, to end or for a better core node.
func tellLinkDown(log *slog.Logger, err error) {
	if err == nil {
		log.Info("link to the core closed by this node")
		return
	}
	log.Warn("link to the core lost; writes are kept here and sent later", slog.Any("error", err))
}

// tellAttachFailed leaves out the code of a core node that did not answer.
func tellAttachFailed(log *slog.Logger, level slog.Level, f protocol.AttachFailed) {
	why := []slog.Attr{slog.String("core", f.Core)}
	if f.Code != 0 {
		why = append(why, slog.String("code", f.Code.String()))
	}
	log.LogAttrs(context.Background(), level, "attach failed", append(why, slog.String("detail", f.Detail))...)
}

func (e *Edge) onFact(f protocol.Fact) {
	switch f := f.(type) {
	case protocol.AttachGranted:
		if !e.shared.Has(e.cfg.Node, time.Now()) {
			tellAttached(e.log, f, e.lostAt(time.Time{}), time.Now())
		}
		e.notReady = time.Time{}
		e.absences.end(time.Now())
		e.node.CoreAnswers()
		e.node.Files().EnoughCores(f.Required)
		e.setState(service.LinkStatus{State: "attached", Core: f.Core})
		e.statements.granted(f.Attachment)
	case protocol.AttachmentLost:
		e.absences.detached(time.Now(), f)
		if f.Reason != "link" && !e.shared.Has(e.cfg.Node, time.Now()) { // that the link is lost was told
			e.log.Warn("attachment lost", slog.String("core", f.Core), slog.String("reason", f.Reason))
		}
		if e.link.Up() {
			e.setState(service.LinkStatus{State: "connecting", Core: f.Core})
		} else { // the attachment may have been noted after the link's loss
			e.setState(service.LinkStatus{State: "down"})
		}
	case protocol.StoreReplaced:
		e.node.Inventory().Refill()
	case protocol.CloneSuspected:
		e.shared.Note(f.Node, time.Now(), e.log)
	case protocol.AttachFailed:
		tellAttachFailed(e.log, e.levelOf(f), f)
		if f.Code != 0 {
			e.setRefusal(f)
			e.absences.hindered(f.Core + " refused the edge: " + f.Code.String())
		}
		if e.mover.Move(protocol.Instant(time.Since(e.started)), f) {
			e.link.MoveOn()
		}
	case protocol.CoreCutOff:
		if e.pilot != nil && e.mover.Leave(protocol.Instant(time.Since(e.started))) {
			e.pilot.Leave(f.Core)
		}
	default:
		e.log.Debug("sync", slog.String("fact", fmt.Sprintf("%T %+v", f, f)))
	}
}

// levelOf says how much a failed attach matters: a core node that starts is not ready for
// some seconds.
func (e *Edge) levelOf(f protocol.AttachFailed) slog.Level {
	if f.Code != protocol.CodeNotReady {
		e.notReady = time.Time{}
		return slog.LevelWarn
	}
	switch now := time.Now(); {
	case e.notReady.IsZero():
		e.notReady = now.Add(startsWithin)
	case now.After(e.notReady):
		e.notReady = now.Add(10 * startsWithin)
		return slog.LevelWarn
	}
	return slog.LevelDebug
}

// startsWithin is how long a core node may say that it is not ready before that is a
// reason for a warning.
const startsWithin = 30 * time.Second

func (e *Edge) setState(st service.LinkStatus) {
	if e.ring != nil {
		e.ring.SetCut(st.State != "attached")
	}
	if e.changeState(st) {
		e.node.Files().LinkChanged()
		e.access.LinkChanged()
	}
}

// changeState reports whether st differs from the state before.
func (e *Edge) changeState(st service.LinkStatus) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if st.State == e.state.State && st.Core == e.state.Core {
		return false
	}
	st.Since = time.Now().UTC()
	if st.LastSeen == nil {
		st.LastSeen = e.state.LastSeen
	}
	e.state = st
	return true
}

func (e *Edge) setRefusal(f protocol.AttachFailed) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.state.Refused = fmt.Sprintf("%s: %s", f.Code, f.Detail)
}

func (e *Edge) compression() protocol.Compression {
	switch e.cfg.Compress {
	case "on":
		return protocol.Zstd
	case "auto":
		if e.link.Trip() > compressFrom {
			return protocol.Zstd
		}
	}
	return protocol.Plain
}

// incomingEvery is the pause between looks at what has come over the link.
const incomingEvery = time.Second

// compressFrom is the round trip from which on the link and not the processor
// is taken for the bottleneck.
const compressFrom = 5 * time.Millisecond
