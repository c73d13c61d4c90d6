package ledger

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// The trust stream holds the records of the cluster's nodes, one message a record. Each core
// node keeps a copy, from which a lost stream is made again.
const (
	trustStream  = "CW_TRUST"
	trustSubject = "cw.trust."
	trustBytes   = 64 << 20               // at most; of a small store a thirty-second part
	tellEvery    = 5 * time.Second        // between looks for records that the stream lacks
	readAgain    = 250 * time.Millisecond // until the stream was read once
	storedWithin = 100 * time.Millisecond
)

// ledger keeps the records of this node and those of the stream equal.
type ledger struct {
	*credentials.Records
	bus     *Bus
	own     *credentials.Set
	log     *slog.Logger
	seen    *sightings
	changed func()        // a record is new
	there   chan struct{} // closed when the stream is there
	once    sync.Once     // closes there
	stream  StreamID      // that was read last; owned by Run, as is next
	next    uint64        // number in the stream
	read    atomic.Bool   // the stream was read to its end once
	due     chan struct{} // has a value when Run has something to do; closed by nobody
	// introduce writes the record of this node, unless that counts already.
	introduce func() error
	warned    map[string]bool // edges whose records were refused; owned by [Core.passOn]

	recording sync.Mutex // held by recordStrangers

	mu     sync.Mutex      // guards what follows
	stored map[string]bool // records that the stream has
	// strangers are the chains of edges that have connected and have no record, by the name of the record to write.
	strangers map[string][]*x509.Certificate
}

// openLedger reads the records that the node keeps.
func openLedger(data string, own *credentials.Set, log *slog.Logger) (*ledger, error) {
	l := &ledger{own: own, log: log, seen: openSightings(data, log), stored: make(map[string]bool), changed: func() {}, there: make(chan struct{}),
		due: make(chan struct{}, 1), warned: make(map[string]bool), strangers: make(map[string][]*x509.Certificate)}
	var err error
	l.Records, err = own.OpenRecords(data, func(err error) {
		log.Warn("record of a node not read; the other core nodes have it", slog.Any("error", err))
	})
	return l, err
}

// take adds a record to what this node knows.
func (l *ledger) take(r trust.Record, stored bool) error {
	added, err := l.Add(r)
	if stored && err == nil {
		l.mu.Lock()
		l.stored[r.Name] = true
		l.mu.Unlock()
	}
	if added > 0 {
		l.changed()
	}
	return err
}

// inForce reports whether a node's certificate counts.
func (l *ledger) inForce(who trust.Identity, chain []*x509.Certificate) (err error) {
	l.Read(func(b *trust.Ledger) { err = b.Shown(who, chain, true) })
	return err
}

// revokedCores counts the core nodes that were revoked.
func (l *ledger) revokedCores() (n int) {
	l.Read(func(b *trust.Ledger) {
		for _, node := range b.Nodes() {
			if node.Role == peers.Core && node.Revoked {
				n++
			}
		}
	})
	return n
}

// secured reports whether nodes without certificates are out.
func (l *ledger) secured() (yes bool) {
	l.Read(func(b *trust.Ledger) { yes = b.Has(trust.SecuredRecord) })
	return yes
}

// Run keeps the copy and the stream equal until ctx ends.
func (l *ledger) Run(ctx context.Context) error {
	stop, err := l.bus.Subscribe(trustSubject+">", func(_, _ string, data []byte) {
		l.hear(data)
		l.wake()
	})
	if err != nil {
		return err
	}
	defer stop()
	if err := l.bus.WaitReady(ctx); err != nil {
		return err
	}
	tick := time.NewTicker(tellEvery)
	defer tick.Stop()
	for {
		if err := l.catchUp(ctx); err != nil && ctx.Err() == nil {
			l.log.Debug("records of nodes not read", slog.Any("error", err)) // until there is a quorum
		}
		// Not at once: others hear of it on the connections that this ends.
		if err := l.bus.ShakeHands(l.revokedCores()); err != nil {
			l.log.Warn("core nodes that were revoked stay connected", slog.Any("error", err))
		}
		var soon <-chan time.Time
		if !l.read.Load() {
			soon = time.After(readAgain)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-soon:
		case <-tick.C:
		case <-l.due: // and the stream has it in a moment
			select {
			case <-ctx.Done():
			case <-time.After(storedWithin):
			}
		}
	}
}

// wake has Run compare the copy and the stream soon. It does not wait.
func (l *ledger) wake() {
	select {
	case l.due <- struct{}{}:
	default:
	}
}

// hear takes a record before the stream has it: who is out is cut at once. Whether a place of
// an invitation was still free is decided by the stream.
func (l *ledger) hear(data []byte) {
	var r trust.Record
	err := json.Unmarshal(data, &r)
	if err == nil && !r.Contested() {
		err = l.take(r, false)
	}
	if err != nil {
		l.log.Warn("record of a node refused", slog.Any("error", err))
	}
}

// catchUp reads what is new in the stream, and writes what it lacks.
func (l *ledger) catchUp(ctx context.Context) error {
	s, err := l.ensure(ctx)
	if err != nil {
		return err
	}
	info := s.CachedInfo()
	if id := streamID(info.Created); id != l.stream { // it was lost
		l.stream, l.next = id, 1
		l.mu.Lock()
		clear(l.stored)
		l.mu.Unlock()
	}
	for ; l.next <= info.State.LastSeq; l.next++ {
		if err := l.readAt(ctx, s, l.next); err != nil {
			return err
		}
	}
	l.read.Store(true)
	if err := l.introduce(); err != nil {
		l.log.Warn("record of this node not written", slog.Any("error", err))
	}
	l.recordStrangers()
	return l.tell(ctx)
}

func (l *ledger) readAt(ctx context.Context, s jetstream.Stream, seq uint64) error {
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	m, err := s.GetMsg(ctx, seq)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	var r trust.Record
	if err = json.Unmarshal(m.Data, &r); err == nil {
		err = l.take(r, true)
	}
	if err != nil {
		l.log.Warn("record of a node refused", slog.String("subject", m.Subject), slog.Any("error", err))
	}
	return nil
}

// ensure makes the stream.
func (l *ledger) ensure(ctx context.Context) (jetstream.Stream, error) {
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	s, err := l.bus.js.Stream(ctx, trustStream)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		s, err = l.bus.js.CreateStream(ctx, jetstream.StreamConfig{
			Name: trustStream, Subjects: []string{trustSubject + ">"}, MaxMsgs: -1, MaxMsgSize: 64 << 10,
			MaxBytes: sideStreamBytes(trustBytes, l.bus.cfg.MaxStoreBytes), Discard: jetstream.DiscardNew,
			Storage: jetstream.FileStorage, Replicas: l.bus.cfg.Replicas, Compression: jetstream.NoCompression,
		})
	}
	if err != nil {
		return nil, fmt.Errorf("stream %s: %w", trustStream, err)
	}
	l.once.Do(func() { close(l.there) })
	return s, nil
}

// tell writes into the stream what it lacks: it was lost, or had no leader when the record
// was made.
func (l *ledger) tell(ctx context.Context) error {
	for _, r := range l.unstored() {
		if _, err := l.store(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// unstored lists the records that the stream is not known to have.
func (l *ledger) unstored() (missing []trust.Record) {
	l.Read(func(b *trust.Ledger) { missing = b.Records() })
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(missing, func(r trust.Record) bool { return l.stored[r.Name] })
}

// Unsent implements [authn.TrustExchange].
func (l *ledger) Unsent() (records int, comparing bool) { return len(l.unstored()), !l.read.Load() }

// Lacks implements [authn.TrustExchange]. A node that has not read the stream may not know who was revoked.
func (l *ledger) Lacks() string {
	if l.bus.cfg.Replicas <= 1 || l.read.Load() {
		return ""
	}
	return "the records of the other core nodes are not read yet"
}

// Refill implements [authn.TrustExchange].
func (l *ledger) Refill() { l.wake() }

// store puts a record into the stream, and reports whether it is the first of its name.
func (l *ledger) store(ctx context.Context, r trust.Record) (bool, error) {
	data, err := json.Marshal(r)
	if err != nil {
		return false, err
	}
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	return l.bus.take(ctx, trustSubject+r.Name, data, 0)
}

// sign makes a record of this node.
func (l *ledger) sign(name string, body any) (trust.Record, error) {
	data, err := json.Marshal(body)
	if err != nil {
		return trust.Record{}, fmt.Errorf("record %s: %w", name, err)
	}
	return trust.Sign(rand.Reader, l.own.Issuer, name, data)
}

// write makes a record that all core nodes are to have, and reports whether it is the first of
// its name. If it is not, the first one is read.
func (l *ledger) write(ctx context.Context, name string, body any) (first bool, err error) {
	wait, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	select {
	case <-l.there:
	case <-wait.Done():
		return false, ErrNotReady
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
	ctx, cancel = context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	s, err := l.bus.js.Stream(ctx, trustStream)
	if err != nil {
		return false, err
	}
	m, err := s.GetLastMsgForSubject(ctx, trustSubject+name)
	if err != nil {
		return false, err
	}
	if err := json.Unmarshal(m.Data, &r); err != nil {
		return false, err
	}
	return false, l.take(r, true)
}

// note makes a record that counts at once at this node; the others are told by Run.
func (l *ledger) note(name string, body any) (trust.Record, error) {
	r, err := l.sign(name, body)
	if err == nil {
		err = l.take(r, false)
	}
	return r, err
}

// announce is note for what the other core nodes are to hear at once, if there is a quorum.
func (l *ledger) announce(ctx context.Context, name string, body any) error {
	r, err := l.note(name, body)
	if err != nil {
		return err
	}
	if _, err := l.store(ctx, r); err != nil {
		l.log.Warn("other core nodes are told later", slog.String("record", name), slog.Any("error", err))
	}
	return nil
}
