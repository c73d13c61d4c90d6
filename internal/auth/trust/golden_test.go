package trust

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/testing/golden"
)

// The questions of edges and administrators with their answers, and the body of each kind of record.
func TestGoldenMessages(t *testing.T) {
	t.Parallel()
	golden.JSON(t, map[string]any{
		"AdminAsk":          AdminAsk{},
		"AdminTold":         AdminTold{},
		"JoinAsk":           JoinAsk{},
		"JoinTold":          JoinTold{},
		"DismissalTold":     DismissalTold{},
		"NewsAsk":           NewsAsk{},
		"NewsTold":          NewsTold{},
		"ReadyTold":         ReadyTold{},
		"WebAsk":            WebAsk{},
		"WebTold":           WebTold{},
		"RevokeAsk":         RevokeAsk{},
		"RevokeTold":        RevokeTold{},
		"StreamAnswer":      StreamAnswer{},
		"Record":            Record{},
		"Record/invited":    Invited{},
		"Record/asked":      Asked{},
		"Record/approved":   Approved{},
		"Record/joined":     Joined{},
		"Record/core":       Coring{},
		"Record/revoked":    Revoked{},
		"Record/shown":      Showing{},
		"Record/dismissed":  dismissed{},
		"Record/map":        region.Map{},
		"Record/token":      token.Revocation{},
		"Record/decider":    Deciding{},
		"Record/everywhere": Everywhere{},
	})
}
