package protocol

import (
	"encoding/hex"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

func foldOf(from, ops uint64) Frame {
	return Frame{Feed: Feed{"s1", "edge-1~aaaaaaaa"}, From: vclock.Seq(from), Prev: Chain{7}, Last: Chain{8}, Folded: ops}
}

// TestFoldedFrame: a frame of forgotten ops keeps its bytes, says how many they were, and
// needs the second version; whoever reads only the first refuses it by name.
func TestFoldedFrame(t *testing.T) {
	t.Parallel()
	const golden = "080212650a630a027331120f656467652d317e616161616161616118052220" +
		"0700000000000000000000000000000000000000000000000000000000000000" + "2a20" +
		"0800000000000000000000000000000000000000000000000000000000000000" + "50e8077d8136983efd7ff61d2349"
	f := foldOf(5, 1000)
	if f.To() != 1004 {
		t.Errorf("To() = %d, want 1004", f.To())
	}
	for at, want := range map[vclock.Seq]Chain{4: {7}, 5: {}, 1003: {}, 1004: {8}} {
		if got, ok := f.ChainAt(at); !ok || got != want {
			t.Errorf("ChainAt(%d) = %x, %v, want %x", at, got[:2], ok, want[:2])
		}
	}
	for _, m := range []Message{Upload{Frame: f}, Deliver{Attachment: 3, N: 2, Frames: []Frame{sampleFrame("x"), f}}} {
		b, err := AppendMessage(nil, m)
		if err != nil {
			t.Fatal(err)
		}
		if b[0] != 1<<3 || b[1] != 2 {
			t.Errorf("%T begins with %x, want version 2", m, b[:2])
		}
		if got, err := DecodeMessage(b); err != nil || !reflect.DeepEqual(got, m) {
			t.Errorf("DecodeMessage = %+v, %v, want %+v", got, err, m)
		}
		if _, ok := m.(Upload); ok && hex.EncodeToString(b) != golden {
			t.Errorf("bytes are %x, want %s", b, golden)
		}
	}
}

func TestFoldedFrameVerifies(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*Frame)
		want   error
	}{
		"sound":                 {func(*Frame) {}, nil},
		"without a chain":       {func(f *Frame) { f.Last = Chain{} }, ErrChain},
		"beyond all numbers":    {func(f *Frame) { f.Folded = MaxSeq }, ErrMalformed},
		"with ops":              {func(f *Frame) { f.Entries = []Entry{{Bytes: []byte("x"), Hash: HashOp([]byte("x"))}} }, ErrMalformed},
		"a chain before op one": {func(f *Frame) { f.From = 1 }, ErrChain},
		"nothing at all":        {func(f *Frame) { f.Folded = 0 }, ErrMalformed},
	} {
		f := foldOf(5, 10)
		c.change(&f)
		if err := f.Verify(); !errors.Is(err, c.want) || c.want == nil && err != nil {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

// TestRestoredIntoAFold: an edge that was put back holds less of its feed than the core,
// and what the core holds there was forgotten. What the edge wrote since would count as
// held by the core, and be lost: all that the core is not known to have is made again.
func TestRestoredIntoAFold(t *testing.T) {
	t.Parallel()
	for _, origin := range []vclock.Origin{"edge-1~a", "edge-1~former"} {
		for common, want := range map[vclock.Seq]vclock.Seq{0: 6, 4: 6, 7: 7} {
			t.Run(fmt.Sprint(origin, " ", common), func(t *testing.T) {
				t.Parallel()
				e, feed := testEdge(t), Feed{"s1", origin}
				held := Head{Seq: common}
				if common > 0 {
					held.Chain = Chain{byte(common)}
				}
				out := attachTo(t, e, feed, FeedState{OriginHead{origin, Head{30, Chain{30}}}, held, true})
				for _, l := range out.Lookup {
					out = stepE(t, e, 4, ChainAt{Feed: feed, Seq: l.Seq, Chain: Chain{byte(l.Seq)}, OK: true})
				}
				if f := lastFork(out.Facts); f == nil || f.After != want || f.At != want+1 || !f.Own {
					t.Errorf("found %+v, want what is behind op %d to be made again", f, want)
				}
			})
		}
	}
}

// TestRestoredBesideDamage: likewise if the op before the fold is damaged at the edge.
func TestRestoredBesideDamage(t *testing.T) {
	t.Parallel()
	e, feed := testEdge(t), Feed{"s1", "edge-1~a"}
	out := attachTo(t, e, feed, FeedState{OriginHead{feed.Origin, Head{30, Chain{30}}}, Head{4, Chain{4}}, true})
	if len(out.Lookup) != 1 {
		t.Fatalf("looks %+v up, want one chain", out.Lookup)
	}
	out = stepE(t, e, 4, ChainAt{Feed: feed, Seq: 4})
	if f := lastFork(out.Facts); f == nil || f.After != 6 || f.At != 7 {
		t.Errorf("found %+v, want what is behind op 6 to be made again", f)
	}
}

// attachTo attaches an edge that holds nine ops of a feed of its own, of which six are
// released, to a core with a state of it.
func attachTo(t *testing.T, e *Edge, feed Feed, theirs FeedState) EdgeOutput {
	t.Helper()
	stepE(t, e, 1, Persisted{Feed: feed, Seq: 9, Chain: Chain{9}, Released: 6})
	ask := sent[Attach](t, stepE(t, e, 2, LinkUp{Core: "core-1"}).Send)
	return stepE(t, e, 3, Received{Message: Attached{
		Part: Part{N: 1}, Request: ask.Request, Attachment: 5, Store: "core-1", Incarnation: "i1", Stores: 1, StoresRequired: 1, Partitions: 4,
		Spaces: []SpaceState{{Space: "s1", Feeds: []FeedState{theirs}}},
	}})
}

func lastFork(facts []Fact) (last *Forked) {
	for _, f := range facts {
		if f, ok := f.(Forked); ok {
			last = &f
		}
	}
	return last
}

// TestForkBesideAFold: where histories part is found although the core folded ops before
// that place, and behind it. Where it folded the place itself, all of the fold is behind it.
func TestForkBesideAFold(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		folds []Stretch  // at the core, of 40 ops
		parts vclock.Seq // the first op that differs
		want  vclock.Seq // the last one that counts as the same
	}{
		"none":         {nil, 33, 32},
		"before it":    {[]Stretch{{Head{9, Chain{9}}, Head{30, Chain{30}}}}, 33, 32},
		"around it":    {[]Stretch{{Head{9, Chain{9}}, Head{35, Chain{35, 1}}}}, 33, 9},
		"on each side": {[]Stretch{{Head{2, Chain{2}}, Head{20, Chain{20}}}, {Head{34, Chain{34, 1}}, Head{39, Chain{39, 1}}}}, 33, 32},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e, feed := testEdge(t), Feed{"s1", "edge-1~a"}
			ours := func(n vclock.Seq) Head { return Head{Seq: n, Chain: Chain{byte(n)}} }
			stepE(t, e, 1, Persisted{Feed: feed, Head: ours(40)})
			ask := sent[Attach](t, stepE(t, e, 2, LinkUp{Core: "core-1"}).Send)
			theirs := Head{40, Chain{40, 1}}
			out := stepE(t, e, 3, Received{Message: Attached{
				Part: Part{N: 1}, Request: ask.Request, Attachment: 5, Store: "core-1", Incarnation: "i1", Stores: 1, StoresRequired: 1, Partitions: 4,
				Spaces: []SpaceState{{Space: "s1", Feeds: []FeedState{{OriginHead{feed.Origin, theirs}, theirs, false}}}},
			}})
			at := Instant(4)
			for found := lastFork(out.Facts); found == nil || found.At > found.After+1; at += Instant(time.Second) {
				if at > Instant(time.Minute) {
					t.Fatalf("no place is found, but %+v", found)
				}
				answer := Chains{Feed: feed, Store: "core-1"}
				for _, s := range out.Send {
					if m, ok := s.Message.(ChainsAsk); ok {
						answer.Heads, answer.Folds = answerChains(m.Seqs, c.folds, c.parts)
					}
				}
				out = stepE(t, e, at, Received{Message: answer})
				if f := lastFork(out.Facts); f != nil {
					found = f
				}
				for len(out.Lookup) > 0 {
					l := out.Lookup[0]
					rest := out.Lookup[1:]
					out = stepE(t, e, at, ChainAt{Feed: feed, Head: ours(l.Seq), OK: true})
					out.Lookup = append(out.Lookup, rest...)
					if f := lastFork(out.Facts); f != nil {
						found = f
					}
				}
				if len(out.Send) == 0 {
					out = stepE(t, e, at+Instant(time.Second)/2, Wake{})
				}
				if found != nil && found.At == found.After+1 && found.After != c.want {
					t.Fatalf("found %+v, want what is behind op %d to be made again", found, c.want)
				}
			}
		})
	}
}

// answerChains is what a core node knows at numbers, of a feed that is another one from op
// parts on.
func answerChains(asked []vclock.Seq, folds []Stretch, parts vclock.Seq) (heads []Head, in []Stretch) {
	for _, n := range asked {
		i := slices.IndexFunc(folds, func(f Stretch) bool { return f.Before.Seq < n && n < f.Last.Seq })
		switch {
		case i >= 0:
			in = append(in, folds[i])
		case n >= parts:
			heads = append(heads, Head{n, Chain{byte(n), 1}})
		default:
			heads = append(heads, Head{n, Chain{byte(n)}})
		}
	}
	return heads, in
}
