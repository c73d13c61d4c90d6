package ledger

import (
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Two copies of a process write different edits under one dot and stamp. Each keeps its own values when it is emptied.
func TestEmptiedTwinsKeepTheirValues(t *testing.T) {
	t.Parallel()
	l, dot := New(), vclock.Dot{Origin: "edge-1~a", Seq: 1}
	hashes := map[string]protocol.Hash{"first": {1}, "second": {2}}
	for _, value := range []string{"first", "second"} {
		edit := session.Op{Dot: dot, Body: session.Edit{Message: "m", Content: []byte(`"` + value + `"`)}}
		l.Commit(NewOp(edit, hashes[value], nil, 1), 0)
	}
	blanked := session.Op{Dot: dot, Fate: session.Blanked, Body: session.Edit{Message: "m"}}
	for value, hash := range hashes {
		if got := l.WriteByHash(&blanked, hash).Values(); !slices.Equal(got, []string{value}) {
			t.Errorf("the values of the %s edit are %q", value, got)
		}
	}
}
