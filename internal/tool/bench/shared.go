package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

const (
	sharers     = 1000
	sharedSpace = "city"
	sharedTold  = 20
	sharedEvery = 250 * time.Millisecond
	sharedLimit = time.Minute
	everybody   = "bench.all" // a subject
)

// sharer is one of many edges, as far as the core sees it: a connection, a feed and
// an attachment, without a store and without heartbeats.
type sharer struct {
	name    string
	feed    protocol.Feed
	head    protocol.Head
	ops     [][]byte
	nc      *nats.Conn
	granted chan struct{}
	took    time.Duration // until it was attached
	told    atomic.Int64  // ops
	plain   atomic.Int64  // messages to everybody
	core    string        // name of the core node that it is connected to
	secure  bool          // it has a certificate
	packed  bool          // the core node packs its frames
	stored  uint64        // number of its last frame in the stream
	asked   uint64        // attaches so far
}

func sharerName(i int) string { return fmt.Sprint("till-", i) }

// newSharer connects an edge. secure has its certificate, or is nil in a cluster without certificates.
func newSharer(i int, url, space string, secure *tls.Config) (*sharer, error) {
	s := &sharer{name: sharerName(i), secure: secure != nil, granted: make(chan struct{}, 1)}
	s.feed = protocol.Feed{Space: space, Origin: vclock.Origin(fmt.Sprintf("%s~%08d", s.name, i))}
	var err error
	if s.ops, err = makeOps(s.feed, 1+sharedTold); err != nil {
		return nil, err
	}
	options := []nats.Option{nats.Name(s.name), nats.CustomInboxPrefix(trust.Inbox(s.name)), nats.Timeout(sharedLimit)}
	if s.secure {
		options = append(options, nats.Secure(secure), nats.TLSHandshakeFirst(), nats.Token(trust.RegionsToken))
	}
	if s.nc, err = nats.Connect(url, options...); err != nil {
		return nil, err
	}
	s.core = s.nc.ConnectedServerName()
	if _, err = s.nc.Subscribe(protocol.DeliverSubject(s.name), s.take); err != nil {
		return nil, err
	}
	if s.secure { // a certificate does not allow the subjects of plain messages
		return s, nil
	}
	if _, err = s.nc.Subscribe(everybody, func(*nats.Msg) { s.plain.Add(1) }); err != nil {
		return nil, err
	}
	_, err = s.nc.Subscribe("bench."+s.name, func(m *nats.Msg) { _ = m.Respond(nil) }) // a lost answer ends the wait
	return s, err
}

// take answers what the core sends.
func (s *sharer) take(m *nats.Msg) {
	msg, err := protocol.DecodeMessage(m.Data)
	if err != nil {
		return // the count shows it
	}
	switch msg := msg.(type) {
	case protocol.Attached:
		select {
		case s.granted <- struct{}{}:
		default: // the answer to a repeated request
		}
	case protocol.Deliver:
		for _, f := range msg.Frames {
			s.told.Add(int64(len(f.Entries)))
		}
		s.say(protocol.Send{Place: protocol.ToCredit, Name: s.core, Message: protocol.Credit{Attachment: msg.Attachment, N: msg.N}})
	}
}

// via returns the subject to publish at. An edge with a certificate sends everything through its core node's relay.
func (s *sharer) via(subject string) string {
	if s.secure {
		return trust.ViaSubject(s.core, s.name, subject)
	}
	return subject
}

func (s *sharer) say(m protocol.Send) {
	if data, err := protocol.AppendMessage(nil, m.Message); err == nil {
		_ = s.nc.Publish(s.via(m.Subject(s.name)), data) // a lost message ends the wait
	}
}

// attach asks once and waits. An edge would ask again after a second; here the answers wait for the
// processors that this program shares with the core.
func (s *sharer) attach(ctx context.Context, held []protocol.OriginHead) error {
	began := time.Now()
	s.asked++
	s.say(protocol.Send{Place: protocol.ToCore, Name: s.core, Message: protocol.Attach{Request: s.asked, Node: s.name, Instance: s.name,
		Cluster: "causeway", Origin: s.feed.Origin, Quiet: protocol.MaxQuiet, Part: protocol.Part{N: 1}, Room: protocol.MaxMessageBytes,
		Spaces: []protocol.SpaceHeads{{Space: s.feed.Space, Feeds: held}}}})
	select {
	case <-s.granted:
		s.took = time.Since(began)
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%s: not attached: %w", s.name, ctx.Err())
	}
}

// publish sends the next op.
func (s *sharer) publish(ctx context.Context, js jetstream.JetStream) error {
	frame := protocol.NewFrame(s.feed, s.head, s.ops[s.head.Seq:s.head.Seq+1])
	data, err := protocol.AppendMessage(nil, protocol.Upload{Frame: frame})
	if err != nil {
		return err
	}
	m := &nats.Msg{Subject: s.via(protocol.PackSubject(s.core)), Data: data}
	if !s.packed {
		m.Subject = s.via(protocol.OpSubject(s.feed, partitions))
		m.Header = nats.Header{trust.HeaderID: {protocol.MsgID(&frame, 0)}, trust.HeaderExpected: {fmt.Sprint(s.stored)}}
	}
	ack, err := js.PublishMsg(ctx, m)
	if err != nil {
		return err
	}
	s.head, s.stored = frame.Head(), ack.Sequence
	return nil
}

func eachSharer(all []*sharer, do func(i int, s *sharer) error) error {
	return inParallel(len(all), func(i int) error { return do(i, all[i]) })
}

// withSharers connects n edges to a new core node; space gives the space of each.
func (b *bench) withSharers(ctx context.Context, n int, space func(i int) string,
	do func(ctx context.Context, cores []*process, all []*sharer) error,
) error {
	return b.withCores(ctx, filepath.Join(b.dir, fmt.Sprint(space(0), "-", n)), 1, connectSharers(ctx, make([]*tls.Config, n), space, do))
}

// maxConnecting bounds the handshakes under way. A handshake fails if it lasts until the server's first ping.
const maxConnecting = 8

// connectSharers gives what connects edges to core nodes, in turns, and calls do. secure has an entry for each edge.
func connectSharers(ctx context.Context, secure []*tls.Config, space func(i int) string,
	do func(ctx context.Context, cores []*process, all []*sharer) error,
) func([]*process) error {
	return func(cores []*process) error {
		ctx, cancel := context.WithTimeout(ctx, 3*sharedLimit)
		defer cancel()
		all := make([]*sharer, len(secure))
		defer func() {
			for _, s := range all {
				if s != nil && s.nc != nil {
					s.nc.Close()
				}
			}
		}()
		connecting := make(chan struct{}, maxConnecting)
		if err := eachSharer(all, func(i int, _ *sharer) (err error) {
			connecting <- struct{}{}
			defer func() { <-connecting }()
			all[i], err = newSharer(i, cores[i%len(cores)].nats, space(i), secure[i])
			return err
		}); err != nil {
			return err
		}
		return do(ctx, cores, all)
	}
}

// share measures n edges in one space, of which so many have written.
func (b *bench) share(ctx context.Context, n, writers int) error {
	one := func(int) string { return sharedSpace }
	return b.withSharers(ctx, n, one, func(ctx context.Context, cores []*process, all []*sharer) error {
		js, err := jetstream.New(all[0].nc)
		if err != nil {
			return err
		}
		held := make([]protocol.OriginHead, writers)
		for i, s := range all[:writers] {
			if err := s.publish(ctx, js); err != nil {
				return err
			}
			held[i] = protocol.OriginHead{Origin: s.feed.Origin, Head: s.head}
		}
		slices.SortFunc(held, func(g, h protocol.OriginHead) int { return cmp.Compare(g.Origin, h.Origin) })
		if err := applied(ctx, cores[0], uint64(writers)); err != nil {
			return err
		}
		if err := b.attachAll(ctx, fmt.Sprintf("in one space, %d writers", writers), cores, all, held); err != nil {
			return err
		}
		return b.tellAll(ctx, cores, all, js)
	})
}

// applied waits until a core node holds so many ops.
func applied(ctx context.Context, core *process, ops uint64) error {
	return until(ctx, sharedLimit, func() (bool, error) {
		st, err := core.status()
		return st.ops() >= ops, err
	})
}

func (b *bench) attachAll(ctx context.Context, where string, cores []*process, all []*sharer, held []protocol.OriginHead) error {
	before, err := costOf(cores)
	if err != nil {
		return err
	}
	if err := eachSharer(all, func(_ int, s *sharer) error { return s.attach(ctx, held) }); err != nil {
		return err
	}
	after, err := costOf(cores)
	if err != nil {
		return err
	}
	took := make([]time.Duration, len(all))
	for i, s := range all {
		took[i] = s.took
	}
	last := quantile(took, 1)
	b.add(row{what: fmt.Sprintf("%d edges %s: all attached", len(all), where),
		measured:  fmt.Sprintf("%.1f s", last.Seconds()),
		reference: fmt.Sprintf("processor of the core %.1f s", (after.processor - before.processor).Seconds())})
	return nil
}

// tellAll measures what it costs to tell all edges of an op, beside a plain message to each and its answer, and
// beside the least that NATS needs: one message that all receive and nobody answers.
func (b *bench) tellAll(ctx context.Context, cores []*process, all []*sharer, js jetstream.JetStream) error {
	costs := make([]time.Duration, 3)
	for i, round := range []func(n int) error{
		func(n int) error { return all[n].publish(ctx, js) },
		func(int) error {
			return eachSharer(all, func(_ int, s *sharer) error {
				_, err := all[0].nc.Request("bench."+s.name, s.ops[1], sharedLimit)
				return err
			})
		},
		func(n int) error {
			return errors.Join(all[0].nc.Publish(everybody, all[0].ops[1]), until(ctx, sharedLimit, func() (bool, error) {
				return !slices.ContainsFunc(all, func(s *sharer) bool { return s.plain.Load() <= int64(n) }), nil
			}))
		},
	} {
		before, err := costOf(cores)
		if err != nil {
			return err
		}
		for n := range sharedTold {
			began := time.Now()
			if err := round(n); err != nil {
				return err
			}
			if i == 0 {
				if err := heard(ctx, all, n); err != nil {
					return err
				}
			}
			time.Sleep(max(0, sharedEvery-time.Since(began)))
		}
		after, err := costOf(cores)
		if err != nil {
			return err
		}
		costs[i] = (after.processor - before.processor) / sharedTold
	}
	b.add(row{what: "  one op told to all, processor", measured: millis(costs[0]),
		reference: "a plain message to each, and its answer " + millis(costs[1]), ratio: ratio(float64(costs[0]), float64(costs[1]))})
	b.add(row{what: "  the same", measured: millis(costs[0]), reference: "one plain message to all, no answers " + millis(costs[2]),
		ratio: ratio(float64(costs[0]), float64(costs[2]))})
	return nil
}

// heard waits until all edges have what the first n+1 wrote.
func heard(ctx context.Context, all []*sharer, n int) error {
	return until(ctx, sharedLimit, func() (bool, error) {
		for i, s := range all {
			want := int64(n + 1)
			if i <= n {
				want-- // its own is not sent back
			}
			if s.told.Load() < want {
				return false, nil
			}
		}
		return true, nil
	})
}
