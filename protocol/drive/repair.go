package drive

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// ErrNoRepair says that a damaged record is of a kind that is not repaired.
var ErrNoRepair = errors.New("this kind of record is not repaired in place; " +
	"move the data directory away and start again: what the core holds is fetched, under a new origin")

// ErrBadAnswer says that who answered first has other or damaged content: another
// node may give the op.
var ErrBadAnswer = errors.New("the answer is not the op that was asked for")

// Repair is what to do about a damaged record: fetch an op from another replica
// ([RestoreOp]), build a session again ([RebuildSession]), or make the record
// anew from others of this store ([Remake]).
type Repair struct {
	Op             *protocol.OpAsk
	Space, Session string // of the session to rebuild
	Remake         bool
}

// RepairOf decides what to do about the damaged record at key. It returns
// [ErrNoRepair] for kinds that hold what nobody can tell again, such as the
// evidence of a fork. A repair that came to nothing is tried again after
// RepairEvery.
func RepairOf(key []byte) (Repair, error) {
	if how, _ := remakingOf(key); how != noRemake {
		return Repair{Remake: true}, nil
	}
	kind, rest, _ := bytes.Cut(key, []byte("/"))
	parts := bytes.SplitN(rest, []byte{0}, 3)
	switch {
	case len(parts) < 3:
		return Repair{}, ErrNoRepair
	case string(kind) == "o" && len(parts[2]) == 8:
		f := protocol.Feed{Space: string(parts[0]), Origin: vclock.Origin(parts[1])}
		return Repair{Op: &protocol.OpAsk{Feed: f, Seq: vclock.Seq(binary.BigEndian.Uint64(parts[2]))}}, nil
	case string(kind) == "s":
		return Repair{Space: string(parts[0]), Session: string(parts[1])}, nil
	default:
		return Repair{}, ErrNoRepair
	}
}

// Question gives what is asked for a damaged op: with it the damaged ones behind it,
// up to a sound one, since that proves them all.
func Question(r session.Reader, ask protocol.OpAsk) (protocol.OpAsk, error) {
	last, err := replica.DamagedThrough(r, ask.Feed, ask.Seq, protocol.MaxOpsPerAsk)
	if last > ask.Seq {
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
	frame, err := DecodeUpload(answer)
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
// After the commit the feed is touched with its head: [Moved.Touch]. node is our name.
func RestoreOp(tx session.Tx, node string, ask protocol.OpAsk, answer []byte) error {
	frame, err := CheckAnswer(ask, answer)
	if err == nil {
		err = replica.Restore(tx, frame, ask.Origin.Node() == node)
	}
	if frame == nil || errors.Is(err, replica.ErrFork) || errors.Is(err, replica.ErrForeign) {
		return fmt.Errorf("%w: %w", ErrBadAnswer, err)
	}
	return err
}

// RebuildSession builds a session again: from the ops that its log names, or, if
// the log is damaged too, from all op records of the space.
func RebuildSession(tx session.Tx, space, id string) error {
	err := session.Rebuild(tx, space, id)
	if errors.Is(err, session.ErrCorrupt) {
		err = replica.Rebuild(tx, space, id)
	}
	if err != nil {
		return fmt.Errorf("rebuild session %s of %s: %w", id, space, err)
	}
	return nil
}

// Stranded lists sessions in which an op waits although it is ready: what it waited for turned out to be of
// another session. They are to be built again from all ops, see [replica.Rebuild]. It looks at some notes of
// ops that wait, behind from, and gives where to go on; nil at the end.
func Stranded(r session.Reader, from []byte) (due []Repair, next []byte, err error) {
	looked := 0
	for e, err := range r.Scan(waits, from, false) {
		if err != nil {
			return nil, nil, err
		}
		if looked++; looked > SweepBatch {
			return due, next, nil
		}
		next = append(bytes.Clone(e.Key), 0)
		space, rest, _ := strings.Cut(string(e.Key[len(waits):]), "\x00")
		id, _, _ := strings.Cut(rest, "\x00")
		dot, err := session.ParseWaitKey(space, id, e.Key)
		if err != nil {
			return nil, nil, err
		}
		rec, ok, err := session.RecordAt(r, space, dot)
		if err != nil || !ok || rec.Fold != nil {
			continue // damage is met by who reads the op
		}
		op, err := session.DecodeOp(rec.Known())
		if err != nil {
			continue
		}
		ready, err := session.Ready(r, op)
		if err != nil {
			return nil, nil, err
		}
		if one := (Repair{Space: space, Session: id}); ready && !slices.Contains(due, one) {
			due = append(due, one)
		}
	}
	return due, nil, nil
}

// waits begins the keys of the notes of ops that wait.
var waits = []byte("w/")

// Reconcile builds a session again from its ops where another replica's digest of
// it tells that ours must be looked at: it shows other state at the same version,
// or ops that this store holds and the session does not. It leaves all others
// alone, also those that lack what has not come yet. changed says that the session
// shows something else now.
func Reconcile(tx session.Tx, id string, other protocol.Digest) (changed bool, err error) {
	ask := protocol.DigestAsk{Space: other.Space, Session: id}
	ours, damage, err := Digest(tx, ask)
	if err != nil {
		return false, err
	}
	held, err := replica.Vector(tx, other.Space)
	if err != nil {
		return false, err
	}
	hidden := false
	for o, seq := range other.Vector.All() {
		hidden = hidden || ours.Vector.At(o) < seq && seq <= held.At(o)
	}
	switch {
	case damage == nil && hidden: // the session's log does not tell of them
		err = replica.Rebuild(tx, other.Space, id)
	case damage != nil || ours.Sum != other.Sum && ours.Vector.Compare(other.Vector) == vclock.Equal:
		err = RebuildSession(tx, other.Space, id)
	default:
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("rebuild session %s of %s: %w", id, other.Space, err)
	}
	now, damage, err := Digest(tx, ask)
	return now.Sum != ours.Sum, cmp.Or(err, damage)
}
