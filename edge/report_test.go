package edge

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
)

func TestOnlyLateFilesAreReported(t *testing.T) {
	t.Parallel()
	now := time.Now()
	for name, c := range map[string]struct {
		files service.FilesToCome
		want  bool
	}{
		"left at the core on purpose": {service.FilesToCome{LeftAtCore: 3}, false},
		"on its way for a second":     {service.FilesToCome{Count: 1, Since: new(now.Add(-time.Second))}, false},
		"on its way for a minute":     {service.FilesToCome{Count: 1, Since: new(now.Add(-time.Minute))}, true},
	} {
		if got := lacksFiles(&c.files, now); got != c.want {
			t.Errorf("%s: lacksFiles = %t, want %t", name, got, c.want)
		}
	}
}
