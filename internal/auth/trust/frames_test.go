package trust_test

import (
	"errors"
	"maps"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol"
)

func TestPassBatch(t *testing.T) {
	t.Parallel()
	who, other := till("acme"), till("acme")
	other.Name = "till-8"
	batch := trust.FrameMessages(feed("store-42"), make([][]byte, protocol.MaxBatchFrames+1), "b", 7)
	pass := func(who trust.Identity, m trust.Message) map[string][]string {
		t.Helper()
		out, err := who.Pass(m, partitions)
		if err != nil {
			t.Fatal(err)
		}
		return out.Header
	}
	batch[0].Header["Nats-Rollup"], batch[0].Header[trust.HeaderID] = []string{"all"}, []string{"store-43/till-8~abc/1-1/0/0"}
	first := pass(who, batch[0])
	want := map[string][]string{trust.HeaderBatch: first[trust.HeaderBatch], trust.HeaderBatchPlace: {"1"}, trust.HeaderExpected: {"7"}}
	if !maps.EqualFunc(first, want, slices.Equal) {
		t.Errorf("the first frame has the headers %v, want %v", first, want)
	}
	name := first[trust.HeaderBatch][0]
	if own, others := pass(who, batch[1])[trust.HeaderBatch][0], pass(other, batch[1])[trust.HeaderBatch][0]; own != name || others == name {
		t.Errorf("batch %s goes on as %s, and as %s at another edge", name, own, others)
	}
	if _, err := who.Pass(batch[protocol.MaxBatchFrames], partitions); !errors.Is(err, trust.ErrForbidden) {
		t.Errorf("a frame too many: %v, want %v", err, trust.ErrForbidden)
	}
	batch[1].Subject = feed("store-43")
	if _, err := who.Pass(batch[1], partitions); !errors.Is(err, trust.ErrSpace) {
		t.Errorf("a frame of another space: %v, want %v", err, trust.ErrSpace)
	}
}

// TestBatchWithoutItsHeadersIsRefused: a core node that does not know batches sees only the other headers.
func TestBatchWithoutItsHeadersIsRefused(t *testing.T) {
	t.Parallel()
	for i, m := range trust.FrameMessages(feed("store-42"), make([][]byte, 3), "store-42/till-7~abc/1-1/0/0", 7) {
		delete(m.Header, trust.HeaderBatch)
		if _, err := till("acme").Pass(m, partitions); !errors.Is(err, trust.ErrForbidden) {
			t.Errorf("frame %d: %v, want %v", i+1, err, trust.ErrForbidden)
		}
	}
}
