package membership

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/clusterid"
	"github.com/causeway-sync/causeway/protocol"
)

// Store is the store of a node.
type Store interface {
	View(func(session.Reader) error) error
	Update(context.Context, func(session.Tx) error) error
}

// ErrOtherCluster says that two stores belong to different clusters.
var ErrOtherCluster = errors.New("the store belongs to another cluster")

// EdgeIDs keeps the ids of an edge's cluster, and compares them with those of core nodes and neighbours.
// Set the exported fields, and call [EdgeIDs.Load] first.
type EdgeIDs struct {
	Store     Store
	Node      string
	Root      string   // the id of the root certificate; empty without certificates
	Addresses []string // at which the edge is configured to find its core, sorted
	// Confirmed lists the feeds of which a core has confirmed ops, by space.
	Confirmed func(session.Reader) ([]protocol.Feed, error)
	Log       *slog.Logger

	mu      sync.Mutex // guards what follows
	record  clusterid.Record
	unsaved bool
	refused bool // by the core node that has answered last
	proofs  []clusterid.Proof
	listed  time.Time // when the proofs were read
}

// Load reads the store's record. ranUnderRoot says that the edge has run under its present root certificate before, which
// is all that is known of a store without a record. prepare commits at a node that does not run yet.
func (e *EdgeIDs) Load(prepare func(func(session.Tx) error) error, ranUnderRoot bool) error {
	var found bool
	err := e.Store.View(func(r session.Reader) (err error) {
		e.record, found, err = clusterid.Load(r)
		return err
	})
	if err != nil || e.Root == "" {
		return err
	}
	hello, err := e.Hello(false)
	if err != nil {
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if hello.Unused || !found && ranUnderRoot {
		e.record.IDs = clusterid.IDs{e.Root}
	} else if found {
		return nil
	}
	return prepare(e.record.Save) // also without an id, because the next start has run under this root
}

// save replaces the record; e.mu is held. An edge with a full disk must still send its writes, so a failure stops nothing.
func (e *EdgeIDs) save(ctx context.Context, record clusterid.Record) {
	if !e.unsaved && slices.Equal(record.IDs, e.record.IDs) && slices.Equal(record.Addresses, e.record.Addresses) {
		return
	}
	err := e.Store.Update(ctx, record.Save)
	if err != nil {
		e.Log.Warn("the id of the cluster is not stored; trying again at the next connection", slog.Any("error", err))
	}
	e.record, e.unsaved = record, err != nil
}

// Certified reports whether the store belongs to the cluster of its root certificate. TLS then keeps other cores out.
func (e *EdgeIDs) Certified() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Contains(e.record.IDs, e.Root)
}

// proofsCachedFor is how long the proofs are used before they are read again.
const proofsCachedFor = time.Minute

// Hello returns what the edge says of itself.
func (e *EdgeIDs) Hello(withProofs bool) (clusterid.Hello, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	h := clusterid.Hello{Node: e.Node, IDs: e.record.IDs}
	if known := e.record.Addresses; len(known) > 0 {
		h.SameAddresses = slices.Equal(known, e.Addresses)
		h.Moved = !h.SameAddresses
	}
	h.Moved = h.Moved || e.refused
	if len(h.IDs) > 0 && !withProofs {
		return h, nil
	}
	if len(e.proofs) == 0 || time.Since(e.listed) > proofsCachedFor {
		err := e.Store.View(func(r session.Reader) error {
			feeds, err := e.Confirmed(r)
			e.proofs, e.listed = clusterid.ProofsOf(feeds), time.Now()
			return err
		})
		if err != nil {
			return h, fmt.Errorf("list the feeds that a core has confirmed: %w", err)
		}
	}
	h.Unused = len(h.IDs) == 0 && len(e.proofs) == 0
	if withProofs {
		h.Proofs = e.proofs
	}
	return h, nil
}

// helloTimeout bounds one question to a core node, also on a thin link.
const helloTimeout = 15 * time.Second

var errCoreNotReady = errors.New("the core node is not ready")

// ErrHelloUnanswered says that a core node has opened its port, but does not listen for hellos.
var ErrHelloUnanswered = errors.New("the core node is starting, or it is older than 0.8.0; then upgrade the core first")

// MeetCore is the [link.Config.Admit] of an edge. The error for a core of another cluster wraps [ErrOtherCluster], and
// says what to do.
func (e *EdgeIDs) MeetCore(ctx context.Context, core string, ask link.Asker) error {
	if e.Certified() {
		return nil
	}
	hello, answer, err := e.sendHello(ctx, core, ask, false)
	if err == nil && answer.Verdict == clusterid.Other {
		hello, answer, err = e.sendHello(ctx, core, ask, true)
	}
	if err != nil {
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.refused = answer.Verdict == clusterid.Other
	switch {
	case e.refused:
		return fmt.Errorf("%w than %s. If that is this edge's own core, and was rebuilt, run there: causeway cluster adopt %s",
			ErrOtherCluster, core, hello.AdoptionID())
	case answer.Verdict != clusterid.Same:
		return errCoreNotReady
	case e.joinedOther(hello, answer.IDs):
		return errors.New("a neighbour has given the store an id meanwhile")
	}
	record := clusterid.Record{IDs: e.record.IDs, Addresses: e.Addresses}
	if all := record.IDs.With(answer.IDs...); all.Check() == nil {
		record.IDs = all
	}
	e.save(ctx, record)
	return nil
}

// joinedOther reports whether the store was admitted as unused, and has joined another cluster since; e.mu is held.
func (e *EdgeIDs) joinedOther(said clusterid.Hello, theirs clusterid.IDs) bool {
	return said.Unused && len(theirs) > 0 && len(e.record.IDs) > 0 && !e.record.IDs.Shares(theirs)
}

// sendHello sends one hello, and returns it with the answer.
func (e *EdgeIDs) sendHello(ctx context.Context, core string, ask link.Asker, withProofs bool) (h clusterid.Hello, a clusterid.Answer, err error) {
	ctx, cancel := context.WithTimeout(ctx, helloTimeout)
	defer cancel()
	h, err = e.Hello(withProofs)
	if err != nil {
		return h, a, err
	}
	question, err := json.Marshal(h)
	if err != nil {
		return h, a, err
	}
	data, err := ask(ctx, clusterid.Subject(core), question)
	if errors.Is(err, link.ErrNoResponder) {
		return h, a, ErrHelloUnanswered
	}
	if err != nil {
		return h, a, fmt.Errorf("compare the id of the cluster: %w", err)
	}
	return h, a, json.Unmarshal(data, &a)
}

// HearNeighbour compares a neighbour's hello, and returns the ids to answer with. It returns [ErrOtherCluster] for an
// edge of another cluster.
func (e *EdgeIDs) HearNeighbour(ctx context.Context, theirs clusterid.Hello) (clusterid.IDs, error) {
	own, err := e.Hello(false)
	if err != nil {
		return nil, err
	}
	var same bool
	err = e.Store.View(func(r session.Reader) (err error) {
		same, err = clusterid.NeighbourAdmits(r, own, theirs)
		return err
	})
	if err != nil {
		return nil, err
	}
	if !same {
		return nil, ErrOtherCluster
	}
	return own.IDs, e.JoinNeighbour(ctx, own, theirs.IDs)
}

// JoinNeighbour gives a store without an id the ids of a neighbour. said is the edge's hello in the comparison.
func (e *EdgeIDs) JoinNeighbour(ctx context.Context, said clusterid.Hello, theirs clusterid.IDs) error {
	if err := theirs.Check(); err != nil {
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.joinedOther(said, theirs) {
		return ErrOtherCluster
	}
	if len(e.record.IDs) == 0 && len(theirs) > 0 {
		e.save(ctx, clusterid.Record{IDs: theirs.With(), Addresses: e.record.Addresses})
	}
	return nil
}
