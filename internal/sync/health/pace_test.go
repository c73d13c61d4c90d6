package health

import (
	"testing"
	"time"
)

func TestOnlyALastingCostSlowsThePace(t *testing.T) {
	t.Parallel()
	const fast, slow = time.Millisecond, time.Second
	var pace Pace
	for i, took := range []time.Duration{slow, fast, fast, slow, slow} {
		if pause := pace.Pause(took); pause > 100*fast {
			t.Errorf("examination %d causes a pause of %v", i, pause)
		}
	}
	if pause := pace.Pause(slow); pause != 100*slow {
		t.Errorf("the third slow examination in a row causes a pause of %v, want %v", pause, 100*slow)
	}
}
