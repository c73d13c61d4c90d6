package session

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/vclock"
	"pgregory.net/rapid"
)

// record makes a record of an op that follows others, as a feed has them.
func (f *packFeed) record(seq vclock.Seq, session string, isHollow bool) Record {
	op := Op{Dot: vclock.Dot{Origin: f.origin, Seq: seq}, Space: space, Session: session,
		Deps:  vclock.Of(vclock.Dot{Origin: "core-1~k3x9a0qz", Seq: seq/2 + 1}),
		Stamp: clocksync.Stamp{Wall: 1_760_000_000_000 + uint64(seq)*1373, Trust: clocksync.Synced},
		Actor: "tester", Body: Put{Role: "user", Content: fmt.Appendf(nil, `"what was said as number %d"`, seq)}}
	if seq > 3 {
		op.Deps = op.Deps.With(vclock.Dot{Origin: f.origin, Seq: seq - 3})
	}
	b, err := op.Append(nil)
	if err != nil {
		panic(err)
	}
	rec := Record{Arrival: uint64(seq) * 3, Slot: uint64(seq) / 2, Bytes: b}
	if isHollow {
		if rec, err = hollow(&op, rec); err != nil {
			panic(err)
		}
	}
	hash := rec.Hash
	if !isHollow {
		hash = sha256.Sum256(b)
	}
	f.chain = chainAfter(f.chain, hash)
	rec.Chain = f.chain
	return rec
}

type packFeed struct {
	origin vclock.Origin
	chain  [32]byte
}

// TestPacksAgainstAMap: whatever is put, emptied, changed and taken away, each op
// reads as it was put, in the order of the numbers.
func TestPacksAgainstAMap(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		tx, f, want := newTx(), packFeed{origin: "edge-1~aaaaaaaa"}, map[vclock.Seq]Record{}
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			seq := vclock.Seq(rapid.IntRange(1, 40).Draw(t, "seq"))
			dot := vclock.Dot{Origin: f.origin, Seq: seq}
			if rapid.IntRange(0, 5).Draw(t, "drop") == 0 {
				if err := DropRecord(tx, space, dot); err != nil {
					t.Fatal(err)
				}
				delete(want, seq)
				continue
			}
			rec := f.record(seq, rapid.SampledFrom([]string{"s", "another-one"}).Draw(t, "session"), rapid.Bool().Draw(t, "hollow"))
			if was := want[seq]; was.Hollow && !rec.Hollow {
				if err := DropRecord(tx, space, dot); err != nil {
					t.Fatal(err)
				}
			}
			if err := PutRecord(tx, space, dot, rec); err != nil {
				t.Fatal(err)
			}
			want[seq] = rec
		}
		for seq := vclock.Seq(1); seq <= 41; seq++ {
			got, ok, err := RecordAt(tx, space, vclock.Dot{Origin: f.origin, Seq: seq})
			rec, held := want[seq]
			if err != nil || ok != held || ok && !reflect.DeepEqual(got, rec) {
				t.Fatalf("RecordAt %d = %+v, %v, %v, want %+v, %v", seq, got, ok, err, rec, held)
			}
		}
		from := vclock.Seq(rapid.IntRange(1, 41).Draw(t, "from"))
		next := from
		for rec, err := range Records(tx, space, f.origin, from) {
			if err != nil || !reflect.DeepEqual(rec, want[next]) {
				t.Fatalf("Records from %d: %+v, %v as number %d, want %+v", from, rec, err, next, want[next])
			}
			next++
		}
		if _, more := want[next]; more {
			t.Fatalf("Records from %d ends before %d", from, next)
		}
		last, err := LastPacked(tx, space, f.origin)
		hollows := slices.Sorted(maps.Keys(want))
		hollows = slices.DeleteFunc(hollows, func(s vclock.Seq) bool { return !want[s].Hollow })
		if err != nil || len(hollows) > 0 && last != hollows[len(hollows)-1] || len(hollows) == 0 && last != 0 {
			t.Fatalf("LastPacked = %d, %v, want the last of %v", last, err, hollows)
		}
	})
}

// TestLostPack: a damaged pack says so, and its ops are missed one by one when it was
// put in order.
func TestLostPack(t *testing.T) {
	t.Parallel()
	tx, f := newTx(), packFeed{origin: "edge-1~aaaaaaaa"}
	for seq := vclock.Seq(1); seq <= 10; seq++ {
		if err := PutRecord(tx, space, vclock.Dot{Origin: f.origin, Seq: seq}, f.record(seq, "s", seq%5 != 0)); err != nil {
			t.Fatal(err)
		}
	}
	key := packKey(space, f.origin, 0)
	tx.broken[string(key)] = true
	damage := func(seq vclock.Seq) []byte {
		_, _, err := RecordAt(tx, space, vclock.Dot{Origin: f.origin, Seq: seq})
		bad, ok := errors.AsType[*CorruptError](err)
		if !ok {
			t.Fatalf("RecordAt %d: %v, want damage", seq, err)
		}
		return bad.Key
	}
	if got := damage(3); !bytes.Equal(got, key) {
		t.Errorf("damaged record %q, want %q", got, key)
	}
	if err := LosePack(tx, key, 10); err != nil {
		t.Fatal(err)
	}
	lost, err := LostOps(tx, key)
	if err != nil || len(lost) != 8 { // all but the two that are whole
		t.Errorf("LostOps = %v, %v, want 8", lost, err)
	}
	if got, want := damage(3), OpKey(space, f.origin, 3); !bytes.Equal(got, want) {
		t.Errorf("damaged record %q, want %q", got, want)
	}
	if _, ok, err := RecordAt(tx, space, vclock.Dot{Origin: f.origin, Seq: 5}); !ok || err != nil {
		t.Errorf("a whole op beside it: %v, %v", ok, err)
	}
	if _, ok, err := RecordAt(tx, space, vclock.Dot{Origin: f.origin, Seq: 11}); ok || err != nil {
		t.Errorf("an op that never was: %v, %v", ok, err)
	}
}

// TestHollowOpsAreSmall: what is left of forgotten ops takes little space, also where
// conversations alternate.
func TestHollowOpsAreSmall(t *testing.T) {
	t.Parallel()
	tx, f := newTx(), packFeed{origin: "edge-1~aaaaaaaa"}
	const count, most = 1600, 80
	alone := 0 // as records of their own
	for seq := vclock.Seq(1); seq <= count; seq++ {
		rec := f.record(seq, fmt.Sprintf("conversation-%d", seq%7+seq/100*7), true)
		if err := PutRecord(tx, space, vclock.Dot{Origin: f.origin, Seq: seq}, rec); err != nil {
			t.Fatal(err)
		}
		alone += len(OpKey(space, f.origin, seq)) + 2*sha256.Size + 5 + len(rec.Bytes)
	}
	size := 0
	for key, value := range tx.values {
		size += len(key) + len(value)
	}
	t.Logf("%d bytes an op, %d as records of their own", size/count, alone/count)
	if size/count > most {
		t.Errorf("%d bytes an op, want %d at most", size/count, most)
	}
}

func FuzzDecodePack(f *testing.F) {
	feed := packFeed{origin: "edge-1~aaaaaaaa"}
	f.Add(encodePack([]packedOp{{seq: 1, rec: feed.record(1, "s", true)}, {seq: 2, lost: true}, {seq: 3, rec: feed.record(3, "s", true)}}))
	f.Fuzz(func(t *testing.T, b []byte) {
		ops, err := decodePack([]byte("h/"), b, 0)
		if err != nil {
			return
		}
		again, err := decodePack([]byte("h/"), encodePack(ops), 0)
		if err != nil || !reflect.DeepEqual(ops, again) {
			t.Errorf("%+v, encoded and decoded: %+v, %v", ops, again, err)
		}
	})
}
