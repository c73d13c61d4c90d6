package bus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// Times of a hand-over.
const (
	// yieldPatience bounds each of its two steps. A successor needs some milliseconds, or a second if it has yet
	// to apply what it was sent. With the 5 s for requests, both steps fit into the 10 s that a stop may take.
	yieldPatience = 1500 * time.Millisecond
	yieldLook     = 10 * time.Millisecond
	// stepDownTimeout bounds a request to step down: nobody answers if the leader has changed meanwhile.
	stepDownTimeout = 500 * time.Millisecond
	// successorSilence is the longest silence of a successor. Followers answer the leader every second.
	successorSilence = 2 * time.Second
)

// errTooFew says that the other core nodes cannot elect a leader without this one.
var errTooFew = errors.New("the other core nodes that are connected are no majority")

// HandOver passes what this node leads to other core nodes, and then closes the connections of
// its edges, which go to those. It is called before a stop, while all parts of the node still run.
//
// The server's own shutdown steps down too, but does not stay to vote for the successor, and keeps
// the edges until its streams are closed. Its lame duck mode waits for seconds, with the edges
// connected and the streams stopped.
func (b *Bus) HandOver(ctx context.Context) {
	if b.cfg.Replicas <= 1 {
		return
	}
	began := time.Now()
	// The cluster goes first: while it has no leader, edges get no answer about a stream, which
	// they need when that has changed its leader. The edges go last, so that they find leaders.
	err := b.yield(ctx, b.yieldCluster)
	if !errors.Is(err, errTooFew) {
		err = errors.Join(err, b.yield(ctx, b.yieldStreams))
	}
	edges := b.sendAway()
	switch {
	case errors.Is(err, errTooFew):
		b.log.Info("nothing is handed over", slog.Any("why", errTooFew))
	case err != nil:
		b.log.Warn("hand-over not finished; the other core nodes hold an election", slog.Any("error", err))
	default:
		b.log.Info("handed over", slog.Int("edges", edges), slog.Duration("took", time.Since(began).Round(time.Millisecond)))
	}
}

// yield calls step until that returns nil, or time is up. One call would not do: there may be
// no successor yet, or this node may be elected again.
func (b *Bus) yield(ctx context.Context, step func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, b.YieldPatience)
	defer cancel()
	for {
		if b.srv.NumRemotes() <= b.cfg.Replicas/2 {
			return errTooFew
		}
		err := step(ctx)
		if err == nil {
			return nil
		}
		if lifecycle.Sleep(ctx, yieldLook) != nil {
			return err
		}
	}
}

// yieldCluster steps down as the leader of the streams' cluster. It returns nil once another node leads.
func (b *Bus) yieldCluster(ctx context.Context) error {
	info, err := b.srv.Jsz(nil)
	switch {
	case err != nil:
		return fmt.Errorf("look at the streams' cluster: %w", err)
	case info.Meta == nil: // JetStream is off
		return nil
	case info.Meta.Leader == "":
		return errClusterNotYielded
	case info.Meta.Leader != b.cfg.Name:
		return nil
	}
	nc, err := b.ConnectSystem("steps down", nats.NoReconnect())
	if err != nil {
		return err
	}
	defer nc.Close()
	return errors.Join(errClusterNotYielded, stepDown(ctx, nc, server.JSApiLeaderStepDown, info.Meta.Replicas))
}

var errClusterNotYielded = errors.New("no other node leads the streams' cluster")

// yieldStreams steps down as the leader of any stream. It returns nil once other nodes lead all of them.
func (b *Bus) yieldStreams(ctx context.Context) error {
	streams, err := b.localStreams()
	if err != nil {
		return err
	}
	var errs []error
	for name, s := range streams {
		if s.Cluster == nil || s.Cluster.Leader != "" && s.Cluster.Leader != b.cfg.Name {
			continue
		}
		errs = append(errs, fmt.Errorf("no other node leads stream %s", name))
		if s.Cluster.Leader == b.cfg.Name {
			errs = append(errs, stepDown(ctx, b.nc, fmt.Sprintf(server.JSApiStreamLeaderStepDownT, name), s.Cluster.Replicas))
		}
	}
	return errors.Join(errs...)
}

// stepDown asks a leader, which listens on subject, to pass the lead to one of its followers.
func stepDown(ctx context.Context, nc *nats.Conn, subject string, followers []*server.PeerInfo) error {
	next, ok := successor(followers)
	if !ok {
		return errors.New("no follower is up to date")
	}
	ctx, cancel := context.WithTimeout(ctx, stepDownTimeout)
	defer cancel()
	var answer server.ApiResponse
	request := server.JSApiLeaderStepdownRequest{Placement: &server.Placement{Preferred: next}}
	if err := ask(ctx, nc, subject, request, &answer); err != nil {
		return err
	}
	if answer.Error != nil {
		return fmt.Errorf("step down for %s: %w", next, answer.Error)
	}
	return nil
}

// successor draws one of the followers that have all that is committed. The server would take any
// that it has heard of lately. But one that is catching up, as after its own restart, does not
// stand for election, and the others then wait for 4 to 9 s.
func successor(followers []*server.PeerInfo) (name string, ok bool) {
	var fit []string
	for _, f := range followers {
		if f.Current && !f.Offline && f.Active > 0 && f.Active < successorSilence {
			fit = append(fit, f.Name)
		}
	}
	if len(fit) == 0 {
		return "", false
	}
	return fit[rand.N(len(fit))], true
}
