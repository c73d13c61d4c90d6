package uplink

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// stale reports whether an input tells of a head that the machine has already. Local writes and deliveries report their
// commits separately and may overtake each other, but the machine must get no head twice and no older one.
func (u *Uplink) stale(in protocol.EdgeInput) bool {
	p, is := in.(protocol.Persisted)
	return is && p.Seq <= u.machine.Held(p.Feed)
}

// addBegan says of the heads that tell of a feed for the first time when it was begun.
// A node may get feeds that it wrote and lost from a neighbour, which go up in order.
func addBegan(r session.Reader, ins []protocol.Persisted, isNew map[protocol.Feed]bool) (err error) {
	for i := range ins {
		if isNew[ins[i].Feed] && err == nil {
			ins[i].Began, err = replica.Began(r, ins[i].Feed)
		}
	}
	return err
}

// Tolerates reports whether the uplink may go on after the machine has refused an input. A bad message from the network
// is dropped and counted. Any other refusal is a bug.
func Tolerates(in protocol.EdgeInput) bool {
	_, wire := in.(protocol.Received)
	return wire
}

// Lookup answers a LookupChain. A damaged record counts as not held; damage
// names it, to be repaired.
func Lookup(r session.Reader, l protocol.LookupChain) (in protocol.ChainAt, damage, err error) {
	chain, ok, err := replica.ChainAt(r, l.Feed, l.Seq)
	if damage, err = storeread.SplitDamage(err); err != nil {
		return protocol.ChainAt{}, nil, err
	}
	in = protocol.ChainAt{Feed: l.Feed, Seq: l.Seq, OK: ok && damage == nil}
	if in.OK {
		in.Chain = chain
	}
	return in, damage, nil
}

// NotPublished gives what the machine is told when [replica.PublishFrame] gave no frame for p,
// with the error that it gave. Early: the frame is sound, and goes up later.
func NotPublished(p protocol.Publish, err error) (in protocol.EdgeInput, early bool) {
	if e, ok := errors.AsType[*replica.EarlyError](err); ok {
		return protocol.Early{Feed: p.Feed, Attempt: p.Attempt, Behind: e.Behind}, true
	}
	if errors.Is(err, session.ErrHistoryAway) {
		return Failed(p.Feed, p.Attempt, protocol.LeftOut), false
	}
	return Failed(p.Feed, p.Attempt, protocol.Unreadable), false
}

// PublishedOf says that the stream has the frames of p, of which f is the last, and under which number it has f.
func PublishedOf(p protocol.Publish, f *protocol.Frame, streamSeq uint64) protocol.Published {
	return protocol.Published{Feed: p.Feed, Attempt: p.Attempt, StreamSeq: streamSeq, Head: f.Head()}
}

// Failed says that a publication or question with this attempt came to nothing.
func Failed(f protocol.Feed, attempt uint64, kind protocol.FailureKind) protocol.PublishFailed {
	return protocol.PublishFailed{Feed: f, Attempt: attempt, Kind: kind}
}

// SubjectHead answers an AskSubject with the last message on the feed's subject
// and its number in the stream; zero and nil if there is none. A message that
// is no frame of the feed, because it was damaged on its way or by hand, is an
// error for the log; the answer then says only where the stream is, which is
// enough for the feed to go on. Not to answer would stop it for ever.
func SubjectHead(a protocol.AskSubject, streamSeq uint64, data []byte) (protocol.SubjectHead, error) {
	got := protocol.SubjectHead{Feed: a.Feed, Attempt: a.Attempt, StreamSeq: streamSeq}
	if streamSeq == 0 {
		return got, nil
	}
	frame, err := protocol.DecodeUpload(data)
	if err == nil && frame.Feed != a.Feed {
		err = protocol.ForeignFrameError(frame)
	}
	if err != nil {
		return got, fmt.Errorf("last message of %s of %s: %w", a.Origin, a.Space, err)
	}
	got.Head = frame.Head()
	return got, nil
}

// received returns the message of an input, if it has the type M.
func received[M protocol.Message](in protocol.EdgeInput) (M, bool) {
	got, _ := in.(protocol.Received)
	m, ok := got.Message.(M)
	return m, ok
}
