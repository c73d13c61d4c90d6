package ingest

import (
	"cmp"
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Ingested is called with what became of frames: by index what was taken, and why one was
// refused; or with the error for which they were not committed.
type Ingested func(done []replica.Ingested, refused []error, err error)

// Commit takes frames in one transaction, with what beside writes; beside may be nil. An
// error that wraps [session.ErrTooBig] says that they do not fit into one.
type Commit func(frames []*protocol.Frame, beside func(session.Tx) error, then Ingested)

// Frames takes frames of other nodes. If they do not fit into one transaction it uses several,
// with beside in the last one; a part may be committed before an error. A frame that cannot be
// taken because of a damaged record does not hold up the others: their ops may be needed to
// repair it. beside is not written then.
func Frames(commit Commit, frames []*protocol.Frame, beside func(session.Tx) error, then Ingested) {
	commit(frames, beside, func(done []replica.Ingested, refused []error, err error) {
		switch {
		case !errors.Is(err, session.ErrTooBig) && !errors.Is(err, session.ErrCorrupt) && !errors.Is(err, session.ErrStubMisfit):
			then(done, refused, err)
		case len(frames) > 1:
			ingestParts(commit, frames, beside, then)
		case errors.Is(err, session.ErrTooBig) && len(frames) == 1 && len(frames[0].Entries) > 1 && !frames[0].Sparse():
			ingestHalves(commit, frames[0], beside, then)
		default:
			then(nil, nil, err)
		}
	})
}

func ingestParts(commit Commit, frames []*protocol.Frame, beside func(session.Tx) error, then Ingested) {
	half := len(frames) / 2
	Frames(commit, frames[:half], nil, func(done []replica.Ingested, refused []error, err error) {
		switch {
		case errors.Is(err, session.ErrCorrupt):
			Frames(commit, frames[half:], nil, func(_ []replica.Ingested, _ []error, also error) {
				then(nil, nil, errors.Join(err, also))
			})
			return
		case err != nil:
			then(nil, nil, err)
			return
		}
		Frames(commit, frames[half:], beside, func(more []replica.Ingested, others []error, err error) {
			then(append(done, more...), append(refused, others...), err)
		})
	})
}

// ingestHalves takes a frame that is too big for a transaction.
func ingestHalves(commit Commit, f *protocol.Frame, beside func(session.Tx) error, then Ingested) {
	front, back := f.Split(len(f.Entries) / 2)
	ingestParts(commit, []*protocol.Frame{front, back}, beside, func(done []replica.Ingested, refused []error, err error) {
		if err != nil {
			then(nil, nil, err)
			return
		}
		whole := done[1]
		whole.Added += done[0].Added
		whole.Erasures += done[0].Erasures
		whole.Overtaken = cmp.Or(whole.Overtaken, done[0].Overtaken)
		whole.Sessions = append(done[0].Sessions, done[1].Sessions...)
		then([]replica.Ingested{whole}, []error{cmp.Or(refused[0], refused[1])}, nil)
	})
}

// InTx takes frames of other nodes within one transaction. What the replica
// refuses is told by index and does not hold up the others; of a refused frame
// nothing was written. With an error the transaction must not be kept.
func InTx(tx session.Tx, rep *replica.Replica, now replica.Now, frames []*protocol.Frame) (
	done []replica.Ingested, refused []error, err error,
) {
	if err := rep.Settle(tx); err != nil {
		return nil, nil, err
	}
	done, refused = make([]replica.Ingested, len(frames)), make([]error, len(frames))
	for i, f := range frames {
		done[i], refused[i] = rep.Ingest(tx, now, f)
		if refused[i] != nil && !isRefusal(refused[i]) {
			return nil, nil, refused[i]
		}
		if err := purge.NoteUnstored(tx, f.Space, f.Entries[:max(len(f.Entries)-done[i].Added, 0)]); err != nil {
			return nil, nil, err
		}
	}
	return done, refused, nil
}

// isRefusal tells the errors of frames that wrote nothing. A damaged record may
// be met in the middle of a frame, and its error wraps what the decoder said.
func isRefusal(err error) bool {
	if errors.Is(err, session.ErrCorrupt) {
		return false
	}
	return errors.Is(err, replica.ErrGap) || errors.Is(err, replica.ErrFork) ||
		errors.Is(err, replica.ErrForeign) || errors.Is(err, session.ErrMalformed)
}

// Outcome tells whether a refused frame spoils its delivery. A fork does not: it
// is for operators (see [ForkProblem]), and the other feeds must go on.
func Outcome(refused error) error {
	if errors.Is(refused, replica.ErrFork) {
		return nil
	}
	return refused
}

// ForkProblem gives the degraded mode that a refused frame puts in force, nil
// if none.
func ForkProblem(refused error) *health.Problem {
	if !errors.Is(refused, replica.ErrFork) {
		return nil
	}
	return &health.Problem{Name: "feed_forked", Detail: refused.Error()}
}

// OpsIn counts the ops of a delivery. As many deliveries as have come, up to
// MaxEdgeIngestOps, are taken together.
func OpsIn(in protocol.Ingest) int {
	n := 0
	for i := range in.Frames {
		n += len(in.Frames[i].Entries)
	}
	return n
}

// Deliveries are taken together, and each one's outcome is told.
type Deliveries struct {
	batch    []protocol.Ingest
	outcomes []error
	forks    []protocol.EdgeInput
}

// Chunk is what goes into one commit: at most MaxEdgeIngestOps ops, unless a
// single frame has more.
type Chunk struct {
	Frames []*protocol.Frame
	of     []int // the delivery of each frame
}

// NewDeliveries begins with deliveries in the order in which they came.
func NewDeliveries(batch []protocol.Ingest) *Deliveries {
	return &Deliveries{batch: batch, outcomes: make([]error, len(batch))}
}

// Chunks divides the frames into commits, to be made in this order.
func (d *Deliveries) Chunks() []Chunk {
	var chunks []Chunk
	ops := 0
	for i := range d.batch {
		for j := range d.batch[i].Frames {
			f := &d.batch[i].Frames[j]
			if len(chunks) == 0 || ops+len(f.Entries) > MaxEdgeIngestOps {
				chunks, ops = append(chunks, Chunk{}), 0
			}
			c := &chunks[len(chunks)-1]
			c.Frames, c.of = append(c.Frames, f), append(c.of, i)
			ops += len(f.Entries)
		}
	}
	return chunks
}

// Done notes what became of a chunk: what [InTx] refused of it, or the error
// for which nothing of it was committed.
func (d *Deliveries) Done(c Chunk, refused []error, err error) {
	for i, of := range c.of {
		if err != nil {
			d.outcomes[of] = err
			continue
		}
		d.outcomes[of] = errors.Join(d.outcomes[of], Outcome(refused[i]))
		if fork, ok := errors.AsType[*replica.ForkError](refused[i]); ok {
			d.forks = append(d.forks, protocol.ForkSeen{Attachment: d.batch[of].Attachment, Feed: fork.Feed, At: fork.At})
		}
	}
}

// Inputs gives what the machine is told: the forks that the deliveries show, then what
// [Deliveries.Ingested] gives.
func (d *Deliveries) Inputs() []protocol.EdgeInput {
	ins := slices.Clone(d.forks)
	for _, in := range d.Ingested() {
		ins = append(ins, in)
	}
	return ins
}

// Ingested gives the outcomes, in the order of the deliveries. What the
// commits added is told before, see [feedheads.Changes].
func (d *Deliveries) Ingested() []protocol.Ingested {
	ins := make([]protocol.Ingested, len(d.batch))
	for i, in := range d.batch {
		ins[i] = protocol.Ingested{Attachment: in.Attachment, N: in.N, Err: d.outcomes[i], Of: &d.batch[i]}
	}
	return ins
}
