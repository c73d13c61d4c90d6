// Package ledger keeps a core node's trust records equal to those of the other core nodes.
//
// A record is a signed fact, such as "this edge has joined" or "this certificate is revoked"; package trust says what records
// mean. The cluster's records are in a stream of the bus. Each core node also keeps a copy on its disk, so that it knows who
// is revoked while there is no quorum, and so that a lost stream can be made again.
//
// There are three ways to make a record. [Ledger.Note] has it count at this node at once, and [Ledger.Announce] also tries to
// tell the other core nodes at once. [Ledger.Write] needs a quorum, and is for records of which only the first one counts.
package ledger

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"log/slog"
	mathrand "math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/protocol/peers"
)

const (
	tellEvery    = 5 * time.Second        // between looks for records that the stream lacks
	readAgain    = 250 * time.Millisecond // until the stream was read once
	storedWithin = 100 * time.Millisecond
)

// Bus has the trust stream, and the connections to the other core nodes; see [bus.Bus].
type Bus interface {
	WaitReady(ctx context.Context) error
	Subscribe(subject string, handle func(subject, reply string, data []byte)) (cancel func(), err error)
	EnsureTrustStream(ctx context.Context) (bus.TrustStream, error)
	PutTrustRecord(ctx context.Context, name string, data []byte) (first bool, err error)
	TrustRecord(ctx context.Context, name string) ([]byte, error)
	ShakeHands(revoked int) error
}

// Config is what a [Ledger] needs.
type Config struct {
	Data      string // directory of the node
	Own       *credentials.Set
	Bus       Bus             // may start after [Open]
	Cores     int             // number of core nodes
	Addresses func() []string // where edges reach this node
	API       func() string   // where clients do
	Changed   func()          // is called when a record is new
	Log       *slog.Logger
}

// Ledger keeps the records of this node and those of the stream equal.
type Ledger struct {
	cfg            Config
	records        *credentials.Records
	run            uint64          // names this process in the cursors of edges
	revokedAtStart int             // core nodes; those never get a connection
	there          chan struct{}   // closed when the stream is there
	once           sync.Once       // closes there
	read           atomic.Bool     // the stream was read to its end once
	due            lifecycle.Bell  // has a value when Run has something to do; closed by nobody
	warned         map[string]bool // edges whose records were refused; owned by the caller of [Ledger.TakeBack]

	reading sync.Mutex   // held by CatchUp; guards what follows
	stream  bus.StreamID // that was read last
	next    uint64       // number in the stream

	recording sync.Mutex // held by RecordStrangers

	mu     sync.Mutex      // guards what follows; is taken within [Ledger.Read], never around it
	stored map[string]bool // records that the stream has
	// strangers are the chains of edges that have connected and have no record, by the name of the record to write.
	strangers map[string][]*x509.Certificate
}

// Open reads the records that the node keeps. It writes nothing and does not use the bus.
func Open(cfg Config) (*Ledger, error) {
	records, err := cfg.Own.OpenRecords(cfg.Data, func(err error) {
		cfg.Log.Warn("record of a node not read; the other core nodes have it", slog.Any("error", err))
	})
	if err != nil {
		return nil, err
	}
	l := &Ledger{cfg: cfg, records: records, run: mathrand.Uint64() | 1, stored: make(map[string]bool), there: make(chan struct{}),
		due: lifecycle.NewBell(), warned: make(map[string]bool), strangers: make(map[string][]*x509.Certificate)}
	l.revokedAtStart = l.revokedCores()
	return l, nil
}

// Read calls read with the records that this node has. The function must not keep its argument.
func (l *Ledger) Read(read func(*trust.Ledger)) { l.records.Read(read) }

// News answers an edge that asks for records.
func (l *Ledger) News(ask trust.NewsAsk) (told trust.NewsTold) {
	l.Read(func(b *trust.Ledger) { told = b.News(l.run, ask) })
	return told
}

// take adds a record to what this node knows.
func (l *Ledger) take(r trust.Record, stored bool) error {
	added, err := l.records.Add(r)
	if stored && err == nil {
		l.mu.Lock()
		l.stored[r.Name] = true
		l.mu.Unlock()
	}
	if added > 0 {
		l.cfg.Changed()
	}
	return err
}

// InForce reports whether a node's certificate counts.
func (l *Ledger) InForce(who trust.Identity, chain []*x509.Certificate) (err error) {
	l.Read(func(b *trust.Ledger) { err = b.Shown(who, chain, true) })
	return err
}

// revokedCores counts the core nodes of this region that were revoked.
func (l *Ledger) revokedCores() (n int) {
	l.Read(func(b *trust.Ledger) {
		for _, node := range b.NodesNamed(b.CoreNames()...) {
			if node.Role == peers.Core && node.Revoked && node.Region == l.cfg.Own.Who.Region {
				n++
			}
		}
	})
	return n
}

// Secured reports whether nodes without certificates are out.
func (l *Ledger) Secured() (yes bool) {
	l.Read(func(b *trust.Ledger) { yes = b.Has(trust.SecuredRecord) })
	return yes
}

// Run keeps the copy and the stream equal until ctx ends.
func (l *Ledger) Run(ctx context.Context) error {
	stop, err := l.cfg.Bus.Subscribe(bus.TrustSubject+">", func(_, _ string, data []byte) {
		l.hear(data)
		l.due.Ring()
	})
	if err != nil {
		return err
	}
	defer stop()
	if err := l.cfg.Bus.WaitReady(ctx); err != nil {
		return err
	}
	tick := lifecycle.Ticks(ctx, tellEvery)
	for {
		if err := l.exchange(ctx); err != nil && ctx.Err() == nil {
			l.cfg.Log.Debug("records of nodes not read", slog.Any("error", err)) // until there is a quorum
		}
		// Not at once: others hear of it on the connections that this ends.
		if err := l.cfg.Bus.ShakeHands(l.revokedCores() - l.revokedAtStart); err != nil {
			l.cfg.Log.Warn("core nodes that were revoked stay connected", slog.Any("error", err))
		}
		var soon <-chan time.Time
		if !l.read.Load() {
			soon = time.After(readAgain)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-soon:
		case <-tick:
		case <-l.due: // and the stream has it in a moment
			select {
			case <-ctx.Done():
			case <-time.After(storedWithin):
			}
		}
	}
}

// hear takes a record before the stream has it: who is out is cut at once. Whether a place of
// an invitation was still free is decided by the stream.
func (l *Ledger) hear(data []byte) {
	var r trust.Record
	err := json.Unmarshal(data, &r)
	if err == nil && !r.Contested() {
		err = l.take(r, false)
	}
	if err != nil {
		l.cfg.Log.Warn("record of a node refused", slog.Any("error", err))
	}
}

// exchange reads what is new in the stream, and writes what it lacks.
func (l *Ledger) exchange(ctx context.Context) error {
	if err := l.CatchUp(ctx); err != nil {
		return err
	}
	if err := l.Introduce(); err != nil {
		l.cfg.Log.Warn("record of this node not written", slog.Any("error", err))
	}
	l.RecordStrangers()
	return l.tell(ctx)
}

// CatchUp reads the stream to its end. It needs a quorum. [Ledger.Run] does the same, but can be seconds behind.
func (l *Ledger) CatchUp(ctx context.Context) error {
	l.reading.Lock()
	defer l.reading.Unlock()
	s, err := l.cfg.Bus.EnsureTrustStream(ctx)
	if err != nil {
		return err
	}
	l.once.Do(func() { close(l.there) })
	if s.ID != l.stream { // it was lost
		l.stream, l.next = s.ID, 1
		l.mu.Lock()
		clear(l.stored)
		l.mu.Unlock()
	}
	for ; l.next <= s.Last; l.next++ {
		if err := l.readAt(ctx, s, l.next); err != nil {
			return err
		}
	}
	l.read.Store(true)
	return nil
}

func (l *Ledger) readAt(ctx context.Context, s bus.TrustStream, seq uint64) error {
	m, found, err := s.Read(ctx, seq)
	if !found {
		return err
	}
	var r trust.Record
	if err = json.Unmarshal(m.Data, &r); err == nil {
		err = l.take(r, true)
	}
	if err != nil {
		l.cfg.Log.Warn("record of a node refused", slog.String("subject", m.Subject), slog.Any("error", err))
	}
	return nil
}

// tell writes into the stream what it lacks: it was lost, or had no leader when the record
// was made.
func (l *Ledger) tell(ctx context.Context) error {
	for _, r := range l.unstored() {
		if _, err := l.store(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// unstored lists the records that the stream is not known to have.
func (l *Ledger) unstored() (missing []trust.Record) {
	l.Read(func(b *trust.Ledger) {
		l.mu.Lock()
		defer l.mu.Unlock()
		missing = b.RecordsBut(l.stored)
	})
	return missing
}

// Unsent returns how many records the stream is not known to have, and whether the stream has yet to be read.
func (l *Ledger) Unsent() (records int, comparing bool) { return len(l.unstored()), !l.read.Load() }

// Lacks says what this node has yet to get from the other core nodes; it is empty if that is nothing. A node that has not
// read the stream may not know who was revoked.
func (l *Ledger) Lacks() string {
	if l.cfg.Cores <= 1 || l.read.Load() {
		return ""
	}
	return "the records of the other core nodes are not read yet"
}

// Refill has the records compared with the stream again, in the background.
func (l *Ledger) Refill() { l.due.Ring() }

// store puts a record into the stream, and reports whether it is the first of its name.
func (l *Ledger) store(ctx context.Context, r trust.Record) (bool, error) {
	data, err := json.Marshal(r)
	if err != nil {
		return false, err
	}
	return l.cfg.Bus.PutTrustRecord(ctx, r.Name, data)
}

// sign makes a record of this node.
func (l *Ledger) sign(name string, body any) (trust.Record, error) {
	data, err := json.Marshal(body)
	if err != nil {
		return trust.Record{}, fmt.Errorf("record %s: %w", name, err)
	}
	return trust.Sign(rand.Reader, l.cfg.Own.Issuer, name, data)
}

// Write makes a record that all core nodes are to have, and reports whether it is the first of
// its name. If it is not, the first one is read.
func (l *Ledger) Write(ctx context.Context, name string, body any) (first bool, err error) {
	wait, cancel := context.WithTimeout(ctx, bus.APITimeout)
	defer cancel()
	select {
	case <-l.there:
	case <-wait.Done():
		return false, bus.ErrNotReady
	}
	r, err := l.sign(name, body)
	if err != nil {
		return false, err
	}
	if first, err = l.store(ctx, r); first {
		return true, l.take(r, true)
	} else if err != nil {
		return false, err
	}
	data, err := l.cfg.Bus.TrustRecord(ctx, name)
	if err != nil {
		return false, err
	}
	var earlier trust.Record
	if err := json.Unmarshal(data, &earlier); err != nil {
		return false, err
	}
	return false, l.take(earlier, true)
}

// Note makes a record that counts at once at this node; the others are told by Run.
func (l *Ledger) Note(name string, body any) error {
	r, err := l.sign(name, body)
	if err != nil {
		return err
	}
	return l.take(r, false)
}

// Announce is Note for what the other core nodes are to hear at once, if there is a quorum.
func (l *Ledger) Announce(ctx context.Context, name string, body any) error {
	r, err := l.sign(name, body)
	if err != nil {
		return err
	}
	return l.AnnounceSigned(ctx, r)
}

// TakeAbroad adds records that another region has sent.
func (l *Ledger) TakeAbroad(records []trust.Record) error {
	if slices.ContainsFunc(records, func(r trust.Record) bool { return !r.Crosses() }) {
		return fmt.Errorf("a record about an invitation: %w", trust.ErrForbidden)
	}
	added, err := l.records.Add(records...)
	if added > 0 {
		l.cfg.Changed()
		l.due.Ring()
	}
	return err
}

// AnnounceSigned is Announce for a record that is signed already.
func (l *Ledger) AnnounceSigned(ctx context.Context, r trust.Record) error {
	if err := l.take(r, false); err != nil {
		return err
	}
	if _, err := l.store(ctx, r); err != nil {
		l.cfg.Log.Warn("other core nodes are told later", slog.String("record", r.Name), slog.Any("error", err))
	}
	return nil
}

// Introduce tells the other core nodes of this one: its issuer, and where edges reach it. It writes no record if they know that.
func (l *Ledger) Introduce() error {
	own := l.cfg.Own
	me := trust.Coring{Issuer: own.Issuer.Certificate.Raw, Node: own.Chain[0].Raw, Cores: l.cfg.Addresses()}
	if own.Who.Region != region.Main {
		me.Cores, me.Regional = nil, me.Cores
	}
	if own.Map() != nil {
		me.API = l.cfg.API()
	}
	known := false
	l.Read(func(b *trust.Ledger) { known, me.Turn = b.Introduced(own.Who.Name, me), b.Turn(own.Who.Name) })
	if known {
		return nil
	}
	return l.Note(trust.CoreRecord(own.Who.Name, me), me)
}

// RevokedNodes reports for each node whether it was taken out of the cluster.
func (l *Ledger) RevokedNodes() map[string]bool {
	out := make(map[string]bool)
	l.Read(func(b *trust.Ledger) {
		for _, n := range b.Nodes() {
			out[n.Name] = n.Revoked
		}
	})
	return out
}
