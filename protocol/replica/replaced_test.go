package replica_test

import (
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// The removal leaves the session with the labels of its opening, so the head shows no change of a label.
func TestFrameNamesTheRemovalOfALabelThatWasSetLater(t *testing.T) {
	t.Parallel()
	edge := newPeer(t, "edge-1~a")
	edge.must("s", session.OpenSession{}, "")
	set := edge.must("s", session.PatchLabels{Set: map[string]string{"user": "ann"}}, "").Ops[0].Dot
	feed := protocol.Feed{Space: space, Origin: set.Origin}
	if got := edge.frame(feed, 1, int(set.Seq)).Replaced; len(got) > 0 {
		t.Errorf("the frame names %v for a label that still counts", got)
	}
	removal := edge.must("s", session.PatchLabels{Remove: []string{"user"}}, "").Ops[0].Dot
	want := []protocol.ReplacedLabel{{Seq: set.Seq, By: removal}}
	if got := edge.frame(feed, 1, int(set.Seq)).Replaced; !slices.Equal(got, want) {
		t.Errorf("the frame names %v, want %v", got, want)
	}
}
