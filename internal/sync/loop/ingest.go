package loop

import (
	"cmp"
	"errors"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
)

// Ingested is called with what became of frames: by index what was taken, and why one was
// refused; or with the error for which they were not committed.
type Ingested func(done []replica.Ingested, refused []error, err error)

// Commit takes frames in one transaction, with what beside writes; beside may be nil. An
// error that wraps [session.ErrTooBig] says that they do not fit into one.
type Commit func(frames []*protocol.Frame, beside func(session.Tx) error, then Ingested)

// Ingest takes frames of other nodes. If they do not fit into one transaction it uses several,
// with beside in the last one; a part may be committed before an error. A frame that cannot be
// taken because of a damaged record does not hold up the others: their ops may be needed to
// repair it. beside is not written then.
func Ingest(commit Commit, frames []*protocol.Frame, beside func(session.Tx) error, then Ingested) {
	commit(frames, beside, func(done []replica.Ingested, refused []error, err error) {
		switch {
		case !errors.Is(err, session.ErrTooBig) && !errors.Is(err, session.ErrCorrupt):
			then(done, refused, err)
		case len(frames) > 1:
			ingestParts(commit, frames, beside, then)
		case errors.Is(err, session.ErrTooBig) && len(frames) == 1 && len(frames[0].Entries) > 1:
			ingestHalves(commit, frames[0], beside, then)
		default:
			then(nil, nil, err)
		}
	})
}

func ingestParts(commit Commit, frames []*protocol.Frame, beside func(session.Tx) error, then Ingested) {
	half := len(frames) / 2
	Ingest(commit, frames[:half], nil, func(done []replica.Ingested, refused []error, err error) {
		switch {
		case errors.Is(err, session.ErrCorrupt):
			Ingest(commit, frames[half:], nil, func(_ []replica.Ingested, _ []error, also error) {
				then(nil, nil, errors.Join(err, also))
			})
			return
		case err != nil:
			then(nil, nil, err)
			return
		}
		Ingest(commit, frames[half:], beside, func(more []replica.Ingested, others []error, err error) {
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
		whole.Sessions = append(done[0].Sessions, done[1].Sessions...)
		then([]replica.Ingested{whole}, []error{cmp.Or(refused[0], refused[1])}, nil)
	})
}
