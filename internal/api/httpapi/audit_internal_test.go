package httpapi

import (
	"net/http"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/audit"
)

func TestAuditKnowsTheCodesOfMissingRights(t *testing.T) {
	t.Parallel()
	for _, k := range kinds {
		if want := k.status == http.StatusUnauthorized || k.status == http.StatusForbidden; audit.LacksRight(k.code) != want {
			t.Errorf("LacksRight(%q) = %v, but its status is %d", k.code, !want, k.status)
		}
	}
}
