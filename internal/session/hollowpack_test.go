package session_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/vclock"
)

// record makes a record of an op that follows others, as a feed has them.
func (f *packFeed) record(seq vclock.Seq, sessionID string, isHollow bool) session.Record {
	op := session.Op{Dot: vclock.Dot{Origin: f.origin, Seq: seq}, Space: enginetest.Space, Session: sessionID,
		Deps:  vclock.Of(vclock.Dot{Origin: "core-1~k3x9a0qz", Seq: seq/2 + 1}),
		Stamp: clocksync.Stamp{Wall: 1_760_000_000_000 + uint64(seq)*1373, Trust: clocksync.Synced},
		Actor: "tester", Body: session.Put{Role: "user", Content: fmt.Appendf(nil, `"what was said as number %d"`, seq)}}
	if seq > 3 {
		op.Deps = op.Deps.With(vclock.Dot{Origin: f.origin, Seq: seq - 3})
	}
	b, err := op.Append(nil)
	if err != nil {
		panic(err)
	}
	rec := session.Record{Arrival: uint64(seq) * 3, Slot: uint64(seq) / 2, Bytes: b}
	if isHollow {
		if rec, err = session.HollowOp(&op, rec); err != nil {
			panic(err)
		}
	}
	hash := rec.Hash
	if !isHollow {
		hash = sha256.Sum256(b)
	}
	f.chain = sha256.Sum256(append(f.chain[:], hash[:]...))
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
		tx, f, want := enginetest.NewStore(), packFeed{origin: "edge-1~aaaaaaaa"}, map[vclock.Seq]session.Record{}
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			seq := vclock.Seq(rapid.IntRange(1, 40).Draw(t, "seq"))
			dot := vclock.Dot{Origin: f.origin, Seq: seq}
			if rapid.IntRange(0, 5).Draw(t, "drop") == 0 {
				if err := session.DropRecord(tx, enginetest.Space, dot); err != nil {
					t.Fatal(err)
				}
				delete(want, seq)
				continue
			}
			rec := f.record(seq, rapid.SampledFrom([]string{"s", "another-one"}).Draw(t, "session"), rapid.Bool().Draw(t, "hollow"))
			if was := want[seq]; was.Hollow && !rec.Hollow {
				if err := session.DropRecord(tx, enginetest.Space, dot); err != nil {
					t.Fatal(err)
				}
			}
			if err := session.PutRecord(tx, enginetest.Space, dot, rec); err != nil {
				t.Fatal(err)
			}
			want[seq] = rec
		}
		for seq := vclock.Seq(1); seq <= 41; seq++ {
			got, ok, err := session.RecordAt(tx, enginetest.Space, vclock.Dot{Origin: f.origin, Seq: seq})
			rec, held := want[seq]
			if err != nil || ok != held || ok && !reflect.DeepEqual(got, rec) {
				t.Fatalf("RecordAt %d = %+v, %v, %v, want %+v, %v", seq, got, ok, err, rec, held)
			}
		}
		from := vclock.Seq(rapid.IntRange(1, 41).Draw(t, "from"))
		next := from
		for rec, err := range session.Records(tx, enginetest.Space, f.origin, from) {
			if err != nil || !reflect.DeepEqual(rec, want[next]) {
				t.Fatalf("Records from %d: %+v, %v as number %d, want %+v", from, rec, err, next, want[next])
			}
			next++
		}
		if _, more := want[next]; more {
			t.Fatalf("Records from %d ends before %d", from, next)
		}
		last, err := session.LastPacked(tx, enginetest.Space, f.origin)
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
	tx, f := enginetest.NewStore(), packFeed{origin: "edge-1~aaaaaaaa"}
	for seq := vclock.Seq(1); seq <= 10; seq++ {
		if err := session.PutRecord(tx, enginetest.Space, vclock.Dot{Origin: f.origin, Seq: seq}, f.record(seq, "s", seq%5 != 0)); err != nil {
			t.Fatal(err)
		}
	}
	key := session.PackKey(enginetest.Space, f.origin, 0)
	tx.Broken[string(key)] = true
	damage := func(seq vclock.Seq) []byte {
		_, _, err := session.RecordAt(tx, enginetest.Space, vclock.Dot{Origin: f.origin, Seq: seq})
		bad, ok := errors.AsType[*session.CorruptError](err)
		if !ok {
			t.Fatalf("RecordAt %d: %v, want damage", seq, err)
		}
		return bad.Key
	}
	if got := damage(3); !bytes.Equal(got, key) {
		t.Errorf("damaged record %q, want %q", got, key)
	}
	if err := session.LosePack(tx, key, 10); err != nil {
		t.Fatal(err)
	}
	lost, err := session.LostOps(tx, key)
	if err != nil || len(lost) != 8 { // all but the two that are whole
		t.Errorf("LostOps = %v, %v, want 8", lost, err)
	}
	if got, want := damage(3), session.OpKey(enginetest.Space, f.origin, 3); !bytes.Equal(got, want) {
		t.Errorf("damaged record %q, want %q", got, want)
	}
	if _, ok, err := session.RecordAt(tx, enginetest.Space, vclock.Dot{Origin: f.origin, Seq: 5}); !ok || err != nil {
		t.Errorf("a whole op beside it: %v, %v", ok, err)
	}
	if _, ok, err := session.RecordAt(tx, enginetest.Space, vclock.Dot{Origin: f.origin, Seq: 11}); ok || err != nil {
		t.Errorf("an op that never was: %v, %v", ok, err)
	}
}

// TestHollowOpsAreSmall: what is left of forgotten ops takes little space, also where
// conversations alternate.
func TestHollowOpsAreSmall(t *testing.T) {
	t.Parallel()
	tx, f := enginetest.NewStore(), packFeed{origin: "edge-1~aaaaaaaa"}
	const count, most = 1600, 80
	alone := 0 // as records of their own
	for seq := vclock.Seq(1); seq <= count; seq++ {
		rec := f.record(seq, fmt.Sprintf("conversation-%d", seq%7+seq/100*7), true)
		if err := session.PutRecord(tx, enginetest.Space, vclock.Dot{Origin: f.origin, Seq: seq}, rec); err != nil {
			t.Fatal(err)
		}
		alone += len(session.OpKey(enginetest.Space, f.origin, seq)) + 2*sha256.Size + 5 + len(rec.Bytes)
	}
	size := 0
	for key, value := range tx.Values {
		size += len(key) + len(value)
	}
	t.Logf("%d bytes an op, %d as records of their own", size/count, alone/count)
	if size/count > most {
		t.Errorf("%d bytes an op, want %d at most", size/count, most)
	}
}

func FuzzDecodePack(f *testing.F) {
	feed := packFeed{origin: "edge-1~aaaaaaaa"}
	f.Add(session.EncodePack([]session.PackedOp{{Seq: 1, Rec: feed.record(1, "s", true)}, {Seq: 2, Lost: true}, {Seq: 3, Rec: feed.record(3, "s", true)}}))
	f.Fuzz(func(t *testing.T, b []byte) {
		ops, err := session.DecodePack([]byte("h/"), b, 0)
		if err != nil {
			return
		}
		again, err := session.DecodePack([]byte("h/"), session.EncodePack(ops), 0)
		if err != nil || !reflect.DeepEqual(ops, again) {
			t.Errorf("%+v, encoded and decoded: %+v, %v", ops, again, err)
		}
	})
}
