package timesync

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
)

func TestSourcesAloneDoNotUndoAnAgreedTime(t *testing.T) {
	t.Parallel()
	var agreed Agreed
	for _, c := range []struct {
		what              string
		corrected, system int // hours
		want              bool
	}{
		{"the system clock was ahead from the start", 10, 90, true},
		{"both agree", 11, 11, true},
		{"the time server falls back", 1, 12, false},
		{"the system clock jumps ahead", 13, 90, true},
		{"both are put back", 2, 2, true},
	} {
		m := clocksync.Moment{Time: clocksync.Nanos(time.Duration(c.corrected) * time.Hour), Offset: time.Duration(c.corrected-c.system) * time.Hour,
			Trust: clocksync.Synced}
		if got := agreed.MayReanchor(m); got != c.want {
			t.Errorf("%s: %v, want %v", c.what, got, c.want)
		}
	}
}
