package repair

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// ErrBadAnswer says that the node which answered first has another op, or a damaged one. Another node may give the op.
var ErrBadAnswer = errors.New("the answer is not the op that was asked for")

// NeedsNoFetch reports whether a damaged op no longer has to be fetched: its record is sound by now, or the feed ends
// before the op.
func NeedsNoFetch(r session.Reader, ask protocol.OpAsk) (bool, error) {
	head, err := replica.HeadOf(r, ask.Feed)
	damage, err := storeread.SplitDamage(err)
	if err != nil || damage == nil && head.Seq < ask.Seq {
		return err == nil, err
	}
	rec, ok, err := session.RecordAt(r, ask.Space, vclock.Dot{Origin: ask.Origin, Seq: ask.Seq})
	damage, err = storeread.SplitDamage(err)
	if err != nil || damage != nil || !ok {
		return false, err
	}
	if fold := rec.Fold; fold != nil { // unless the chain at its end, or before it, is what is asked for
		if fold.Last == ask.Seq && fold.Chain == [32]byte{} {
			return false, nil
		}
		if fold.First != ask.Seq {
			return true, nil
		}
		wanted, err := replica.FollowsDamage(r, ask.Feed, fold)
		return !wanted, err
	}
	_, malformed := session.DecodeOp(rec.Known())
	return malformed == nil, nil
}

// OpQuestion returns the question for a damaged op. The question covers the damaged ops that follow it too, up to the
// next sound op, whose chain proves them all. l may be nil.
func OpQuestion(r session.Reader, ask protocol.OpAsk, l *limits.Set) (protocol.OpAsk, error) {
	last, err := replica.DamagedThrough(r, ask.Feed, ask.Seq, l.Of(limits.OpsPerAsk, protocol.MaxOpsPerAsk))
	if last > ask.Seq {
		l.Full(limits.OpsPerAsk, int(last-ask.Seq)+1, protocol.MaxOpsPerAsk)
		ask.Through = last
	}
	return ask, err
}

// answerBytes bounds the ops of an answer after the first one, so that the answer passes a thin link.
const answerBytes = 64 << 10

// AnswerOp returns the encoded answer to an OpAsk. If it returns nil or an error, the node cannot read the op and sends
// no answer. An error that wraps [session.ErrCorrupt] names a record of this store to repair.
func AnswerOp(r session.Reader, ask protocol.OpAsk) ([]byte, error) {
	ops := max(ask.Through, ask.Seq) - ask.Seq + 1
	frame, err := replica.FrameAt(r, ask.Feed, ask.Seq, replica.Budget{Ops: int(ops), Bytes: answerBytes})
	if err != nil || frame == nil || ask.Original && (frame.Folded > 0 || standsIn(frame.Entries[0].Bytes)) {
		return nil, err
	}
	return protocol.AppendMessage(nil, protocol.Upload{Frame: *frame})
}

// standsIn reports whether an encoded op stands for one that was lost.
func standsIn(encoded []byte) bool {
	op, err := session.DecodeOp(encoded)
	return err == nil && op.StandsIn()
}

// CheckAnswer decodes an answer to an OpAsk. The answer must be a valid frame that begins with the op, or a fold that
// holds the op. Of such a fold, CheckAnswer returns the part from the op on.
func CheckAnswer(ask protocol.OpAsk, answer []byte) (*protocol.Frame, error) {
	frame, err := protocol.DecodeUpload(answer)
	if err == nil && frame.Folded > 0 && frame.From < ask.Seq && ask.Seq <= frame.To() { // the rest of the fold
		frame.Folded -= uint64(ask.Seq - frame.From)
		frame.From, frame.Prev = ask.Seq, protocol.Chain{}
	}
	if err == nil && (frame.Feed != ask.Feed || frame.From != ask.Seq ||
		frame.Folded == 0 && frame.To() > max(ask.Through, ask.Seq)) {
		err = fmt.Errorf("answer is op %d to %d of %s of %s: %w", frame.From, frame.To(), frame.Origin, frame.Space,
			protocol.ErrUnexpected)
	}
	if err != nil {
		return nil, fmt.Errorf("fetch op %d of %s of %s: %w", ask.Seq, ask.Origin, ask.Space, err)
	}
	return frame, nil
}

// RestoreOp stores the op of an answer, if [CheckAnswer] accepts the answer and the feed's chain proves it; see
// [replica.Restore]. Any other answer is an [ErrBadAnswer]. node is our name. RestoreOp writes nothing but ops, and
// the caller touches the feed after the commit ([feedheads.Changes.Touch]).
// fromCore says that the answer is known to come from a core node of this region.
func RestoreOp(tx session.Tx, node string, ask protocol.OpAsk, answer []byte, fromCore bool) error {
	own := ask.Origin.Node() == node
	frame, err := CheckAnswer(ask, answer)
	if err == nil && fromCore && !own && frame.Folded > 0 {
		err = endFoldAtHead(tx, frame, answer)
	}
	if err == nil {
		err = replica.Restore(tx, frame, own)
	}
	if frame == nil || errors.Is(err, replica.ErrFork) || errors.Is(err, replica.ErrForeign) {
		return fmt.Errorf("%w: %w", ErrBadAnswer, err)
	}
	return err
}

// endFoldAtHead shortens a fold that goes beyond our copy of the feed, so that the fold ends at our head and
// [replica.Restore] accepts it. rest is what [CheckAnswer] made of the answer.
//
// No stored chain can prove such a fold, and the repair cannot wait for the fold to be delivered: deliveries wait
// while a fork is healed, and healing reads every op of the space. So the fold gets the check that
// [replica.Replica.Ingest] would give the delivery: the chain before the fold must not differ from ours.
//
// HAZARD: use it only for an answer of the core, and never for a feed of this node, whose ops may be stored nowhere else.
func endFoldAtHead(r session.Reader, rest *protocol.Frame, answer []byte) error {
	head, err := replica.HeadOf(r, rest.Feed)
	if err != nil || head.Seq < rest.From || head.Seq >= rest.To() {
		return err
	}
	whole, err := protocol.DecodeUpload(answer)
	if err != nil {
		return err
	}
	before, _, err := replica.ChainAt(r, whole.Feed, whole.From-1)
	if err != nil && !errors.Is(err, session.ErrCorrupt) { // the repair of that record may need this one first
		return err
	}
	if err == nil && before.Differs(whole.Prev) {
		return &replica.ForkError{Feed: whole.Feed, At: whole.From - 1}
	}
	rest.Folded, rest.Last = uint64(head.Seq-rest.From)+1, head.Chain
	return nil
}
