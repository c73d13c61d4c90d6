package bus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/internal/cluster/replies"
	"github.com/causeway-sync/causeway/internal/cluster/streamfiles"
	"github.com/causeway-sync/causeway/internal/network"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/run/process"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/internal/sync/streams"
)

const (
	startTimeout    = 30 * time.Second // listeners open after the stored streams are recovered
	shutdownTimeout = 10 * time.Second
	inspectEvery    = 30 * time.Second
	reviveEvery     = 2 * time.Second
)

// APITimeout bounds one request to JetStream.
const APITimeout = 3 * time.Second

// ErrNotReady says that the streams cannot be used yet: the cluster has no
// quorum, or the streams were not checked.
var ErrNotReady = errors.New("core: streams are not ready")

// Bus is the NATS server inside a core node: the listener for edges, the routes
// to the other core nodes, and the partition streams.
//
// [New] makes it, Start opens it, Run prepares the streams and watches over them,
// Close ends it; Run closes it too.
type Bus struct {
	// YieldPatience bounds each step of [Bus.HandOver]. It may be changed before Run.
	YieldPatience time.Duration

	cfg    Config
	log    *slog.Logger
	srv    *server.Server
	lg     *serverLog
	system *system
	nc     *nats.Conn // in-process
	js     jetstream.JetStream

	changes changes // among the core nodes

	ready     chan struct{} // closed by Run when all streams are there and checked
	readyOnce sync.Once
	closeOnce sync.Once
	closeErr  error

	gaveUp atomic.Bool // the server takes no writes until [Bus.revive] has started JetStream again

	layoutConfirmed atomic.Bool // the streams have this node's number of nodes and of partitions

	slowConsumers atomic.Uint64
	hidden        atomic.Uint64 // messages that a replica did not show and another had

	// rewindPatience is how long a stream may look shorter than a position
	// before it counts as recreated: a new leader may still be replaying its log.
	rewindPatience time.Duration
	reported       map[StreamProblem]bool // logged already; touched by Run only

	routing sync.Mutex // guards what follows
	learned []string   // cluster addresses beside the configured ones
	out     int        // core nodes that had been revoked since the start, when all shook hands last
	// compression is how routes may be compressed; empty: as at the start. See [Bus.ShakeHands].
	compression string

	mu        sync.Mutex       // guards what follows
	ids       []StreamID       // by partition; empty until seen
	slots     jetstream.Stream // of claims; nil until seen
	owners    jetstream.Stream // nil until seen
	lastError error            // why the streams could not be used when last looked at
}

// New validates the configuration and makes a bus. It opens nothing, so that those who need the bus can be made before it starts.
func New(cfg Config) (*Bus, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return newBus(cfg), nil
}

// UseKeys sets [Config.Keys], for keys that are not known yet when the bus is made. Call it before Start.
func (b *Bus) UseKeys(keys *keyring.Ring) { b.cfg.Keys = keys }

// Start starts the server and connects to it inside the process. It returns
// when the listeners are open; the streams may need a quorum that comes later
// (see [Bus.Run] and [Bus.WaitReady]). Addresses in use and a directory that
// cannot be used are errors that name them; nothing is left running then.
//
// If the bus has credentials, gate decides which clients of other processes may connect; with a nil gate none may.
func (b *Bus) Start(ctx context.Context, gate Gate) error {
	if err := streamfiles.CheckBuild(filepath.Dir(b.cfg.Dir)); err != nil {
		return err
	}
	for _, addr := range []string{b.cfg.Listen, b.cfg.ClusterListen} {
		if err := probeAddress(ctx, addr); err != nil {
			return err
		}
	}
	if err := b.startServer(ctx, gate); err != nil {
		return errors.Join(err, b.Close())
	}
	if err := b.connect(); err != nil {
		return errors.Join(err, b.Close())
	}
	return nil
}

func newBus(cfg Config) *Bus {
	log := cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	return &Bus{
		cfg:            cfg,
		log:            log,
		lg:             newServerLog(log),
		system:         newSystem(),
		ready:          make(chan struct{}),
		rewindPatience: streams.RewindPatience,
		YieldPatience:  yieldPatience,
		ids:            make([]StreamID, cfg.Partitions),
		reported:       make(map[StreamProblem]bool),
	}
}

// AddressError says that a listener's address cannot be used.
type AddressError struct {
	Addr string
	Err  error
}

func (e *AddressError) Error() string { return fmt.Sprintf("listen on %s: %v", e.Addr, e.Err) }

// Unwrap gives the reason, for instance syscall.EADDRINUSE.
func (e *AddressError) Unwrap() error { return e.Err }

// probeAddress tries an address before the server does, because the server
// reports a conflict only as a fatal log line.
func probeAddress(ctx context.Context, addr string) error {
	if addr == "" {
		return nil
	}
	if err := process.CheckPortFree(ctx, addr); err != nil {
		if oe, ok := errors.AsType[*net.OpError](err); ok {
			err = oe.Err
		}
		return &AddressError{Addr: addr, Err: err}
	}
	return nil
}

func (b *Bus) startServer(ctx context.Context, gate Gate) error {
	opts, err := b.cfg.serverOptions()
	if err != nil {
		return err
	}
	opts.CustomClientAuthentication = authenticator{b, gate} // kept when options are loaded again
	opts.CustomRouterAuthentication = routeAuthenticator{b}
	testNetwork := network.From(ctx)
	opts.DontListen = testNetwork != nil // the server itself can listen only on a socket
	srv, err := server.NewServer(opts)
	if err != nil {
		return fmt.Errorf("core: nats server options: %w", err)
	}
	if err := streamfiles.Convert(ctx, b.cfg.Dir, b.cfg.Keys, b.log); err != nil {
		return fmt.Errorf("core: streams: %w", err)
	}
	if err := b.checkStoredLayout(); err != nil {
		return err
	}
	if err := b.askPeersForLayout(ctx); err != nil {
		return err
	}
	if err := b.dropSingleStreams(); err != nil {
		return err
	}
	srv.SetLoggerV2(b.lg, false, false, false)
	b.srv, b.system.srv = srv, srv
	srv.Start()
	deadline := time.Now().Add(startTimeout)
	for !srv.ReadyForConnections(25 * time.Millisecond) {
		switch {
		case b.lg.fatalError() != nil:
			return b.lg.fatalError()
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case time.Now().After(deadline):
			return fmt.Errorf("core: nats server does not listen on %s after %v", b.cfg.Listen, startTimeout)
		}
	}
	if err := b.lg.fatalError(); err != nil {
		return err
	}
	if jc := srv.JetStreamConfig(); jc == nil || !jc.SyncAlways || !jc.Strict {
		return fmt.Errorf("core: jetstream in %s does not sync always; a core node refuses to run so",
			filepath.Clean(b.cfg.Dir))
	}
	if testNetwork != nil {
		testNetwork.Forward(b.cfg.Listen, srv.InProcessConn)
	}
	return nil
}

func (b *Bus) connect() error {
	nc, err := nats.Connect("",
		nats.Name("core "+b.cfg.Name),
		nats.InProcessServer(b.srv),
		nats.Timeout(startTimeout), // a busy machine takes longer than the 2 s of the library
		nats.MaxReconnects(-1),
		nats.ReconnectWait(50*time.Millisecond),
		nats.ReconnectBufSize(-1),
		nats.IgnoreDiscoveredServers(),
		nats.CustomInboxPrefix("_INBOX."+inboxToken(b.cfg.Name)+".bus"),
		nats.ErrorHandler(b.asyncError),
	)
	if err != nil {
		return fmt.Errorf("core: connect to own nats server: %w", err)
	}
	js, err := jetstream.New(nc)
	if err != nil {
		nc.Close()
		return fmt.Errorf("core: jetstream context: %w", err)
	}
	b.nc, b.js = nc, js
	return nil
}

func (b *Bus) asyncError(_ *nats.Conn, sub *nats.Subscription, err error) {
	subject := ""
	if sub != nil {
		subject = sub.Subject
	}
	if errors.Is(err, nats.ErrSlowConsumer) {
		b.slowConsumers.Add(1)
	}
	b.log.Warn("bus subscription", slog.String("subject", subject), slog.Any("error", err))
}

// Run creates or checks the streams, retrying until the cluster has a quorum,
// then inspects them every 30 s until ctx ends, and closes the bus. It returns
// [*DriftError] if a stream exists with settings that we must not run with, a configuration
// error if the core has another layout, and the reason if the server stops by itself.
func (b *Bus) Run(ctx context.Context) (err error) {
	defer func() { err = errors.Join(err, b.Close()) }()
	if err := b.prepare(ctx); err != nil {
		if ctx.Err() != nil {
			return nil
		}
		return err
	}
	b.readyOnce.Do(func() { close(b.ready) })
	b.log.LogAttrs(ctx, slog.LevelDebug, "bus ready",
		slog.String("nats", b.ClientURL()), slog.Int("partitions", b.cfg.Partitions), slog.Int("replicas", b.cfg.Replicas))
	t := lifecycle.Ticks(ctx, inspectEvery)
	again := lifecycle.Ticks(ctx, reviveEvery)
	var offFor time.Duration // how long JetStream has been off
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-b.lg.failed:
			return b.lg.fatalError()
		case <-again:
			offFor += reviveEvery
			if b.srv.JetStreamEnabled() {
				offFor = 0
			}
			// A server marks JetStream as off first, and stops its streams some seconds later.
			if offFor == 0 || offFor > shutdownTimeout {
				if err := b.revive(); err != nil {
					b.log.Warn("streams not started anew", slog.Any("error", err))
				}
			}
			b.noteGivenUp() // last, so that a server that is stopping a stream has until the next tick
		case <-t:
			if err := b.inspect(ctx); err != nil {
				return err
			}
		}
	}
}

// Ready is closed when all streams exist and were checked.
func (b *Bus) Ready() <-chan struct{} { return b.ready }

// WaitReady waits for Ready. When ctx ends first it returns [ErrNotReady] with
// the last reason, such as a cluster without a leader or a foreign cluster name.
func (b *Bus) WaitReady(ctx context.Context) error {
	select {
	case <-b.ready:
		return nil
	case <-ctx.Done():
		b.mu.Lock()
		defer b.mu.Unlock()
		return errors.Join(ErrNotReady, b.lastError, b.lg.lastRefusal(), context.Cause(ctx))
	}
}

// Err is why the streams could not be used when they were last looked at, within
// the last 30 s; nil if they could.
func (b *Bus) Err() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.lastError
}

// Close ends the connection and the server, in at most 10 s, after handing
// stream leadership to other nodes. It may be called more than once, and without Start.
func (b *Bus) Close() error {
	b.closeOnce.Do(func() {
		if b.nc != nil {
			b.nc.Close()
		}
		b.closeErr = b.stopServer()
	})
	return b.closeErr
}

func (b *Bus) stopServer() error {
	if b.srv == nil {
		return nil
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		b.srv.Shutdown()
		b.srv.WaitForShutdown()
	}()
	select {
	case <-done:
		return nil
	case <-time.After(shutdownTimeout):
		return fmt.Errorf("core: nats server did not stop within %v", shutdownTimeout)
	}
}

// ClientURL is where edges connect, for instance nats://127.0.0.1:7201.
func (b *Bus) ClientURL() string {
	if a := b.srv.Addr(); a != nil {
		return "nats://" + a.String()
	}
	return "nats://" + b.cfg.Listen
}

// Addr is the address of the listener for edges, or nil once the server has stopped.
func (b *Bus) Addr() net.Addr { return b.srv.Addr() }

// Conn is the node's own connection to the server, for messages with headers and questions with several answers.
func (b *Bus) Conn() *nats.Conn { return b.nc }

// Server is the NATS server itself. Tests of whole core nodes use it to look at leaders and to cause faults.
func (b *Bus) Server() *server.Server { return b.srv }

// Unavailable reports whether an error says that the bus is not ready yet, or is closed already.
// Closing also ends the subscriptions, whose methods then return an error of their own.
func Unavailable(err error) bool {
	return errors.Is(err, ErrNotReady) || errors.Is(err, nats.ErrConnectionClosed) || errors.Is(err, nats.ErrBadSubscription)
}

// Partitions is the number of streams.
func (b *Bus) Partitions() int { return b.cfg.Partitions }

// InProcessConn opens a connection to the server without a socket, so that a
// link of the node itself can run over it.
func (b *Bus) InProcessConn() (net.Conn, error) { return b.srv.InProcessConn() }

// Publish sends data to whoever listens on subject now, without storing it. It
// is an error if the server is stopping. A message to an inbox is an answer, which
// may be larger than [MaxPayloadBytes]; see package replies.
func (b *Bus) Publish(subject string, data []byte) (err error) {
	if strings.HasPrefix(subject, nats.InboxPrefix) {
		err = replies.Send(b.nc, subject, data)
	} else {
		err = b.nc.Publish(subject, data)
	}
	if err != nil {
		return fmt.Errorf("publish to %s: %w", subject, err)
	}
	return nil
}

// Request sends data and waits for one answer, which may come in parts, until ctx ends.
func (b *Bus) Request(ctx context.Context, subject string, data []byte) ([]byte, error) {
	m, err := replies.Request(ctx, b.nc, &nats.Msg{Subject: subject, Data: data})
	if err != nil {
		return nil, fmt.Errorf("request to %s: %w", subject, err)
	}
	return m.Data, nil
}

// Subscribe calls handle for every message on subject, in order, one at a time,
// until cancel is called. handle owns data; reply is empty when no answer is
// wanted. Messages that handle does not keep up with are dropped and counted.
func (b *Bus) Subscribe(subject string, handle func(subject, reply string, data []byte)) (cancel func(), err error) {
	sub, err := b.nc.Subscribe(subject, func(m *nats.Msg) { handle(m.Subject, m.Reply, m.Data) })
	if err != nil {
		return nil, fmt.Errorf("subscribe to %s: %w", subject, err)
	}
	return func() {
		if err := sub.Unsubscribe(); err != nil && !errors.Is(err, nats.ErrConnectionClosed) &&
			!errors.Is(err, nats.ErrBadSubscription) {
			b.log.Warn("unsubscribe", slog.String("subject", subject), slog.Any("error", err))
		}
	}, nil
}

// Flush waits until the server has processed what was sent and subscribed so far.
func (b *Bus) Flush(ctx context.Context) error {
	if err := b.nc.FlushWithContext(ctx); err != nil {
		return fmt.Errorf("flush: %w", err)
	}
	return nil
}

// Stats counts what went wrong without stopping anything.
type Stats struct {
	SlowConsumers  uint64 // times that a subscription of this node lost messages
	HiddenMessages uint64 // stored messages that one replica did not show and another did
	Clients        int    // connections, our own in-process ones included
	Routes         int    // connections to other core nodes
}

// Stats returns the present counts.
func (b *Bus) Stats() Stats {
	return Stats{
		SlowConsumers:  b.slowConsumers.Load(),
		HiddenMessages: b.hidden.Load(),
		Clients:        b.srv.NumClients(),
		Routes:         b.srv.NumRoutes(),
	}
}
