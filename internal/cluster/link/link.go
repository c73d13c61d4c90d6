package link

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/replies"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/sync/liveness"
)

// Errors of a link. After any error of a publication the caller asks for the
// head of the subject, and goes on from there.
var (
	// ErrDown says that the link is not up; nothing was sent.
	ErrDown = errors.New("link is down")
	// ErrUnknownOutcome says that something was sent and no answer came, or one
	// that says nothing: it may be stored, now or a little later, or not.
	ErrUnknownOutcome = errors.New("link: outcome is unknown")
	// ErrWrongSequence says that the subject's last message is not the expected
	// one; nothing was stored. A core of one node answers so to a repeated
	// publication as well, where a cluster reports a duplicate.
	ErrWrongSequence = errors.New("link: wrong last sequence")
	// ErrRefused says that the core will not store this: too large, the stream is
	// full, or the publication is malformed.
	ErrRefused = errors.New("link: refused by the core")
	// ErrBatchRefused says that the core stored no frame of a batch. It may take the frames one by one.
	ErrBatchRefused = errors.New("link: batch refused by the core")
	// ErrNoResponder says that nobody listens on the subject of a request.
	ErrNoResponder = errors.New("link: nobody listens")
)

// Link is a NATS connection that comes and goes. It keeps nothing that could
// not be sent, repeats nothing, and goes nowhere but where it was told to.
// Its methods may be called from any goroutine, at any time.
type Link struct {
	cfg Config
	log *slog.Logger

	dropped    atomic.Uint64
	reconnects atomic.Uint64
	trip       atomic.Int64           // the last round trip in nanoseconds; zero: not known
	answers    atomic.Int64           // to pings
	tries      atomic.Int64           // to connect again since the link was up
	hurried    atomic.Bool            // the next try has no pause before it
	last       atomic.Pointer[string] // URL at which the link was up last
	answered   atomic.Pointer[string] // URL at which somebody answered last
	unadmitted atomic.Int64           // failures of Config.Admit in a row
	tried      tried
	refusals   chan string                        // see Refusals
	given      lifecycle.Bell                     // holds a token when there are servers
	conn       atomic.Pointer[linkConn]           // the latest; nil in process
	dialling   atomic.Pointer[context.CancelFunc] // ends the latest call

	confined atomic.Pointer[trust.Identity] // see Confine; nil: everything may be sent
	sending  sync.RWMutex                   // read-locked from the check of a message until it is sent or given up

	heardMu sync.Mutex      // guards heard; not mu, because NATS calls next with its own lock held
	heard   map[string]bool // servers that have answered a pilot's measurement at some time

	mu        sync.Mutex // guards what follows
	servers   []string
	nc        *nats.Conn // nil before Run
	connected bool       // the NATS client has a connection, which may not be admitted yet
	admitted  *linkConn  // the connection that was admitted last
	up        bool
	ups       uint64 // times that it came up
	subs      map[uint64]*subscription
	inflight  map[uint64]context.CancelCauseFunc // calls to end when the link goes down
	nextID    uint64
}

type subscription struct {
	subject string
	handle  func(subject, reply string, data []byte)
	into    chan *nats.Msg     // takes messages in the place of handle, if it is not nil
	sub     *nats.Subscription // nil before Run
}

// New makes a link that is down until Run.
func New(cfg Config) (*Link, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	l := &Link{
		cfg:      cfg,
		log:      cmp.Or(cfg.Log, slog.New(slog.DiscardHandler)),
		given:    lifecycle.NewBell(),
		refusals: make(chan string, 1),
		heard:    make(map[string]bool),
		subs:     make(map[uint64]*subscription),
		inflight: make(map[uint64]context.CancelCauseFunc),
	}
	l.SetServers(cfg.Servers)
	return l, nil
}

// linkEvent is a change of the connection, in order.
type linkEvent struct {
	up     bool
	server string
	err    error
	closed bool
}

// Run connects, and reconnects for ever, until ctx ends. It returns nil then.
// It may be called once.
func (l *Link) Run(ctx context.Context) error {
	if err := l.awaitServers(ctx); err != nil {
		return nil // ctx ended
	}
	events := make(chan linkEvent, 16) // never closed; senders leave by ctx
	nc, err := l.connect(ctx, events)
	if err != nil {
		return err
	}
	var asking sync.WaitGroup
	defer asking.Wait()
	defer nc.Close()
	if err := l.attach(nc); err != nil {
		return err
	}
	l.takeServers(nc)
	ask := func() { asking.Go(func() { l.ping(ctx, nc) }) }
	var keepalive liveness.Keepalive
	var watched *linkConn // the connection that keepalive is about
	var admission admission
	defer admission.stop()
	tick := lifecycle.Ticks(ctx, l.cfg.PingInterval)
	for {
		select {
		case <-ctx.Done():
			l.hangUp(context.Cause(ctx))
			return nil
		case <-tick:
			c := l.conn.Load()
			if c == nil || !l.isConnected() {
				continue
			}
			if c != watched {
				keepalive, watched = liveness.Keepalive{Idle: l.cfg.idle(c.relayed), Relayed: c.relayed}, c
			}
			if c.unanswered.Load() {
				keepalive.Unanswered()
			}
			due, silent := keepalive.Beat(c.read.Load(), c.written.Load(), c.taken(), l.answers.Load())
			if due {
				ask()
			}
			if trip := min(cmp.Or(l.Trip(), c.trip), l.cfg.DialTimeout); silent > l.cfg.MaxPingsOut+int(2*trip/l.cfg.PingInterval) {
				c.giveUp()
			}
		case <-admission.done:
			admission.stop()
			if err := l.setUp(admission.server, admission.conn); err != nil {
				return err
			}
		case e := <-events:
			admission.stop()
			switch {
			case e.closed:
				l.setDown(e.err)
				return fmt.Errorf("link closed for good: %w", cmp.Or(e.err, ErrDown))
			case e.up:
				l.setConnected()
				admission = l.beginAdmission(ctx, nc, e.server)
				ask()
			default:
				l.setDown(e.err)
			}
		}
	}
}

// relayedIdle is the longest silence on a connection that passes a proxy or a server in front of
// the core. These cut idle connections: nginx after 60 s, some load balancers after 30 s.
const relayedIdle = 20 * time.Second

// idle is how many intervals an idle link goes without a ping, so that its loss is
// noticed in time.
func (c Config) idle(relayed bool) int {
	idle := int(c.Notice/c.PingInterval) - c.MaxPingsOut - 2
	if relayed {
		return min(idle, int(relayedIdle/c.PingInterval))
	}
	return idle
}

// pings is how often the NATS client pings by itself: only in this process, where
// nothing else does.
func (l *Link) pings() time.Duration {
	if l.cfg.InProcess != nil {
		return l.cfg.PingInterval
	}
	return 0
}

// Failure says at which address the last failed attempt was, and why it failed; empty once the link was up.
// It adds a refusal at another address, which says more than most failures.
func (l *Link) Failure() string { return l.tried.summary() }

// NotLetIn reports whether the core node that was tried last refuses this node.
func (l *Link) NotLetIn() bool { return strings.HasSuffix(l.tried.latest(), errNotLetIn.Error()) }

// ping asks for a sign of life, and measures how long that takes.
func (l *Link) ping(ctx context.Context, nc *nats.Conn) {
	ctx, cancel := context.WithTimeout(ctx, pingPatience)
	defer cancel()
	began := time.Now()
	if nc.FlushWithContext(ctx) == nil { // else the link goes down, which is told
		l.trip.Store(int64(time.Since(began)))
		l.answers.Add(1)
	}
}

// pingPatience is longer than any link lives without an answer.
const pingPatience = time.Minute

// Trip is the last round trip to the core node; zero while the link is down.
func (l *Link) Trip() time.Duration { return time.Duration(l.trip.Load()) }

func (l *Link) connect(ctx context.Context, events chan<- linkEvent) (*nats.Conn, error) {
	tell := func(e linkEvent) {
		select {
		case events <- e:
		case <-ctx.Done():
		}
	}
	up := func(nc *nats.Conn) {
		l.last.Store(new(serverOf(nc.ConnectedUrl())))
		l.tries.Store(0)
		l.hurried.Store(false)
		tell(linkEvent{up: true, server: nc.ConnectedServerName()})
	}
	url := strings.Join(poolURLs(l.Servers()), ",")
	opts := []nats.Option{
		nats.Name(l.cfg.Node),
		nats.NoEcho(),
		nats.MaxReconnects(-1),
		nats.RetryOnFailedConnect(true),
		nats.ReconnectBufSize(-1),
		nats.DontRandomize(),
		nats.ReconnectToServer(l.next),
		nats.IgnoreDiscoveredServers(),
		nats.SkipHostLookup(), // the dialer does it, or a proxy
		nats.IgnoreAuthErrorAbort(),
		nats.Timeout(l.cfg.DialTimeout),
		nats.PingInterval(l.pings()),
		nats.MaxPingsOutstanding(l.cfg.MaxPingsOut),
		nats.FlusherTimeout(l.cfg.WriteTimeout),
		nats.ReconnectOnFlusherError(),
		nats.CustomInboxPrefix(trust.Inbox(l.cfg.Node)),
		nats.NoCallbacksAfterClientClose(),
		nats.ConnectHandler(up),
		nats.ReconnectHandler(func(nc *nats.Conn) { l.reconnects.Add(1); up(nc) }),
		nats.DisconnectErrHandler(func(_ *nats.Conn, err error) { tell(linkEvent{err: err}) }),
		nats.ClosedHandler(func(nc *nats.Conn) { tell(linkEvent{closed: true, err: nc.LastError()}) }),
		nats.ErrorHandler(l.asyncError),
		nats.ReconnectErrHandler(func(_ *nats.Conn, err error) {
			_, dialling := errors.AsType[*dialError](err)
			call := dialling || errors.Is(err, nats.ErrNoServers) // that was told
			if strings.Contains(strings.ToLower(err.Error()), nats.ErrAuthorization.Error()) {
				err = errNotLetIn
			}
			if at := l.answered.Load(); at != nil && !call {
				l.turnedAway(*at, err) // somebody answers, and not as a core node
			}
		}),
	}
	if l.cfg.InProcess != nil {
		url = ""
		opts = append(opts, nats.InProcessServer(l.cfg.InProcess))
	} else {
		opts = append(opts, nats.SetCustomDialer(linkDialer{link: l, life: ctx, timeout: l.cfg.DialTimeout,
			write: l.cfg.WriteTimeout, rate: l.cfg.Bandwidth, tls: l.cfg.TLS, proxy: l.cfg.Proxy}))
	}
	if l.cfg.TLS != nil {
		opts = append(opts, nats.Secure(l.cfg.TLS), nats.TLSHandshakeFirst(), nats.Token(trust.RegionsToken))
	}
	nc, err := nats.Connect(url, opts...)
	if err != nil {
		return nil, fmt.Errorf("link: %w", err)
	}
	return nc, nil
}

// attach adopts the connection and subscribes what was asked for before.
func (l *Link) attach(nc *nats.Conn) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.nc != nil {
		return errors.New("link: link was run twice")
	}
	l.nc = nc
	return l.startSubscriptions()
}

func (s *subscription) start(l *Link) error {
	if s.into != nil {
		return s.startInto(l.nc)
	}
	sub, err := l.nc.Subscribe(s.subject, func(m *nats.Msg) {
		if l.cfg.Admit == nil || l.Up() {
			s.handle(m.Subject, m.Reply, m.Data)
		}
	})
	if err != nil {
		return fmt.Errorf("subscribe to %s: %w", s.subject, err)
	}
	s.sub = sub
	return nil
}

func (l *Link) setUp(server string, admitted *linkConn) error {
	l.mu.Lock()
	l.up, l.admitted = true, admitted
	l.ups++
	err := l.startSubscriptions()
	l.mu.Unlock()
	if err != nil {
		return err
	}
	l.tried.reached()
	l.log.Debug("link up", slog.String("core", server))
	if l.cfg.OnUp != nil {
		l.cfg.OnUp(server)
	}
	return nil
}

func (l *Link) setDown(err error) {
	if !l.hangUp(err) {
		return
	}
	if l.cfg.Admit != nil {
		defer l.stopSubscriptions()
	}
	l.log.Debug("link down", slog.Any("error", err))
	if l.cfg.OnDown != nil {
		l.cfg.OnDown(err)
	}
}

// hangUp ends all calls that wait for an answer: it would never come. It
// returns whether the link was up.
func (l *Link) hangUp(err error) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	was := l.up
	l.up, l.connected = false, false
	l.trip.Store(0)
	for id, cancel := range l.inflight {
		cancel(fmt.Errorf("link lost: %w", cmp.Or(err, ErrDown)))
		delete(l.inflight, id)
	}
	return was
}

func (l *Link) asyncError(_ *nats.Conn, sub *nats.Subscription, err error) {
	subject := ""
	if sub != nil {
		subject = sub.Subject
	}
	if at := l.answered.Load(); errors.Is(err, nats.ErrAuthorization) && at != nil {
		l.turnedAway(*at, errNotLetIn)
		return
	}
	if errors.Is(err, nats.ErrSlowConsumer) {
		l.dropped.Add(1)
	}
	l.log.Warn("link subscription", slog.String("subject", subject), slog.Any("error", err))
}

// errNotLetIn is for people.
var errNotLetIn = errors.New("the core does not let this node in: it was revoked, replaced, or never joined, or its account is not admitted")

// Up says whether the link was up a moment ago.
func (l *Link) Up() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.usable()
}

// RTT measures the round trip to the core node; ctx needs a deadline.
func (l *Link) RTT(ctx context.Context) (time.Duration, error) {
	l.mu.Lock()
	nc, up := l.nc, l.up
	l.mu.Unlock()
	if !up {
		return 0, ErrDown
	}
	began := time.Now()
	if err := nc.FlushWithContext(ctx); err != nil {
		return 0, fmt.Errorf("round trip: %w: %w", ErrUnknownOutcome, err)
	}
	return time.Since(began), nil
}

// Stats counts what a link went through.
type Stats struct {
	Reconnects    uint64
	SlowConsumers uint64 // times that a subscription lost messages
}

// Stats returns the present counts.
func (l *Link) Stats() Stats {
	return Stats{Reconnects: l.reconnects.Load(), SlowConsumers: l.dropped.Load()}
}

// requester sends a question on a connection, and waits for the answer.
type requester func(context.Context, *nats.Conn, *nats.Msg) (*nats.Msg, error)

// inOneMessage is the requester for an answer that fits one message. It needs no subscription of its own.
func inOneMessage(ctx context.Context, nc *nats.Conn, question *nats.Msg) (*nats.Msg, error) {
	answer, err := nc.RequestMsgWithContext(ctx, question)
	if err != nil {
		return nil, err
	}
	return answer, replies.Failure(answer)
}

// beginCall returns the connection, and a context that also ends when the link is lost. The caller calls end after its request.
func (l *Link) beginCall(ctx context.Context) (_ context.Context, nc *nats.Conn, end func(), err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.usable() {
		return nil, nil, nil, ErrDown
	}
	ctx, cancel := context.WithCancelCause(ctx)
	id := l.nextID
	l.nextID++
	l.inflight[id] = cancel
	return ctx, l.nc, func() {
		cancel(nil)
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.inflight, id)
	}, nil
}

// call is one request on the link, ended by its context or by the link's loss.
func (l *Link) call(ctx context.Context, m *nats.Msg, request requester) (*nats.Msg, error) {
	if _, ok := ctx.Deadline(); !ok {
		return nil, errors.New("link: a request needs a deadline")
	}
	ctx, nc, end, err := l.beginCall(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	l.sending.RLock()
	defer l.sending.RUnlock()
	if err := l.mayLeave(m.Subject, m.Data); err != nil {
		return nil, err
	}
	m.Subject = l.via(nc, m.Subject)
	answer, err := request(ctx, nc, m)
	switch {
	case err == nil:
		return answer, nil
	case errors.Is(err, nats.ErrNoResponders):
		return nil, fmt.Errorf("%w on %s", ErrNoResponder, m.Subject)
	case errors.Is(err, nats.ErrMaxPayload):
		return nil, fmt.Errorf("%w: %w", ErrRefused, err)
	case errors.Is(err, nats.ErrReconnectBufExceeded):
		return nil, fmt.Errorf("%w: %w", ErrDown, err)
	case ctx.Err() != nil:
		err = context.Cause(ctx)
	}
	return nil, fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
}

// Request sends data and waits for one answer; ctx needs a deadline. Errors are
// [ErrDown], [ErrNoResponder], [ErrUnknownOutcome] and [ErrRefused].
func (l *Link) Request(ctx context.Context, subject string, data []byte) ([]byte, error) {
	return l.request(ctx, subject, data, inOneMessage)
}

// RequestLong is [Link.Request] for an answer that may come in parts; see package replies.
func (l *Link) RequestLong(ctx context.Context, subject string, data []byte) ([]byte, error) {
	return l.request(ctx, subject, data, replies.Request)
}

func (l *Link) request(ctx context.Context, subject string, data []byte, by requester) ([]byte, error) {
	m, err := l.call(ctx, &nats.Msg{Subject: subject, Data: data}, by)
	if err != nil {
		return nil, fmt.Errorf("request to %s: %w", subject, err)
	}
	return m.Data, nil
}

// Publish sends data to whoever listens now. An error means that it was not
// sent; no error does not mean that it arrived.
func (l *Link) Publish(subject string, data []byte) error {
	l.mu.Lock()
	nc, up := l.nc, l.usable()
	l.mu.Unlock()
	if !up {
		return fmt.Errorf("publish to %s: %w", subject, ErrDown)
	}
	l.sending.RLock()
	defer l.sending.RUnlock()
	if err := l.mayLeave(subject, data); err != nil {
		return err
	}
	if err := nc.Publish(l.via(nc, subject), data); err != nil {
		class := ErrDown
		if errors.Is(err, nats.ErrMaxPayload) || errors.Is(err, nats.ErrBadSubject) {
			class = ErrRefused
		}
		return fmt.Errorf("publish to %s: %w: %w", subject, class, err)
	}
	return nil
}

// Subscribe calls handle for every message on subject, in order, one at a time,
// until cancel is called; across reconnects, with what was published meanwhile
// missing. It may be called before Run. handle owns data.
func (l *Link) Subscribe(subject string, handle func(subject, reply string, data []byte)) (cancel func(), err error) {
	return l.subscribe(&subscription{subject: subject, handle: handle})
}

func (l *Link) subscribe(s *subscription) (cancel func(), err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.nc != nil && l.listens(s.subject) {
		if err := s.start(l); err != nil {
			return nil, err
		}
	}
	id := l.nextID
	l.nextID++
	l.subs[id] = s
	return func() { l.unsubscribe(id) }, nil
}

func (l *Link) unsubscribe(id uint64) {
	l.mu.Lock()
	s, ok := l.subs[id]
	delete(l.subs, id)
	l.mu.Unlock()
	if !ok || s.sub == nil {
		return
	}
	err := s.sub.Unsubscribe()
	if err != nil && !errors.Is(err, nats.ErrConnectionClosed) && !errors.Is(err, nats.ErrBadSubscription) {
		l.log.Warn("unsubscribe", slog.String("subject", s.subject), slog.Any("error", err))
	}
}

// via is where a message for subject is given away: with a certificate, to the core node
// at the other end.
func (l *Link) via(nc *nats.Conn, subject string) string {
	if l.cfg.TLS == nil {
		return subject
	}
	return trust.ViaSubject(nc.ConnectedServerName(), l.cfg.Node, subject)
}
