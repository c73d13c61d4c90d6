package sweep_test

import (
	"errors"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
)

func TestMayFree(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		has                        completeness.Copy
		core, edgeLags, owes, want bool
		lacking                    []protocol.File
		err                        error
	}{
		"a core node that has everything":     {core: true, want: true},
		"a core node with an edge that lags":  {core: true, edgeLags: true},
		"a core node with a silent region":    {core: true, has: completeness.Copy{Partners: completeness.Partners{Unheard: true}}},
		"an edge beside another that lags":    {edgeLags: true, want: true},
		"an edge that is behind":              {has: completeness.Copy{Fetching: true}},
		"an edge that owes a file":            {owes: true},
		"an edge that lacks a file":           {lacking: []protocol.File{{}}},
		"an edge that cannot check its files": {err: errors.New("damaged")},
	} {
		got, err := sweep.FreeingSession{
			Known:   sweep.KnowsEnoughToFree(c.has.Wholeness(), time.Minute, c.core, func() bool { return !c.edgeLags }),
			Owes:    func() bool { return c.owes },
			Lacking: func() ([]protocol.File, error) { return c.lacking, c.err },
		}.MayFree()
		if got != c.want || !errors.Is(err, c.err) {
			t.Errorf("%s: got %v, %v; want %v, %v", name, got, err, c.want, c.err)
		}
	}
}
