package need

import (
	"fmt"
	"testing"
)

// recorded is a test that notes the first way in which it was ended.
type recorded struct {
	testing.TB
	ends []string
}

func (r *recorded) Skipf(f string, args ...any) {
	r.ends = append(r.ends, "skip "+fmt.Sprintf(f, args...))
}
func (r *recorded) Fatalf(f string, args ...any) {
	r.ends = append(r.ends, "fail "+fmt.Sprintf(f, args...))
}

func TestAMissingToolFailsOnlyAFullRun(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	t.Setenv("CAUSEWAY_INTEGRATIONS", "")
	for full, end := range map[string]string{"": "skip", "1": "fail"} {
		t.Setenv("CAUSEWAY_FULL", full)
		r := &recorded{TB: t}
		Tool(r, "node")
		if want := end + " needs node: install it, on Debian with `apt-get install nodejs`"; len(r.ends) == 0 || r.ends[0] != want {
			t.Errorf("CAUSEWAY_FULL=%s: %q, want %q", full, r.ends, want)
		}
	}
}
