package bus

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/sync/liveness"
	"github.com/causeway-sync/causeway/protocol"
)

// Subjects of the system account. The NATS server itself speaks on them, so core nodes of
// earlier versions do too.
const (
	electedSubjects  = server.JSAdvisoryStreamLeaderElectedPre + ".*"
	shutdownSubjects = "$SYS.SERVER.*.SHUTDOWN"
	pingSubject      = "$SYS.REQ.SERVER.PING.IDZ"
	surveySubject    = "$SYS.REQ.SERVER.PING.ROUTEZ"
)

const (
	// leaderLook is the pause between looks whether a new leader takes frames: it announces
	// itself before it subscribes to the stream's subjects.
	leaderLook = 20 * time.Millisecond
	// goneAgain is when readers are told once more that a core node stops. The leader of the streams'
	// cluster may hear of the stop after them, and put their new consumers on that node.
	goneAgain = 250 * time.Millisecond
	// watchBacklog is how many events may wait. What is lost beyond it is made up for by timeouts.
	watchBacklog = 4 * MaxPartitions
)

// A Watcher is told of changes among the core nodes, always from the goroutine of [Bus.Watch].
type Watcher interface {
	// Elected says that a partition's stream has a new leader, which a frame from this node would reach.
	Elected(ctx context.Context, partition int)
	// Reach says whether this node is cut off from most core nodes. It is called after each event and each ping, also
	// when nothing has changed.
	Reach(ctx context.Context, cutOff bool)
	// Split lists the running core nodes that cannot reach each other. It is called after each survey.
	Split(pairs []liveness.Pair)
}

// watch is the state of [Bus.Watch].
type watch struct {
	bus     *Bus
	watcher Watcher
	reach   *liveness.Reach
	mesh    liveness.Mesh
	known   map[string]string // as in [KnownNodesFile]
	elected map[int]bool      // partitions whose new leader was not told of yet
	look    <-chan time.Time  // fires when it is time to look at those; nil: there are none
}

// Watch follows elections and which core nodes are reached, until ctx ends. It tells those who would
// otherwise wait for a timeout: the readers of the streams, and watcher.
func (b *Bus) Watch(ctx context.Context, watcher Watcher) error {
	events := make(chan *nats.Msg, watchBacklog) // closed by nobody
	nc, inbox, err := b.hearSystem(events)
	if err != nil {
		if ctx.Err() != nil { // the server has stopped
			return ctx.Err()
		}
		return err
	}
	defer nc.Close()
	w := &watch{bus: b, watcher: watcher, reach: liveness.NewReach(b.cfg.Replicas), elected: make(map[int]bool)}
	if b.cfg.lacksPeers() {
		if w.known, err = b.dialKnownNodes(); err != nil {
			b.log.Warn("only the configured peers are dialled", slog.Any("error", err))
		}
	}
	ping := lifecycle.Ticks(ctx, liveness.ReachEvery)
	survey := lifecycle.Ticks(ctx, liveness.SurveyEvery)
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case m := <-events:
			w.hear(m, inbox)
		case <-w.look:
			w.tellElected(ctx)
		case <-survey:
			watcher.Split(w.mesh.EndSurvey())
			err := nc.PublishRequest(surveySubject, surveyInbox(inbox), nil)
			if err == nil && b.cfg.lacksPeers() {
				err = nc.PublishRequest(settingsSubject, settingsInbox(inbox), nil)
			}
			if err != nil {
				b.log.Debug("core nodes not asked for their connections", slog.Any("error", err))
			}
		case <-ping:
			for _, node := range w.reach.Ping() {
				b.changes.nodeGone(node)
			}
			if err := nc.PublishRequest(pingSubject, inbox, nil); err != nil {
				b.log.Debug("core nodes not pinged", slog.Any("error", err))
			}
		}
		watcher.Reach(ctx, w.reach.CutOff())
	}
}

// surveyInbox returns the subject on which the core nodes list their connections.
func surveyInbox(inbox string) string { return inbox + ".routes" }

// settingsInbox returns the subject on which the core nodes list their settings.
func settingsInbox(inbox string) string { return inbox + ".settings" }

// hearSystem puts the events that a [watch] needs into a channel, with the answers to inbox.
func (b *Bus) hearSystem(events chan *nats.Msg) (nc *nats.Conn, inbox string, err error) {
	nc, err = b.ConnectSystem("watches", nats.MaxReconnects(-1), nats.ReconnectWait(50*time.Millisecond),
		nats.ReconnectJitter(0, 0), nats.IgnoreDiscoveredServers(),
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) {
			b.log.Debug("watch over the core nodes", slog.Any("error", err))
		}))
	if err != nil {
		return nil, "", err
	}
	inbox = nats.NewInbox()
	for _, subject := range []string{inbox, surveyInbox(inbox), settingsInbox(inbox), electedSubjects, server.JSAdvisoryDomainLeaderElected, shutdownSubjects} {
		if _, err := nc.ChanSubscribe(subject, events); err != nil {
			nc.Close()
			return nil, "", fmt.Errorf("listen on %s: %w", subject, err)
		}
	}
	return nc, inbox, nil
}

func (w *watch) hear(m *nats.Msg, inbox string) {
	changes := &w.bus.changes
	switch m.Sub.Subject {
	case server.JSAdvisoryDomainLeaderElected: // that leader makes the consumers
		changes.allStreams()
	case electedSubjects:
		for p := range w.bus.cfg.Partitions {
			if strings.HasSuffix(m.Subject, "."+StreamName(p)) {
				w.elected[p] = true
				w.lookSoon()
			}
		}
	case shutdownSubjects:
		if node, ok := w.sender(m); ok {
			changes.nodeGone(node)
			time.AfterFunc(goneAgain, func() { changes.nodeGone(node) })
		}
	case inbox:
		if node, ok := w.sender(m); ok {
			w.reach.Answered(node)
		}
	case surveyInbox(inbox):
		w.noteRoutes(m)
	case settingsInbox(inbox):
		w.noteAddress(m.Data)
	}
}

// noteRoutes takes a core node's answer to a survey.
func (w *watch) noteRoutes(m *nats.Msg) {
	var answer server.ServerAPIRoutezResponse
	if err := json.Unmarshal(m.Data, &answer); err != nil || answer.Data == nil {
		w.bus.log.Debug("connections of a core node not understood", slog.Any("error", err))
		return
	}
	var peers []string
	for _, route := range answer.Data.Routes {
		peers = append(peers, route.RemoteName)
	}
	w.mesh.Answered(answer.Data.Name, peers)
}

// sender names the other core node that a message is from; false if it is from this one.
func (w *watch) sender(m *nats.Msg) (node string, ok bool) {
	var from server.ServerID
	if err := json.Unmarshal(m.Data, &from); err != nil {
		w.bus.log.Debug("message of a nats server dropped", slog.String("subject", m.Subject), slog.Any("error", err))
		return "", false
	}
	return from.Name, from.Name != w.bus.cfg.Name
}

func (w *watch) lookSoon() {
	if w.look == nil {
		w.look = time.After(leaderLook)
	}
}

// tellElected tells of the new leaders that a frame from this node would reach.
func (w *watch) tellElected(ctx context.Context) {
	w.look = nil
	for p := range w.elected {
		if !w.bus.takesFrames(p) {
			w.lookSoon()
			continue
		}
		delete(w.elected, p)
		w.bus.changes.stream(p)
		w.watcher.Elected(ctx, p)
	}
}

// takesFrames reports whether this server knows of a leader that listens for the frames of a partition.
func (b *Bus) takesFrames(partition int) bool {
	return b.srv.GlobalAccount().SubscriptionInterest(protocol.PackedSubject(partition))
}

// changes ends waits that a change among the core nodes has made pointless. The zero value is ready.
type changes struct {
	mu      sync.Mutex // guards what follows
	streams alarms[int]
	nodes   alarms[string]
}

// ofStream gives a context that ends when a partition's stream or the streams' cluster gets a
// new leader, or a core node goes.
func (c *changes) ofStream(partition int) context.Context {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.streams.next(partition)
}

// ofNode gives a context that ends when a core node stops, or is not reached any more.
func (c *changes) ofNode(name string) context.Context {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.nodes.next(name)
}

func (c *changes) stream(partition int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.streams.ring(partition)
}

func (c *changes) allStreams() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for partition := range c.streams {
		c.streams.ring(partition)
	}
}

func (c *changes) nodeGone(name string) {
	c.allStreams()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodes.ring(name)
}

// alarms holds, by key, the context that the next change ends.
type alarms[K comparable] map[K]alarm

type alarm struct {
	ctx context.Context
	end context.CancelFunc
}

func (s *alarms[K]) next(key K) context.Context {
	if *s == nil {
		*s = make(alarms[K])
	}
	if _, ok := (*s)[key]; !ok {
		ctx, end := context.WithCancel(context.Background())
		(*s)[key] = alarm{ctx, end}
	}
	return (*s)[key].ctx
}

func (s *alarms[K]) ring(key K) {
	if waits, ok := (*s)[key]; ok {
		waits.end()
		delete(*s, key)
	}
}
