package protocol

import (
	"reflect"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
)

// sparseFrame leaves out the second and the third of four ops.
func sparseFrame() Frame {
	f := NewFrame(Feed{Space: feedA.Space, Origin: "edge-7~aaaaaaaa"}, Head{}, [][]byte{{1}, {2}, {3}, {4}})
	chain, _ := f.ChainAt(3)
	f.Entries, f.Folded = []Entry{f.Entries[0], f.Entries[3]}, 2
	f.Gaps, f.Stubs = []FrameGap{{From: 2, Ops: 2, Bytes: 2, Last: chain}}, []FrameStub{{Bytes: []byte("stub")}}
	return f
}

func TestSparseFrames(t *testing.T) {
	t.Parallel()
	want := sparseFrame()
	b, err := AppendFrame(nil, &want, Plain)
	if got, bad := DecodeFrame(b); err != nil || bad != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("read back %+v, %v, %v; want %+v", got, err, bad, want)
	}
	for name, spoil := range map[string]func(*Frame){
		"a gap at the beginning": func(f *Frame) { f.Gaps[0].From = 1 },
		"a gap at the end":       func(f *Frame) { f.Entries, f.Last = f.Entries[:1], f.Gaps[0].Last },
		"another count":          func(f *Frame) { f.Folded++ },
		"another chain":          func(f *Frame) { f.Gaps[0].Last[0]++ },
		"too long a gap":         func(f *Frame) { f.Gaps[0].Ops, f.Folded = session.MaxGapOps+1, session.MaxGapOps+1 },
		"no stubs":               func(f *Frame) { f.Stubs = nil },
		"no gaps":                func(f *Frame) { f.Gaps = nil },
		"no entries":             func(f *Frame) { f.Entries = nil },
	} {
		f := sparseFrame()
		spoil(&f)
		if f.Verify() == nil {
			t.Errorf("a frame with %s is accepted", name)
		}
	}
}

// TestPlainDeliveriesAfterAMisfit: each sparse delivery that fails doubles the plain ones of the next attachment.
func TestPlainDeliveriesAfterAMisfit(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	e.cfg.History = time.Hour
	for i, step := range []struct {
		want uint64
		err  error
	}{{1, session.ErrStubMisfit}, {2, session.ErrTooBig}, {4, nil}, {1, nil}} {
		at := Instant(i + 1)
		ask := sent[Attach](t, stepE(t, e, at, LinkUp{Core: "core-1"}).Send)
		if ask.SparseFrom != step.want {
			t.Fatalf("attach %d asks for sparse frames from delivery %d, want %d", i, ask.SparseFrom, step.want)
		}
		stepE(t, e, at, Received{Message: Attached{Part: Part{N: 1}, Request: ask.Request, Attachment: 7, Store: "core-1", Incarnation: "s1",
			Stores: 1, StoresRequired: 1, Partitions: 4}})
		out := stepE(t, e, at, Received{Message: Deliver{Attachment: 7, N: 1, Frames: []Frame{sparseFrame()}}})
		stepE(t, e, at, Ingested{Attachment: 7, N: 1, Err: step.err, Of: &out.Ingest[0]})
	}
}
