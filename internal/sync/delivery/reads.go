package delivery

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// HeadsAsked adds the store's heads to a question for them. It leaves out those that are damaged, and damage names one of
// them, to be repaired.
func HeadsAsked(r session.Reader, ask protocol.HeadsAsk) (in protocol.HeadsAsked, damage, err error) {
	in.Node = ask.Node
	for _, f := range ask.Feeds {
		head, err := replica.HeadOf(r, f)
		bad, err := storeread.SplitDamage(err)
		if err != nil {
			return in, nil, err
		}
		if bad == nil {
			in.Held = append(in.Held, protocol.FeedHead{Feed: f, Head: head})
		}
		damage = cmp.Or(damage, bad)
	}
	return in, damage, nil
}

// Tolerates reports whether the core half may go on although it refused in
// with err: a message off the wire is dropped and counted, and a frame that was
// looked at before its feed grew is forgotten, because the next one shows what
// is missing still. Any other error is a bug.
func Tolerates(in protocol.CoreInput, err error) bool {
	switch in.(type) {
	case protocol.Received:
		return true
	case protocol.FrameSeen:
		return errors.Is(err, protocol.ErrDisorder)
	default:
		return false
	}
}

// Missed is the answer to a ReadMissing.
type Missed struct {
	Read   protocol.Read
	Frames []*protocol.Frame // what Read stands for
	Damage error             // the damaged record at which it ended, nil if it did not; repair it
}

// Reads answers ReadMissing, and reads once what several nodes lack. It is for
// what one step of the machine asked for, and for the steps that its answers
// lead to: before the next input comes [Reads.Forget].
type Reads struct {
	asked []protocol.ReadMissing
	got   []Missed

	// These outlast an input.
	arrivals    replica.Arrivals
	checkpoints feedheads.CheckpointCache
	expanded    expansion
	limits      *limits.Set
	placement   protocol.Placement // may be nil
}

// readsKept bounds the answers that [Reads] keeps.
const readsKept = 8

// Forget has everything be read anew.
func (k *Reads) Forget() {
	clear(k.asked)
	clear(k.got)
	k.asked, k.got = k.asked[:0], k.got[:0]
}

// Moved says that feeds have grown.
func (k *Reads) Moved(feeds []protocol.FeedHead) {
	for _, h := range feeds {
		k.arrivals.Moved(h.Feed)
	}
}

// Cut says that a feed was cut.
func (k *Reads) Cut() { k.arrivals.Forget() }

// Missing reads what a node lacks. The result may be shared with earlier answers.
//
// The read ends at a damaged record. What was read before that record is delivered, and after the repair
// [feedheads.Changes.Touch] has the machine read on. The driver gives Read to the machine, and sends Frames for each
// Delivery of the output; see [protocol.DeliverOf].
func (k *Reads) Missing(r session.Reader, m protocol.ReadMissing) (Missed, error) {
	for i, a := range k.asked {
		if a.Space == m.Space && a.MaxOps == m.MaxOps && a.MaxBytes == m.MaxBytes && a.MaxFrames == m.MaxFrames &&
			a.After.Compare(m.After) == vclock.Equal {
			got := k.got[i]
			got.Read.Attachment = m.Attachment
			return got, nil
		}
	}
	got, err := readMissing(r, m, &k.arrivals)
	if err == nil && got.Damage == nil && len(k.asked) < readsKept {
		k.asked, k.got = append(k.asked, m), append(k.got, got)
	}
	return got, err
}

func readMissing(r session.Reader, m protocol.ReadMissing, arrivals *replica.Arrivals) (Missed, error) {
	got := Missed{Read: protocol.Read{Attachment: m.Attachment, Space: m.Space, Reached: m.After}}
	frames, reached, more, err := arrivals.Missing(r, m.Space, m.After,
		replica.Budget{Ops: m.MaxOps, Bytes: m.MaxBytes, Frames: cmp.Or(m.MaxFrames, protocol.MaxDeliverFrames)})
	if err != nil && !errors.Is(err, session.ErrCorrupt) {
		return got, fmt.Errorf("read what a node lacks of %s: %w", m.Space, err)
	}
	if err != nil {
		got.Damage, more = fmt.Errorf("read what a node lacks of %s: %w", m.Space, err), false
	}
	got.Frames, got.Read.Bytes = frames, protocol.OpBytes(frames)
	got.Read.Frames, got.Read.Reached, got.Read.More = len(frames), reached, more
	return got, nil
}

// Chains answers a LookupChains with what is held and not damaged; damage names
// a record to be repaired.
func Chains(r session.Reader, l protocol.LookupChains) (in protocol.ChainsFound, damage, err error) {
	in = protocol.ChainsFound{Node: l.Node, Feed: l.Feed}
	for _, seq := range l.Seqs {
		fold, folded, err := replica.Around(r, l.Feed, seq)
		var chain protocol.Chain
		var ok bool
		if err == nil && !folded {
			chain, ok, err = replica.ChainAt(r, l.Feed, seq)
		}
		bad, err := storeread.SplitDamage(err)
		if err != nil {
			return in, nil, err
		}
		damage = cmp.Or(damage, bad)
		switch {
		case bad != nil:
		case ok:
			in.Heads = append(in.Heads, protocol.Head{Seq: seq, Chain: chain})
		case folded && !slices.Contains(in.Folds, fold):
			in.Folds = append(in.Folds, fold)
		}
	}
	return in, damage, nil
}

// Attached notes which nodes are attached to a core node.
type Attached struct{ by map[string]uint64 } // attachments by node

// Note notes which nodes attach and leave.
func (a *Attached) Note(f protocol.Fact) {
	switch f := f.(type) {
	case protocol.NodeAttached:
		if a.by == nil {
			a.by = make(map[string]uint64)
		}
		a.by[f.Node] = f.Attachment
	case protocol.NodeGone:
		if a.by[f.Node] == f.Attachment {
			delete(a.by, f.Node)
		}
	}
}

// Again gives what ends all attachments, in the order of the nodes' names, once
// messages are gone from a stream ([streams.MissingBefore]). The nodes attach again and
// say what they hold, which shows what this store lacks; frames that follow in
// the stream would show it only for the feeds that go on.
func (a *Attached) Again() []protocol.Send {
	var sends []protocol.Send
	for _, name := range slices.Sorted(maps.Keys(a.by)) {
		sends = append(sends, protocol.Send{Place: protocol.ToNode, Name: name,
			Message: protocol.Detach{Attachment: a.by[name]}})
	}
	return sends
}
