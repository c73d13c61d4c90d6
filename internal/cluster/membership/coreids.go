package membership

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/clusterid"
)

// changedSubject tells the other core nodes to read the ids again.
const changedSubject = "cw.cores.ids"

const (
	agreeRetry = 100 * time.Millisecond
	agreeEvery = time.Minute
)

// CoreIDs keeps the ids of a core node's cluster, and answers the hellos of edges. The core nodes agree on the ids by
// compare-and-set in a stream. Each node also keeps them in its store, from which they come back when the streams are lost.
//
// Set the exported fields. Call [CoreIDs.Start] when the bus has started, and then [CoreIDs.Run].
type CoreIDs struct {
	Store    Store
	Bus      *bus.Bus
	Node     string
	Root     string // the id of the root certificate; empty without certificates
	HasPeers bool
	Complete func() bool // reports whether the store has the ops of the streams and of the other core nodes
	Log      *slog.Logger

	ids     atomic.Pointer[clusterid.IDs]
	belongs chan struct{}  // closed when the store is known to belong to this core
	changed lifecycle.Bell // another core node has changed the ids

	mu     sync.Mutex    // is held for each agreement, and guards what follows
	stored clusterid.IDs // as the store has them
}

// Start reads the store's ids, and listens until the bus closes.
func (c *CoreIDs) Start(ctx context.Context) error {
	err := c.Store.View(func(r session.Reader) error {
		record, _, err := clusterid.Load(r)
		c.stored = record.IDs
		return err
	})
	if err != nil {
		return err
	}
	c.ids.Store(new(c.stored))
	c.belongs, c.changed = make(chan struct{}), lifecycle.NewBell()
	if !c.HasPeers || len(c.stored) == 0 || slices.Contains(c.stored, c.Root) {
		close(c.belongs)
	}
	if _, err := c.Bus.Subscribe(changedSubject, func(string, string, []byte) { c.changed.Ring() }); err != nil {
		return err
	}
	ctx = context.WithoutCancel(ctx)
	_, err = c.Bus.Subscribe(clusterid.Subject(c.Node), func(_, reply string, data []byte) {
		if err := c.answerHello(ctx, reply, data); err != nil {
			c.Log.Warn("hello of an edge not answered", slog.Any("error", err))
		}
	})
	return err
}

// Await returns when the store is known to belong to the same cluster as the other core nodes.
func (c *CoreIDs) Await(ctx context.Context) error {
	select {
	case <-c.belongs:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (c *CoreIDs) isKnownToBelong() bool {
	select {
	case <-c.belongs:
		return true
	default:
		return false
	}
}

// Run keeps the store and the stream in agreement until ctx ends. It returns [ErrOtherCluster] if the node has started
// among the core nodes of another cluster.
func (c *CoreIDs) Run(ctx context.Context) error {
	if err := c.Bus.WaitReady(ctx); err != nil {
		return err
	}
	ticks := lifecycle.Ticks(ctx, agreeEvery)
	for {
		_, err := c.agreeOnIDs(ctx, c.ensureIDUnlessEmpty)
		var retry <-chan time.Time
		switch foreign := errors.Is(err, ErrOtherCluster); {
		case foreign && !c.isKnownToBelong():
			return err
		case foreign:
			c.Log.Error("another core node has the id of another cluster", slog.Any("error", err))
		case err != nil:
			c.Log.Debug("id of the cluster not compared", slog.Any("error", err))
			if !c.isKnownToBelong() {
				retry = time.After(agreeRetry)
			}
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticks:
		case <-retry:
		case <-c.changed:
		}
	}
}

// ensureIDUnlessEmpty is [CoreIDs.ensureID], except that a core without ids and without ops gets no id. Such a core can
// then take the id of its edges.
func (c *CoreIDs) ensureIDUnlessEmpty(r session.Reader, ids clusterid.IDs) (clusterid.IDs, error) {
	if len(ids) == 0 {
		if empty, err := clusterid.IsEmpty(r); empty || err != nil {
			return nil, err
		}
	}
	return c.ensureID(r, ids)
}

// withRoot adds the id of the root, if the node has certificates.
func (c *CoreIDs) withRoot(ids clusterid.IDs) clusterid.IDs {
	if c.Root == "" {
		return ids
	}
	return ids.With(c.Root)
}

// ensureID adds the id of the root to ids. If there is still no id, it returns a new one.
func (c *CoreIDs) ensureID(r session.Reader, ids clusterid.IDs) (clusterid.IDs, error) {
	ids = c.withRoot(ids)
	if len(ids) > 0 {
		return ids, nil
	}
	id, err := clusterid.FromFeed(r)
	if id == "" {
		var random [32]byte
		rand.Read(random[:])
		id = clusterid.From(random)
	}
	return clusterid.IDs{id}, err
}

// refuseOtherCluster returns [ErrOtherCluster] if the ids in the stream show no sign of belonging to this store.
func refuseOtherCluster(r session.Reader, agreed, own clusterid.IDs) error {
	if len(agreed) == 0 || len(own) == 0 || agreed.Shares(own) {
		return nil
	}
	if known, err := agreed.DerivedFromStore(r); known || err != nil {
		return err
	}
	return fmt.Errorf("%w than the other core nodes. To begin empty, move the data directory away. "+
		"If they are this node's own core, and were rebuilt, run at one of them: causeway cluster adopt %s", ErrOtherCluster, own[0])
}

// Adopt adds an id to those of the cluster, and returns all of them.
func (c *CoreIDs) Adopt(ctx context.Context, id string) (clusterid.IDs, error) {
	if err := (clusterid.IDs{id}).Check(); err != nil {
		return nil, err
	}
	return c.agreeOnIDs(ctx, func(_ session.Reader, ids clusterid.IDs) (clusterid.IDs, error) {
		return c.withRoot(ids.With(id)), nil
	})
}

// agreeOnIDs calls change with the ids that the stream and this node have, and writes the result to the stream and the
// store.
// It calls change again if another core node was faster.
func (c *CoreIDs) agreeOnIDs(ctx context.Context, change func(session.Reader, clusterid.IDs) (clusterid.IDs, error)) (clusterid.IDs, error) {
	ctx, cancel := context.WithTimeout(ctx, bus.APITimeout)
	defer cancel()
	c.mu.Lock()
	defer c.mu.Unlock()
	for {
		inStream, seq, err := c.Bus.ClusterIDs(ctx)
		if err != nil {
			return nil, err
		}
		agreed, own := clusterid.IDs(inStream), *c.ids.Load()
		var ids clusterid.IDs
		err = c.Store.View(func(r session.Reader) (err error) {
			if c.HasPeers && c.Root == "" || !c.isKnownToBelong() {
				if err := refuseOtherCluster(r, agreed, own); err != nil {
					return err
				}
			}
			ids, err = change(r, agreed.With(own...))
			return errors.Join(err, ids.Check())
		})
		if err != nil {
			return nil, err
		}
		if !slices.Equal(ids, agreed) {
			took, err := c.Bus.PutClusterIDs(ctx, ids, seq)
			if err == nil && !took {
				continue
			}
			if err == nil {
				err = c.Bus.Publish(changedSubject, nil)
			}
			if err != nil {
				return nil, err
			}
		}
		c.storeAgreedIDs(ctx, ids)
		return ids, nil
	}
}

// storeAgreedIDs makes the agreed ids this node's own; c.mu is held. A failed write is only logged, because the stream has the
// ids.
func (c *CoreIDs) storeAgreedIDs(ctx context.Context, ids clusterid.IDs) {
	c.ids.Store(&ids)
	if !c.isKnownToBelong() {
		close(c.belongs)
	}
	if slices.Equal(ids, c.stored) {
		return
	}
	if err := c.Store.Update(ctx, clusterid.Record{IDs: ids}.Save); err != nil {
		c.Log.Warn("the id of the cluster is not stored; trying again in a minute", slog.Any("error", err))
		return
	}
	c.stored = ids
}

func (c *CoreIDs) answerHello(ctx context.Context, reply string, question []byte) error {
	var hello clusterid.Hello
	if err := json.Unmarshal(question, &hello); err != nil {
		return err
	}
	if err := hello.IDs.Check(); err != nil {
		return err
	}
	answer, err := c.judgeHello(ctx, hello)
	if err != nil {
		c.Log.Debug("hello of an edge not compared", slog.String("node", hello.Node), slog.Any("error", err))
		answer = clusterid.Answer{Verdict: clusterid.NotReady}
	}
	data, err := json.Marshal(answer)
	if err != nil {
		return err
	}
	return c.Bus.Publish(reply, data)
}

// judgeHello decides whether an edge belongs to this cluster. Most edges are answered from memory.
func (c *CoreIDs) judgeHello(ctx context.Context, hello clusterid.Hello) (clusterid.Answer, error) {
	if ids := *c.ids.Load(); c.isKnownToBelong() && ids.AdmitsByID(hello) {
		return clusterid.Answer{Verdict: clusterid.Same, IDs: c.withRoot(ids)}, nil
	}
	if !c.isKnownToBelong() || !c.Complete() {
		return clusterid.Answer{Verdict: clusterid.NotReady}, nil
	}
	var same bool
	ids, err := c.agreeOnIDs(ctx, func(r session.Reader, ids clusterid.IDs) (_ clusterid.IDs, err error) {
		same, err = clusterid.CoreAdmits(r, ids, hello)
		if !same {
			return ids, err
		}
		return c.ensureID(r, ids.With(hello.IDs...))
	})
	if !same {
		return clusterid.Answer{Verdict: clusterid.Other}, err
	}
	return clusterid.Answer{Verdict: clusterid.Same, IDs: ids}, err
}
