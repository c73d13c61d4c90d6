package session_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/vclock"
)

// TestFoldsAgainstAMap: in whatever order ops are folded, of each stretch one record is
// left, with the chain behind it, and all others read as before.
func TestFoldsAgainstAMap(t *testing.T) {
	t.Parallel()
	const last = 40
	rapid.Check(t, func(t *rapid.T) {
		tx, f, want := enginetest.NewStore(), packFeed{origin: "edge-1~aaaaaaaa"}, map[vclock.Seq]session.Record{}
		for seq := vclock.Seq(1); seq <= last; seq++ {
			want[seq] = f.record(seq, "s", rapid.Bool().Draw(t, "hollow"))
			if err := session.PutRecord(tx, enginetest.Space, vclock.Dot{Origin: f.origin, Seq: seq}, want[seq]); err != nil {
				t.Fatal(err)
			}
		}
		folded := map[vclock.Seq]bool{}
		for range rapid.IntRange(1, 2*last).Draw(t, "steps") {
			seq := vclock.Seq(rapid.IntRange(1, last).Draw(t, "seq"))
			if folded[seq] {
				continue
			}
			if err := session.FoldOp(tx, enginetest.Space, vclock.Dot{Origin: f.origin, Seq: seq}, want[seq]); err != nil {
				t.Fatal(err)
			}
			folded[seq] = true
		}
		folds := 0
		for seq := vclock.Seq(1); seq <= last; seq++ {
			rec, ok, err := session.RecordAt(tx, enginetest.Space, vclock.Dot{Origin: f.origin, Seq: seq})
			if err != nil || !ok || (rec.Fold != nil) != folded[seq] {
				t.Fatalf("RecordAt %d = %+v, %v, %v, folded is %v", seq, rec, ok, err, folded[seq])
			}
			if folded[seq] && !folded[seq-1] {
				folds++
			}
			ends := !folded[seq] || !folded[seq+1]
			if ends && rec.Chain != want[seq].Chain || !ends && rec.Chain != [32]byte{} {
				t.Fatalf("chain after %d is %x, want %x if a fold ends there (%v)", seq, rec.Chain[:4], want[seq].Chain, ends)
			}
		}
		if kept := count(tx, session.FoldsPrefix(enginetest.Space)); kept != folds {
			t.Fatalf("%d records for %d stretches", kept, folds)
		}
		next := vclock.Seq(1)
		for rec, err := range session.Records(tx, enginetest.Space, f.origin, 1) {
			if err != nil || rec.Fold == nil && rec.Chain != want[next].Chain || rec.Fold != nil && rec.Fold.First != next {
				t.Fatalf("Records: %+v, %v as number %d", rec, err, next)
			}
			if rec.Fold != nil {
				next = rec.Fold.Last
			}
			next++
		}
		if next != last+1 {
			t.Fatalf("Records end before %d, want %d", next, last+1)
		}
	})
}

// count is how many records have a prefix.
func count(t *enginetest.Store, prefix []byte) (n int) {
	for range t.Scan(prefix, nil, false) {
		n++
	}
	return n
}

// TestRemakeFold: a damaged fold is made anew from what stands around it. Only its chain
// has to be fetched, unless the feed ends there.
func TestRemakeFold(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name        string
		folded      []vclock.Seq // of ten
		first, last vclock.Seq
		chain       bool
	}{
		{"to the end", []vclock.Seq{8, 9, 10}, 8, 10, true},
		{"before an op", []vclock.Seq{3, 4}, 3, 4, false},
		{"before an emptied op", []vclock.Seq{1, 2, 3, 4}, 1, 4, false},
		{"before another fold", []vclock.Seq{2, 4}, 2, 2, false},
		{"all", []vclock.Seq{1, 2, 3, 4, 5, 6, 7, 8, 9, 10}, 1, 10, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			tx, f := enginetest.NewStore(), packFeed{origin: "edge-1~aaaaaaaa"}
			for seq := vclock.Seq(1); seq <= 10; seq++ {
				dot, rec := vclock.Dot{Origin: f.origin, Seq: seq}, f.record(seq, "s", seq == 5)
				err := session.PutRecord(tx, enginetest.Space, dot, rec)
				if err == nil && slices.Contains(c.folded, seq) {
					err = session.FoldOp(tx, enginetest.Space, dot, rec)
				}
				if err != nil {
					t.Fatal(err)
				}
			}
			dot := vclock.Dot{Origin: f.origin, Seq: c.last}
			want, _, err := session.FoldAt(tx, enginetest.Space, dot)
			if err != nil || want.First != c.first || want.Last != c.last {
				t.Fatalf("FoldAt = %+v, %v", want, err)
			}
			key := session.FoldKey(enginetest.Space, f.origin, c.first)
			tx.Broken[string(key)] = true
			if _, _, err := session.RecordAt(tx, enginetest.Space, dot); !errors.Is(err, session.ErrCorrupt) {
				t.Errorf("RecordAt in a damaged fold: %v, want ErrCorrupt", err)
			}
			if err := session.RemakeFold(tx, key, 10, f.chain); err != nil {
				t.Fatal(err)
			}
			delete(tx.Broken, string(key))
			if !c.chain {
				want.Chain = [32]byte{}
			}
			got, ok, err := session.FoldAt(tx, enginetest.Space, dot)
			got.Arrival, want.Arrival = 0, 0 // nearly
			if err != nil || !ok || got != want {
				t.Errorf("made anew: %+v, %v, %v, want %+v", got, ok, err, want)
			}
		})
	}
}

// TestForgottenOpsTakeNoSpace: of any number of sessions that were forgotten, what is left
// of their ops does not grow with them.
func TestForgottenOpsTakeNoSpace(t *testing.T) {
	t.Parallel()
	tx, f := enginetest.NewStore(), packFeed{origin: "edge-1~aaaaaaaa"}
	rng := rand.New(rand.NewPCG(1, 2))
	left := map[vclock.Seq]session.Record{}
	for seq := vclock.Seq(1); seq <= 500; seq++ {
		left[seq] = f.record(seq, fmt.Sprint("s", rng.IntN(9)), false)
		if err := session.PutRecord(tx, enginetest.Space, vclock.Dot{Origin: f.origin, Seq: seq}, left[seq]); err != nil {
			t.Fatal(err)
		}
	}
	for seq, rec := range left { // in no order at all
		if err := session.FoldOp(tx, enginetest.Space, vclock.Dot{Origin: f.origin, Seq: seq}, rec); err != nil {
			t.Fatal(err)
		}
	}
	if n := count(tx, nil); n != 1 {
		t.Errorf("%d records are left of 500 ops, want 1", n)
	}
}

// TestRebuildAfterFold: a session whose op was forgotten elsewhere, and came back as a fold, is not made
// again from its log: what depended on that op would be held and never be purged.
func TestRebuildAfterFold(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("first")}})
	enginetest.SyncAll(a, b)
	b.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("second")}})
	enginetest.SyncAll(a, b)
	first := vclock.Dot{Origin: a.Origin, Seq: 2}
	rec, ok, err := session.RecordAt(b.Tx, enginetest.Space, first)
	if err == nil && ok {
		err = session.FoldOp(b.Tx, enginetest.Space, first, rec)
	}
	if err != nil || !ok {
		t.Fatal(ok, err)
	}
	if err := merge.Rebuild(b.Tx, enginetest.Space, "s"); !errors.Is(err, session.ErrCorrupt) {
		t.Errorf("Rebuild = %v, want %v", err, session.ErrCorrupt)
	}
}
