package scenario_test

import (
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/sim"
	"github.com/causeway-sync/causeway/sim/check"
)

// The loss of a first try excuses nothing if a second node has acknowledged the retry.
func TestRetryOfALostWriteMustSurvive(t *testing.T) {
	t.Parallel()
	for retry, demanded := range map[string]bool{"": false, ", retries: [{after: 1s, node: desk, always: true}]": true} {
		r, err := sim.Run(load(t, `length: 30s
nodes: {cores: 1, edges: [till, desk]}
calls:
  - {at: 2s, node: till, open: s}
  - {at: 6s, node: till, append: s, keyed: true`+retry+`}
faults:
  - {at: 5s, for: 10s, partition: till}
  - {at: 9s, for: 1s, wipe: till}
`), 1, sim.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if r.Failed() || r.Excused["disk_lost"] != 1 {
			t.Fatalf("retry %q: got the problems %v and the excuses %v, want only one lost write", retry, r.Problems, r.Excused)
		}
		for _, f := range r.History.Finals {
			seen := f.Sessions["default/s"]
			seen.Messages = nil
			f.Sessions["default/s"] = seen
		}
		missed := slices.ContainsFunc(check.All(&r.History), func(v check.Verdict) bool { return v.Promise == "I2" && len(v.Violations) > 0 })
		if missed != demanded {
			t.Errorf("retry %q: the message is demanded: %v, want %v", retry, missed, demanded)
		}
	}
}
