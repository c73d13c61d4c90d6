package oracle

import (
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// An op that is stored again after a fork gets a key from its node. That key does not make the op a retry of other writes.
func TestCopyAfterAForkBringsNoRemovedWriteBack(t *testing.T) {
	t.Parallel()
	patch := &session.Op{
		Dot:  vclock.Dot{Origin: "core~1", Seq: 1},
		Body: session.Set{Leaves: []session.Leaf{{Path: "/a", Value: []byte(`"v1"`)}}},
	}
	clearing := &session.Op{Dot: vclock.Dot{Origin: "core~1", Seq: 2}, Deps: vclock.Of(patch.Dot), Key: "clear", Body: session.Remove{}}
	expiry := &session.Op{
		Dot: vclock.Dot{Origin: "edge~1", Seq: 1}, Space: "default", Session: "s",
		Deps: vclock.Of(clearing.Dot), Body: session.Expire{},
	}
	key, err := session.KeyAgain(expiry)
	if err != nil {
		t.Fatal(err)
	}
	copied := *expiry
	copied.Dot.Origin, copied.Key = "edge~2", key

	if got := Removed([]*session.Op{patch, clearing, &copied}); !slices.Equal(got, []*session.Op{patch}) {
		t.Errorf("Removed returns %v, want only the patch", got)
	}
}
