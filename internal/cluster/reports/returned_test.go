package reports

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/protocol"
)

func TestReturned(t *testing.T) {
	t.Parallel()
	const start = 1_000_000_000
	for name, c := range map[string]struct {
		report                   protocol.NodeReport
		current, done, returning bool
	}{
		"known from the backup": {protocol.NodeReport{}, false, false, false},
		"with nothing to give":  {protocol.NodeReport{}, true, true, false},
		"comparing records":     {protocol.NodeReport{Comparing: true}, true, false, true},
		"with older writes":     {protocol.NodeReport{Backlog: 1, BacklogSince: start - 1}, true, false, true},
		"with newer writes":     {protocol.NodeReport{Backlog: 1, BacklogSince: start + 1}, true, true, false},
	} {
		r := Reports{started: moment(start), heard: map[string]health.Heard{"till": {NodeReport: c.report, At: start + 9}},
			contacts: map[string]contact{"till": {current: c.current}}}
		if done, returning := r.ReturnProgress(); done["till"] != c.done || len(returning) > 0 != c.returning {
			t.Errorf("%s: done %v, returning %v", name, done, returning)
		}
	}
}
