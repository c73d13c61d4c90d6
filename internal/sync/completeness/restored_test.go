package completeness

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

func TestRestoreHold(t *testing.T) {
	t.Parallel()
	var h RestoreHold
	var at protocol.Instant
	for _, step := range []struct {
		what  string
		after time.Duration
		is    CatchUp
		holds bool
	}{
		{"at the start", time.Hour, CatchUp{}, true},
		{"nobody is reached", RestoreWait, CatchUp{}, false},
		{"the core is back", time.Hour, CatchUp{Reached: true, Lacks: 9}, true},
		{"ops arrive", RestoreStall, CatchUp{Reached: true, Lacks: 5}, true},
		{"a pause", RestoreWait, CatchUp{Reached: true, Lacks: 5}, true},
		{"nothing arrives", RestoreStall, CatchUp{Reached: true, Lacks: 5}, false},
		{"streams are read", time.Hour, CatchUp{Busy: true}, true},
	} {
		if at = at.Later(step.after); h.Holds(at, step.is) != step.holds {
			t.Errorf("%s: want holds = %v", step.what, step.holds)
		}
	}
}
