package gossip

import (
	"context"
	"fmt"
	"log"
	"log/slog"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// Config is what a node needs to take part.
type Config struct {
	// Card says who the node is and where it listens; Gossip, Protocol and Edition
	// are filled in. Others are told what [Reachable] makes of the addresses.
	Card peers.Card
	// Listen is HOST:PORT for UDP and TCP. Empty: a free port on loopback, so
	// that the node calls others and nobody calls it.
	Listen string
	// Advertise is the host under which others reach Listen; see [Reachable].
	Advertise string
	// Join lists gossip addresses, HOST:PORT, of any other nodes.
	Join []string
	// KeyFile names a file of keys, or refers to them; see [ReadKeys]. Empty: nothing is encrypted.
	KeyFile string
	Secrets *secret.Reader // reads them; nil: files only
	// Dir is where the book is kept, in the file "peers".
	Dir string
	Log *slog.Logger

	// tune changes memberlist's configuration in tests, at takes the place of locate.
	tune func(*memberlist.Config)
	at   func() (place, error)
}

// Enabled reports whether the node takes part.
func (c Config) Enabled() bool { return c.Listen != "" || len(c.Join) > 0 }

// Ring is a node's part in the gossip. Start it, then Run it, or Close it.
type Ring struct {
	cfg     Config
	log     *slog.Logger
	list    *memberlist.Memberlist // nil while the node takes no part; owned by Run
	keys    *keyring
	wake    lifecycle.Bell // holds a token when the loop is to look again
	changed lifecycle.Bell // see Changed

	closing  sync.Once
	closeErr error

	mu        sync.Mutex // guards what follows
	transport *transport // nil while the node takes no part
	down      error      // why it takes none
	since     time.Time  // of down
	book      *peers.Book
	trips     map[string]time.Duration // by node of the ring
	calling   bool                     // calls of this node are under way
	failure   string                   // see Failure
	announce  bool                     // the own card changed
	told      time.Time                // when the others were told last
}

// Start listens, and reads what was known before. If the address cannot be listened on now, the node goes on without
// the ring, and Run tries again. Errors are those of the configuration: they name the address, key or file that is wrong.
func Start(ctx context.Context, cfg Config) (*Ring, error) {
	r := &Ring{
		cfg: cfg, log: cfg.Log, trips: make(map[string]time.Duration),
		wake: lifecycle.NewBell(), changed: lifecycle.NewBell(),
	}
	var err error
	if r.keys, err = openKeys(ctx, cfg.KeyFile, cfg.Secrets); err != nil {
		return nil, err
	}
	card := cfg.Told()
	if err := card.Check(); err != nil {
		return nil, err
	}
	r.book = peers.NewBook(time.Now(), card, rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())))
	r.load()
	r.settle(ctx)
	return r, nil
}

func (r *Ring) settings(c *transport, name string, quiet *log.Logger) *memberlist.Config {
	mc := memberlist.DefaultLANConfig()
	mc.Name, mc.Transport, mc.Logger = name, c, quiet
	mc.AdvertiseAddr, mc.AdvertisePort = c.at.shown.String(), c.port
	mc.Keyring = r.keys.ring
	mc.EnableCompression = r.cfg.Card.Role == peers.Core // its answers carry the book over the links of edges
	mc.TCPTimeout = callTimeout
	mc.DeadNodeReclaimTime = time.Second // a node that comes back may have another address
	e := delegate{r}
	mc.Delegate, mc.Events, mc.Alive, mc.Merge, mc.Conflict, mc.Ping = e, e, e, e, e, e
	if r.cfg.tune != nil {
		r.cfg.tune(mc)
	}
	return mc
}

const (
	callTimeout  = 3 * time.Second        // one call, and each wait in it
	leaveTimeout = 500 * time.Millisecond // telling the others that this node ends
	tellTimeout  = time.Second
	tellEvery    = 10 * time.Second // between changes of the own card that others are told
	keysEvery    = time.Minute      // between looks at the file of keys
)

// Addr is where the ring listens; empty while it does not.
func (r *Ring) Addr() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.transport == nil {
		return ""
	}
	return r.transport.bound
}

// Run calls others until ctx ends; then it says goodbye and closes the ring.
func (r *Ring) Run(ctx context.Context) error {
	defer context.AfterFunc(ctx, r.hangUp)()
	keysDue, lookDue := time.Now().Add(keysEvery), time.Time{}
	news, saved, savedAt := uint64(0), uint64(0), time.Time{}
	t := time.NewTimer(0)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return r.Close()
		case <-r.wake:
		case <-t.C:
		}
		now := time.Now()
		if !now.Before(lookDue) {
			r.settle(ctx)
			now = time.Now()
			lookDue = now.Add(r.cfg.lookEvery())
		}
		r.mu.Lock()
		calls, due := r.book.Next(now, r.cfg.Join)
		before := news
		news = r.book.News()
		r.mu.Unlock()
		if news != before {
			r.changed.Ring()
		}
		if news != saved && now.Sub(savedAt) >= tellEvery {
			saved, savedAt = news, now
			r.save()
		}
		if !now.Before(keysDue) {
			keysDue = now.Add(keysEvery)
			r.readKeys(ctx)
		}
		if r.list != nil {
			r.tell()
			r.callAll(ctx, calls)
		}
		t.Reset(min(time.Until(due), time.Until(lookDue), tellEvery))
	}
}

func (r *Ring) readKeys(ctx context.Context) {
	if err := r.keys.reload(ctx); err != nil {
		r.log.Warn("gossip keys not read again; the former stay", slog.Any("error", err))
	}
}

// callAll calls all at once: those that are away take their time.
func (r *Ring) callAll(ctx context.Context, addrs []string) {
	if len(addrs) == 0 {
		return
	}
	r.mu.Lock()
	r.calling = true
	r.mu.Unlock()
	errs := make([]error, len(addrs))
	var calling sync.WaitGroup
	for i, addr := range addrs {
		calling.Go(func() { errs[i] = r.call(ctx, addr) })
	}
	calling.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.calling, r.failure = false, ""
	if !slices.Contains(errs, nil) {
		r.failure = describeFailure(errs)
	}
}

// describeFailure tells one of the errors of calls in one line. It prefers a mismatch of keys, which waiting does not mend.
// memberlist gives its errors only as text.
func describeFailure(errs []error) string {
	hint, chosen := "", errs[0]
	if i := slices.IndexFunc(errs, func(err error) bool { return keyMismatch.MatchString(err.Error()) }); i >= 0 {
		hint, chosen = "gossip_key is not that of the other node: ", errs[i]
	}
	if list, ok := chosen.(interface{ WrappedErrors() []error }); ok && len(list.WrappedErrors()) > 0 {
		chosen = list.WrappedErrors()[0]
	}
	return fmt.Sprintf("%s%.200s", hint, strings.Join(strings.Fields(chosen.Error()), " "))
}

var keyMismatch = regexp.MustCompile(`could decrypt|state is (not )?encrypted`)

// Failure says why the latest calls reached nobody. It is empty if one of them succeeded.
func (r *Ring) Failure() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.failure
}

// call asks others what they know, and tells them the same.
func (r *Ring) call(ctx context.Context, addr string) error {
	targets, err := lookUp(ctx, addr)
	if err == nil {
		_, err = r.list.Join(targets)
	}
	if err != nil && ctx.Err() == nil {
		r.log.Debug("gossip: not reached", slog.String("address", addr), slog.Any("error", err))
	}
	return err
}

// tell spreads the own card if it has changed, but not each change by itself.
func (r *Ring) tell() {
	now := time.Now()
	r.mu.Lock()
	due := r.announce && now.Sub(r.told) >= tellEvery
	if due {
		r.announce, r.told = false, now
	}
	r.mu.Unlock()
	if !due {
		return
	}
	if err := r.list.UpdateNode(tellTimeout); err != nil {
		r.log.Debug("gossip: own card is still on its way", slog.Any("error", err))
	}
}

// Close says goodbye and ends the ring, if that has not been done.
func (r *Ring) Close() error {
	r.closing.Do(func() {
		r.save()
		r.closeErr = r.leave()
	})
	return r.closeErr
}

// Members lists all nodes that are known, this one among them.
func (r *Ring) Members() []peers.Member {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.book.Members(time.Now())
}

// Refused counts what was told and not believed; see [peers.Book.Refused].
func (r *Ring) Refused() map[string]uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.book.Refused()
}

// Trips gives the last round trip to each node of the ring, where it is known.
func (r *Ring) Trips() map[string]time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.trips)
}

// Changed holds a token when a node came, went or moved since it was last taken.
func (r *Ring) Changed() <-chan struct{} { return r.changed }

// SetCut says whether an edge is without a core node: then it calls others sooner.
func (r *Ring) SetCut(cut bool) {
	r.mu.Lock()
	r.book.SetCut(time.Now(), cut)
	r.mu.Unlock()
	r.wake.Ring()
}

// SetLoad says how many nodes are attached to this one.
func (r *Ring) SetLoad(nodes int) {
	r.mu.Lock()
	r.announce = r.book.SetLoad(uint32(nodes)) || r.announce
	r.mu.Unlock()
}
