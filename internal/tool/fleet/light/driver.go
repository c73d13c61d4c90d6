package light

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/liveness"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// driver steps the sync machine of a shop and carries out its output, as [uplink.Uplink] does for a node with a store.
// The goroutine of run owns it.
type driver struct {
	edge       *Edge
	machine    *protocol.Edge
	began      time.Time
	waiting    []protocol.EdgeInput
	partitions int // zero until the first attach
	mover      liveness.Mover
	calls      sync.WaitGroup // to the core
}

// open makes the machine, which is first told of the feeds that the shop holds.
func (d *driver) open(e *Edge, cfg protocol.EdgeConfig, held []protocol.EdgeInput) (err error) {
	d.edge, d.began, d.waiting = e, time.Now(), held
	d.machine, err = protocol.NewEdge(cfg, rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())))
	return err
}

func (d *driver) now() protocol.Instant { return protocol.Instant(time.Since(d.began)) }

func (d *driver) run(ctx context.Context) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer d.calls.Wait()
	defer close(d.edge.ended)
	defer fail(nil)
	wake := time.NewTimer(0)
	defer wake.Stop()
	for {
		if len(d.waiting) == 0 {
			select {
			case <-ctx.Done():
				return context.Cause(ctx)
			case in := <-d.edge.inputs:
				d.waiting = append(d.waiting, in)
			case <-wake.C:
				d.waiting = append(d.waiting, protocol.Wake{})
			}
		}
		in := d.waiting[0]
		d.waiting = d.waiting[1:]
		out, err := d.machine.Step(d.now(), in)
		if err != nil { // a real edge drops a bad message, but this core must not send one
			return fmt.Errorf("the machine refuses %T: %w", in, err)
		}
		if err := d.carryOut(ctx, fail, &out); err != nil {
			return err
		}
		if out.WakeAt == 0 {
			wake.Stop()
		} else {
			wake.Reset(time.Duration(out.WakeAt - d.now()))
		}
	}
}

func (d *driver) carryOut(ctx context.Context, fail func(error), out *protocol.EdgeOutput) error {
	for _, r := range out.Released {
		before := d.edge.confirmed[r.Feed]
		d.edge.confirmed[r.Feed] = max(before, r.Seq)
		if r.Seq > before && r.Origin.Node() == d.edge.name {
			d.edge.released.Add(uint64(r.Seq - before))
		}
	}
	for i := range out.Ingest {
		if err := d.ingest(&out.Ingest[i]); err != nil {
			return err
		}
	}
	for _, l := range out.Lookup {
		at, err := d.chainAt(l.Feed, l.Seq)
		if err != nil {
			return err
		}
		d.waiting = slices.Insert(d.waiting, 0, protocol.EdgeInput(at))
	}
	for _, f := range out.Facts { // before the calls, which need the number of partitions
		if err := d.notice(f); err != nil {
			return err
		}
	}
	for _, a := range out.Ask {
		d.ask(ctx, fail, a)
	}
	for _, p := range out.Publish {
		if err := d.publish(ctx, p); err != nil {
			return err
		}
	}
	for _, m := range out.Send {
		data, err := protocol.AppendMessage(nil, m.Message)
		if err != nil {
			return fmt.Errorf("encode %T: %w", m.Message, err)
		}
		_ = d.edge.link.Publish(m.Subject(d.edge.name), data) // the machine asks again if no answer comes
	}
	return nil
}

func (d *driver) chainAt(id protocol.Feed, n vclock.Seq) (protocol.ChainAt, error) {
	if id.Space == FleetSpace {
		return d.edge.fleet.chainAt(id, n)
	}
	return d.edge.chainAt(id, n), nil
}

// readFrame returns the first frame of p. The shop's ops are in memory, so it needs no reader.
func (d *driver) readFrame(_ session.Reader, p protocol.Publish) (*protocol.Frame, error) {
	if p.Space == FleetSpace {
		return d.edge.fleet.frame(p, d.edge.records.voucherSigners())
	}
	return d.edge.frame(p)
}

// ingest takes a delivery. In the shop's own space that has requests to erase a label, or repeats what the shop holds.
func (d *driver) ingest(in *protocol.Ingest) error {
	var ofFleet []*protocol.Frame
	for i := range in.Frames {
		f := &in.Frames[i]
		if f.Space == FleetSpace {
			ofFleet = append(ofFleet, f)
			continue
		}
		repeated := len(f.Entries)
		if f.Origin.Node() != d.edge.name {
			head, added, err := d.edge.takeRequests(f)
			if err != nil {
				return err
			}
			repeated -= added
			if added > 0 {
				d.waiting = append(d.waiting, head)
				d.edge.reportDue.Ring()
			}
		}
		held := d.edge.chainAt(f.Feed, f.To())
		if !held.OK || held.Head != f.Head() {
			return fmt.Errorf("the core delivers op %d of %s in %s, which does not fit what the shop holds", f.To(), f.Origin, f.Space)
		}
		d.edge.counts.Delivered.Add(int64(repeated))
	}
	if err := d.ingestFleet(ofFleet); err != nil {
		return err
	}
	d.waiting = append(d.waiting, protocol.Ingested{Attachment: in.Attachment, N: in.N, Of: in})
	return nil
}

// ingestFleet takes the frames of a delivery that are in [FleetSpace].
func (d *driver) ingestFleet(frames []*protocol.Frame) error {
	if len(frames) == 0 {
		return nil
	}
	before := d.edge.fleet.persisted()
	added, err := d.edge.fleet.storeFrames(frames)
	if err != nil {
		return err
	}
	repeated := -added
	for _, f := range frames {
		repeated += len(f.Entries)
	}
	d.edge.counts.Delivered.Add(int64(repeated))
	for _, head := range d.edge.fleet.persisted() {
		if !slices.Contains(before, head) {
			d.waiting = append(d.waiting, head)
			d.edge.reportDue.Ring()
		}
	}
	return nil
}

func (d *driver) notice(f protocol.Fact) error {
	switch f := f.(type) {
	case protocol.AttachGranted:
		d.partitions = f.Partitions
		d.edge.attachment.Store(f.Attachment)
		d.edge.core.Store(&f.Core)
		d.edge.reportDue.Ring()
	case protocol.AttachmentLost:
		d.edge.core.Store(nil)
	case protocol.AttachFailed:
		d.edge.core.Store(nil)
		if d.mover.Move(d.now(), f) {
			d.edge.link.MoveOn()
		}
	case protocol.CoreCutOff:
		if d.mover.Leave(d.now()) {
			d.edge.pilot.Leave(f.Core)
		}
	case protocol.Forked, protocol.Regressed, protocol.Fenced:
		return fmt.Errorf("the core disagrees with what the shop wrote: %T %+v", f, f)
	}
	return nil
}

// call talks to the core in the background, and gives the outcome to the machine.
func (d *driver) call(ctx context.Context, do func(context.Context) protocol.EdgeInput) {
	d.calls.Go(func() {
		ctx, cancel := context.WithTimeout(ctx, uplink.SendTimeout)
		defer cancel()
		d.edge.input(do(ctx))
	})
}

func (d *driver) ask(ctx context.Context, fail func(error), a protocol.AskSubject) {
	unknown := uplink.Failed(a.Feed, a.Attempt, protocol.Unknown)
	if d.partitions == 0 {
		d.waiting = append(d.waiting, unknown)
		return
	}
	stream := protocol.StreamName(protocol.Partition(a.Space, d.partitions))
	subject := protocol.OpSubject(a.Feed, d.partitions)
	d.call(ctx, func(ctx context.Context) protocol.EdgeInput {
		seq, _, data, err := d.edge.link.SubjectHead(ctx, stream, subject)
		if err != nil {
			return unknown
		}
		head, err := uplink.SubjectHead(a, seq, data)
		if err != nil {
			fail(err)
		}
		return head
	})
}

func (d *driver) publish(ctx context.Context, p protocol.Publish) error {
	if d.partitions == 0 {
		d.waiting = append(d.waiting, uplink.Failed(p.Feed, p.Attempt, protocol.Unknown))
		return nil
	}
	pub, err := uplink.ReadPublication(nil, p, protocol.Plain, d.readFrame)
	if err != nil {
		in, early := uplink.NotPublished(p, err)
		if !early {
			return err
		}
		d.waiting = append(d.waiting, in)
		return nil
	}
	d.count(pub.Frames)
	subject, id := protocol.OpSubject(p.Feed, d.partitions), protocol.MsgID(pub.Last(), p.Nonce)
	if p.Packer != "" {
		subject, id = protocol.PackSubject(p.Packer), ""
	}
	d.call(ctx, func(ctx context.Context) protocol.EdgeInput {
		seq, _, err := d.edge.link.PublishFrames(ctx, subject, pub.Data, id, p.Expect)
		if err != nil {
			return uplink.Failed(p.Feed, p.Attempt, link.Classify(err))
		}
		return uplink.PublishedOf(p, pub.Last(), seq)
	})
	return nil
}

// count adds an upload to the [Counts].
func (d *driver) count(frames []*protocol.Frame) {
	counts := d.edge.counts
	if len(frames) > 1 {
		counts.Batches.Add(1)
	}
	for _, frame := range frames {
		counts.Uploaded.Add(int64(len(frame.Entries)))
		for i, entry := range frame.Entries {
			if frame.From+vclock.Seq(i) <= d.edge.confirmed[frame.Feed] {
				counts.Again.Add(1)
				counts.AgainBytes.Add(int64(len(entry.Bytes)))
			}
		}
	}
}
