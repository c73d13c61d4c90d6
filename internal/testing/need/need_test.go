package need

import (
	"fmt"
	"strings"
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

func TestOnlyAPlainRunSkipsForAMissingTool(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	t.Setenv(onlyGoVariable, "")
	ends := map[string]string{"UNRELATED": "skip", "CAUSEWAY_FULL": "fail", "CAUSEWAY_INTEGRATIONS": "fail", "CAUSEWAY_REQUIRE_TOOLS": "fail"}
	for variable, end := range ends {
		for other := range ends {
			t.Setenv(other, "")
		}
		t.Setenv(variable, "1")
		r := &recorded{TB: t}
		Tool(r, "node")
		if want := end + " needs node: install Node 26"; len(r.ends) == 0 || r.ends[0] != want {
			t.Errorf("%s=1: %q, want %q", variable, r.ends, want)
		}
	}
}

func TestARunWithOnlyGoRefusesAnInstalledTool(t *testing.T) {
	t.Setenv(onlyGoVariable, "1")
	r := &recorded{TB: t}
	Tool(r, "go")
	if len(r.ends) == 0 || !strings.HasPrefix(r.ends[0], "fail needs go: write `//test:system") {
		t.Errorf("the test ends with %q, want a failure that names the marker", r.ends)
	}
}
