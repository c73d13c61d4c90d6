package problem

import (
	"net/http"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/audit"
)

func TestAuditKnowsTheCodesOfMissingRights(t *testing.T) {
	t.Parallel()
	for _, k := range Kinds {
		if want := k.Status == http.StatusUnauthorized || k.Status == http.StatusForbidden; audit.LacksRight(k.Code) != want {
			t.Errorf("LacksRight(%q) = %v, but its status is %d", k.Code, !want, k.Status)
		}
	}
}
