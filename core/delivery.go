package core

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/node/notify"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/delivery"
	"github.com/causeway-sync/causeway/protocol"
)

// deliverer runs a [delivery.Delivery] in a goroutine of its own, and does the work that it asks
// for.
type deliverer struct {
	node        *node.Node
	bus         *bus.Bus
	log         *slog.Logger
	loop        *delivery.Delivery
	progress    *notify.Progress
	inputs      chan protocol.CoreInput // closed by nobody
	ready       func(node string) bool  // a node's attach may be granted
	askingPeers func() bool             // see [delivery.Host]
	onFact      func(protocol.Fact)
	onAttach    func(ask protocol.Attach, ready bool) // a node has sent a part of its attach
	onWord      func(node string)                     // an attached node has spoken
	onWant      func(context.Context, protocol.Want)  // another core node lacks something
	onDoubt     func()                                // the streams hid frames, or were made again
	looks       chan func()                           // run on the loop's goroutine; closed by nobody
	doubt       lifecycle.Bell                        // has a value when the stream hid frames; closed by nobody
	onOverruled func(protocol.FeedSeq)                // see [streams.StreamHost]
	dropping    sync.Map                              // names of the nodes whose attachments are to end
	drops       lifecycle.Bell                        // has a value when there are some; closed by nobody
	vouch       func(node string, frames []protocol.Frame) error
	encoder     protocol.Encoder
	started     time.Time
	timer       *time.Timer
	ending      func() bool // the node is to stop
	failed      error       // why the node cannot go on

	owed atomic.Pointer[map[string]time.Duration] // of the last look; the map is never changed
}

// owedEvery is the pause between two looks at what the attached nodes have not confirmed.
const owedEvery = time.Second

func newDelivery(n *node.Node, b *bus.Bus, cfg protocol.CoreConfig, log *slog.Logger, ready func(node string) bool) (
	*deliverer, error,
) {
	d := &deliverer{
		looks: make(chan func()), node: n, bus: b, log: log, progress: n.Watch(), ready: ready,
		inputs: make(chan protocol.CoreInput, delivery.MaxDeliveryInputs), onFact: func(protocol.Fact) {}, started: time.Now(),
		onWant: func(context.Context, protocol.Want) {}, onDoubt: func() {}, doubt: lifecycle.NewBell(),
		timer: time.NewTimer(time.Hour), drops: lifecycle.NewBell(), onAttach: func(protocol.Attach, bool) {}, onWord: func(string) {},
		askingPeers: func() bool { return false }, vouch: func(string, []protocol.Frame) error { return nil },
	}
	var err error
	d.loop, err = delivery.New(deliveryHost{d}, cfg, 0, rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())))
	return d, err
}

func (d *deliverer) input(ctx context.Context, in protocol.CoreInput) {
	select {
	case d.inputs <- in:
	case <-ctx.Done():
	}
}

// listen takes requests and credits off the bus until ctx ends.
func (d *deliverer) listen(ctx context.Context) (stop func(), err error) {
	var cancels []func()
	stop = func() {
		for _, c := range cancels {
			c()
		}
	}
	take := func(subject, _ string, data []byte) {
		m, err := protocol.DecodeMessage(data)
		if err != nil {
			d.node.MessageDropped()
			d.log.Warn("message dropped", slog.String("subject", subject), slog.Any("error", err))
			return
		}
		switch m := m.(type) {
		case protocol.Want: // of another core node
			d.onWant(ctx, m)
			return
		}
		_, from, err := protocol.ParseCreditSubject(subject)
		if err != nil {
			from = ""
		}
		d.onWord(from)
		d.input(ctx, protocol.Received{From: from, Message: m})
	}
	answer := func(by func(data []byte, reply string, publish func(string, []byte) error)) func(_, _ string, _ []byte) {
		return func(_, reply string, data []byte) { by(data, reply, d.bus.Publish) }
	}
	name := d.node.Name()
	for _, s := range []struct {
		subject string
		handle  func(subject, reply string, data []byte)
	}{
		{protocol.CoreOpAskSubject, answer(d.node.AnswerOp)},
		{protocol.OpAskSubject, answer(d.node.AnswerOp)},
		{protocol.ClockSubjects, answer(d.node.Clock().Answer)},
		{protocol.SessionSubject(name), answer(d.node.AnswerSession)},
		{protocol.DigestSubject(name), answer(d.node.AnswerDigest)},
		{protocol.DigestSubject(protocol.AllCores), answer(d.node.AnswerDigest)},
		{protocol.AskSubjectOf(name), take},
		{protocol.AskSubjectOf(protocol.AllCores), take},
		{protocol.CreditSubjects(name), take},
	} {
		cancel, err := d.bus.Subscribe(s.subject, s.handle)
		if err != nil {
			stop()
			return nil, fmt.Errorf("listen on %s: %w", s.subject, err)
		}
		cancels = append(cancels, cancel)
	}
	return stop, nil
}

// Run runs the loop until ctx ends.
func (d *deliverer) Run(ctx context.Context) error {
	if err := d.loop.Start(); err != nil {
		return fmt.Errorf("delivery: %w", err)
	}
	stop, err := d.listen(ctx)
	if err != nil {
		return err
	}
	defer stop()
	defer d.timer.Stop()
	d.ending = func() bool { return ctx.Err() != nil }
	looks := lifecycle.Ticks(ctx, owedEvery)
	for d.loop.Wake(); d.failed == nil; {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case in := <-d.inputs:
			d.loop.Input(d.waiting(in)...)
		case <-d.timer.C:
			d.loop.Wake()
		case <-looks:
			d.owed.Store(new(d.loop.Owed()))
		case look := <-d.looks:
			look()
		case <-d.drops:
			for name := range d.dropping.Range {
				d.dropping.Delete(name)
				d.loop.Drop(name.(string))
			}
		case <-d.doubt:
			d.loop.GreetAgain()
		case <-d.progress.Changed():
			d.loop.Wake()
		}
	}
	return d.failed
}

// waiting gives an input with those that wait behind it.
func (d *deliverer) waiting(in protocol.CoreInput) []protocol.CoreInput {
	ins := []protocol.CoreInput{in}
	for range len(d.inputs) {
		ins = append(ins, <-d.inputs)
	}
	return ins
}

// lastOwed returns [delivery.Delivery.Owed] as of the last look.
func (d *deliverer) lastOwed() map[string]time.Duration {
	if owed := d.owed.Load(); owed != nil {
		return *owed
	}
	return nil
}

// drop calls [delivery.Delivery.Drop] soon.
func (d *deliverer) drop(node string) {
	d.dropping.Store(node, nil)
	d.drops.Ring()
}

// greetAgain calls [delivery.Delivery.GreetAgain] soon.
func (d *deliverer) greetAgain() { d.doubt.Ring() }

// deliveryHost implements [delivery.Host].
type deliveryHost struct{ d *deliverer }

func (h deliveryHost) View(read func(session.Reader) error) error { return h.d.node.View(read) }

func (h deliveryHost) ViewAround(read func(session.Reader) (damage, err error)) error {
	return h.d.node.ViewAround(read)
}

func (h deliveryHost) ChangedFeeds() []protocol.CoreInput { return h.d.progress.TakeCore() }

func (h deliveryHost) Now() protocol.Instant { return protocol.Instant(time.Since(h.d.started)) }

func (h deliveryHost) Wall() uint64 { return uint64(max(time.Now().UnixMilli(), 0)) }

func (h deliveryHost) Wake(at protocol.Instant) {
	if at == 0 {
		h.d.timer.Stop()
		return
	}
	h.d.timer.Reset(max(time.Duration(at)-time.Since(h.d.started), 0))
}

func (h deliveryHost) Admits(node string) bool { return h.d.ready(node) }

func (h deliveryHost) AskingPeers() bool { return h.d.askingPeers() }

func (h deliveryHost) Send(s protocol.Send) {
	if m, ok := s.Message.(protocol.Deliver); ok {
		if err := h.d.vouch(s.Name, m.Frames); err != nil { // the edge asks for the vouchers later
			h.d.log.Error("delivery not signed", slog.Any("error", err))
		}
	}
	data, err := h.d.encoder.Append(nil, s.Message)
	if err != nil {
		h.d.log.Error("message cannot be encoded", slog.String("kind", fmt.Sprintf("%T", s.Message)), slog.Any("error", err))
		return
	}
	if err := h.d.bus.Publish(s.Subject(h.d.node.Name()), data); err != nil {
		h.d.log.Warn("message not sent", slog.Any("error", err))
	}
}

func (h deliveryHost) BeforeStep(protocol.CoreInput) {
	if h.d.failed != nil || h.d.ending != nil && h.d.ending() { // many inputs may wait
		h.d.loop.End()
	}
}

func (h deliveryHost) Stepped(in protocol.CoreInput, _ *protocol.CoreOutput, err error) {
	if asked, ok := in.(protocol.AttachAsked); ok && err == nil {
		h.d.onAttach(asked.Attach, asked.Ready)
	}
	if err == nil {
		return
	}
	if !delivery.Tolerates(in, err) {
		h.Fail(fmt.Sprintf("input %T", in), err)
	} else if _, wire := in.(protocol.Received); wire {
		h.d.node.MessageDropped()
		h.d.log.Warn("message refused", slog.Any("error", err))
	}
}

func (h deliveryHost) Read(asked protocol.ReadMissing, got *delivery.Missed) {
	if got.Damage != nil {
		h.d.log.Error("delivery ends at a damaged record", slog.String("space", asked.Space), slog.Any("error", got.Damage))
	}
}

func (h deliveryHost) Delivering(protocol.Delivery) {}

func (h deliveryHost) Noticed(f protocol.Fact) {
	h.d.log.Debug("delivery", slog.String("fact", fmt.Sprintf("%T %+v", f, f)))
	h.d.onFact(f)
}

func (h deliveryHost) NotAnswered(ask protocol.Attach, err error) {
	h.d.log.Error("attach not answered", slog.String("node", ask.Node), slog.Any("error", err))
}

func (h deliveryHost) Fail(doing string, err error) {
	if h.d.failed == nil {
		h.d.failed = fmt.Errorf("delivery: %s: %w", doing, err)
	}
}
