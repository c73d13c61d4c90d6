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

// Outdated reports whether a damaged op need not be asked for any more: its record
// is sound by now, or the feed ends before it.
func Outdated(r session.Reader, ask protocol.OpAsk) (bool, error) {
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

// Question gives what is asked for a damaged op: with it the damaged ones behind it,
// up to a sound one, since that proves them all.
func Question(r session.Reader, ask protocol.OpAsk) (protocol.OpAsk, error) {
	return questionWithin(r, ask, nil)
}

func questionWithin(r session.Reader, ask protocol.OpAsk, l *limits.Set) (protocol.OpAsk, error) {
	last, err := replica.DamagedThrough(r, ask.Feed, ask.Seq, l.Of(limits.OpsPerAsk, protocol.MaxOpsPerAsk))
	if last > ask.Seq {
		l.Full(limits.OpsPerAsk, int(last-ask.Seq)+1, protocol.MaxOpsPerAsk)
		ask.Through = last
	}
	return ask, err
}

// answerBytes is how much an answer holds beyond its first op, for the sake of thin links.
const answerBytes = 64 << 10

// AnswerOp gives the encoded answer to an OpAsk. Who gets nil or an error
// cannot read the op and is silent; an error that wraps [session.ErrCorrupt]
// names a record to repair here.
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

// CheckAnswer reads an answer to an OpAsk: a frame that begins with that op, sound in
// itself, or the rest of the fold that it is in. An answer that fails it is dropped;
// another node may give a better one.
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

// RestoreOp puts an op back from an answer that [CheckAnswer] takes and whose
// content the feed's chain proves; see [replica.Restore]. It writes nothing else.
// Any other answer is an [ErrBadAnswer].
// After the commit the feed is touched with its head: [feedheads.Changes.Touch]. node is our name.
func RestoreOp(tx session.Tx, node string, ask protocol.OpAsk, answer []byte) error {
	return restoreOp(tx, node, ask, answer, false)
}

// restoreOp is [RestoreOp]. fromCore says that the answer is known to come from a core node of this region.
func restoreOp(tx session.Tx, node string, ask protocol.OpAsk, answer []byte, fromCore bool) error {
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
