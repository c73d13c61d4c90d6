package light

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/sync/ingest"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// FleetSpace is the space that each shop may only read.
const FleetSpace = "fleet"

// fleetCopy is a shop's replica of [FleetSpace], with the application that uses the rollouts there. That application calls
// each version good as soon as it gets it. The methods may be called concurrently.
type fleetCopy struct {
	node string

	mu      sync.Mutex // guards what follows
	store   *memstore.Mem
	replica *replica.Replica
	heads   []protocol.Persisted
	uses    []rolloutUse
}

// rolloutUse is a rollout that the application asks for.
type rolloutUse struct {
	name string
	own  rollout.Own
}

func newFleetCopy(node string, rollouts []string) (*fleetCopy, error) {
	c := &fleetCopy{node: node, store: memstore.New()}
	for _, name := range rollouts {
		c.uses = append(c.uses, rolloutUse{name: name})
	}
	return c, c.store.View(func(r session.Reader) (err error) {
		c.replica, err = replica.Open(r, newOrigin(node))
		return err
	})
}

// storeFrames stores frames with their vouchers. It returns how many ops were new.
func (c *fleetCopy) storeFrames(frames []*protocol.Frame) (added int, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	err = c.store.Update(func(tx session.Tx) error {
		done, refused, err := ingest.InTx(tx, c.replica, replica.Now{Wall: uint64(time.Now().UnixMilli())}, frames)
		if err := errors.Join(append(refused, err)...); err != nil {
			return err
		}
		for _, d := range done {
			added += d.Added
		}
		return replica.KeepVouchers(tx, frames)
	})
	if err != nil {
		return 0, fmt.Errorf("take a delivery in %s: %w", FleetSpace, err)
	}
	return added, errors.Join(c.store.View(c.readHeads), c.store.View(c.chooseVersions))
}

func (c *fleetCopy) readHeads(r session.Reader) error {
	heads, err := replica.Heads(r, FleetSpace)
	if err != nil {
		return err
	}
	c.heads = nil
	for _, h := range heads {
		began, err := replica.Began(r, h.Feed)
		if err != nil {
			return err
		}
		c.heads = append(c.heads, protocol.Persisted{Feed: h.Feed, Head: h.Head, Began: began})
	}
	return nil
}

// chooseVersions gives the application the version of each rollout that a real edge would give it.
func (c *fleetCopy) chooseVersions(r session.Reader) error {
	for i := range c.uses {
		use := &c.uses[i]
		list, _, err := rollout.Load(r, FleetSpace, rollout.Prefix+use.name)
		if errors.Is(err, session.ErrNoSession) {
			continue
		}
		if err != nil {
			return fmt.Errorf("read the rollout %s: %w", use.name, err)
		}
		v := rollout.Using(rolloutOrderName(use.name), c.node, list, use.own.Has)
		if use.own.Give(v) && v != nil && !use.own.Has(v.ID) {
			use.own.Judge(v.ID, true, "")
		}
	}
	return nil
}

// rolloutOrderName is the name by which a rollout puts the shops in order.
func rolloutOrderName(name string) string { return FleetSpace + "/" + rollout.Prefix + name }

// persisted returns the heads of all feeds. The caller must not change the list.
func (c *fleetCopy) persisted() []protocol.Persisted {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.heads
}

func (c *fleetCopy) chainAt(id protocol.Feed, n vclock.Seq) (protocol.ChainAt, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	at := protocol.ChainAt{Feed: id, Seq: n}
	err := c.store.View(func(r session.Reader) (err error) {
		at.Chain, at.OK, err = replica.ChainAt(r, id, n)
		return err
	})
	return at, err
}

// frame returns the frame with which the shop gives ops back to a restored core.
func (c *fleetCopy) frame(p protocol.Publish, signers []protocol.SignerID) (frame *protocol.Frame, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	err = c.store.View(func(r session.Reader) error {
		f, err := replica.PublishFrame(r, p)
		if err != nil {
			return err
		}
		if f == nil {
			return fmt.Errorf("the machine asks for op %d of %s in %s, which is not held", p.From, p.Origin, FleetSpace)
		}
		frame, err = replica.WithVoucher(r, f, p.From, signers)
		return err
	})
	return frame, err
}

// inUse returns what the shop reports about its rollouts.
func (c *fleetCopy) inUse() (list []protocol.RolloutUse) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, use := range c.uses {
		told := protocol.RolloutUse{Space: FleetSpace, Session: rollout.Prefix + use.name, Version: use.own.Version, Good: use.own.Good, Why: use.own.Why}
		if n := len(use.own.Refused); n > 0 {
			told.Refused = use.own.Refused[n-1]
		}
		if told.Version != "" {
			list = append(list, told)
		}
	}
	return list
}

// refuse has the application reject its present version of a rollout.
func (c *fleetCopy) refuse(name string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range c.uses {
		if use := &c.uses[i]; use.name == name {
			use.own.Judge(use.own.Version, false, "a customer complains")
		}
	}
	return c.store.View(c.chooseVersions)
}

// FleetOps returns how many ops of [FleetSpace] the shop holds.
func (e *Edge) FleetOps() (ops uint64) {
	for _, head := range e.fleet.persisted() {
		ops += uint64(head.Seq)
	}
	return ops
}

// Version returns the version of a rollout that the shop's application uses; it is empty if there is none.
func (e *Edge) Version(name string) string {
	for _, use := range e.fleet.inUse() {
		if use.Session == rollout.Prefix+name {
			return use.Version
		}
	}
	return ""
}

// Refuse has the shop's application reject the version of a rollout that it uses.
func (e *Edge) Refuse(name string) error {
	defer e.reportDue.Ring()
	return e.fleet.refuse(name)
}

// Place says how early a rollout reaches the shop; see [rollout.Place].
func (e *Edge) Place(name string) uint64 { return rollout.Place(rolloutOrderName(name), e.name) }
