package oracle

import (
	"sort"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// ChainIn returns the chain of a feed at a sequence number, if the store has it and can read it.
func ChainIn(m *memstore.Mem, f protocol.Feed, seq vclock.Seq) (c protocol.Chain, ok bool) {
	err := m.View(func(r session.Reader) (err error) {
		if c, ok, err = replica.ChainAt(r, f, seq); err != nil { // if only the head is damaged, the op's record tells
			var rec session.Record
			rec, ok, err = session.RecordAt(r, f.Space, vclock.Dot{Origin: f.Origin, Seq: seq})
			c = rec.Chain
		}
		return err
	})
	return c, ok && err == nil
}

func compareChains(a, b *memstore.Mem, f protocol.Feed, at vclock.Seq) (equal, known bool) {
	ours, ok := ChainIn(a, f, at)
	theirs, also := ChainIn(b, f, at)
	known = ok && also && ours != (protocol.Chain{}) && theirs != (protocol.Chain{})
	return known && ours == theirs, known
}

// CommonPrefix returns how many of the first most ops of a feed are the same in two stores.
func CommonPrefix(a, b *memstore.Mem, f protocol.Feed, most vclock.Seq) vclock.Seq {
	same := most
	for last := most; last > 0; last-- { // the last chain that both know stands for all before it
		equal, known := compareChains(a, b, f, last)
		if !known {
			continue
		}
		if !equal {
			same = vclock.Seq(sort.Search(int(last), func(i int) bool { // equal up to a number, and never again
				for at := vclock.Seq(i + 1); ; at++ { // behind a damaged record and within a fold, a later chain tells
					if equal, known := compareChains(a, b, f, at); known {
						return !equal
					}
				}
			}))
		}
		break
	}
	return same
}

// TrimFolds shortens the result of [CommonPrefix] if it ends in a fold that hides a difference: such a fold has no later
// chain to compare. erased has the sessions that somebody asked to erase, as "space/session".
func TrimFolds(a, b *memstore.Mem, f protocol.Feed, same vclock.Seq, erased map[string]bool) vclock.Seq {
	for at := same; at > 0; at-- {
		if equal, _ := compareChains(a, b, f, at); equal {
			break
		}
		if foldedOther(a, b, f, at, erased) || foldedOther(b, a, f, at, erased) {
			same = at - 1
		}
	}
	return same
}

// foldedOther reports whether one storage has a fold where the other has an op of a session that nobody erased.
// A fold stands for ops of erased sessions only, so the two had other ops there.
func foldedOther(folded, whole *memstore.Mem, f protocol.Feed, seq vclock.Seq, erased map[string]bool) bool {
	if rec, ok := recordIn(folded, f, seq); !ok || rec.Fold == nil {
		return false
	}
	rec, ok := recordIn(whole, f, seq)
	if !ok || rec.Fold != nil {
		return false
	}
	op, err := session.DecodeOp(rec.Bytes)
	return err == nil && !erased[f.Space+"/"+op.Session]
}

// recordIn gives the record of an op, if a storage has it and can read it.
func recordIn(m *memstore.Mem, f protocol.Feed, seq vclock.Seq) (rec session.Record, ok bool) {
	err := m.View(func(r session.Reader) (err error) {
		rec, ok, err = session.RecordAt(r, f.Space, vclock.Dot{Origin: f.Origin, Seq: seq})
		return err
	})
	return rec, ok && err == nil
}

// LengthOf is how many ops of a feed a storage holds. If the feed's head is damaged, they are counted.
func LengthOf(r session.Reader, f protocol.Feed) (seq vclock.Seq) {
	if h, err := replica.HeadOf(r, f); err == nil {
		return h.Seq
	}
	for {
		if _, ok, err := session.RecordAt(r, f.Space, vclock.Dot{Origin: f.Origin, Seq: seq + 1}); err == nil && !ok {
			return seq
		}
		seq++
	}
}
