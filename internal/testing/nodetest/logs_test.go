package nodetest

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// observed is a test whose failure and output are only recorded.
type observed struct {
	testing.TB
	failed bool
	output string
}

func (o *observed) Failed() bool                    { return o.failed }
func (o *observed) Errorf(string, ...any)           { o.failed = true }
func (o *observed) Logf(format string, args ...any) { o.output += fmt.Sprintf(format, args...) }

func TestOnlyFailedTestsKeepLogs(t *testing.T) {
	t.Setenv("CAUSEWAY_LOGS", t.TempDir())
	t.Setenv("CAUSEWAY_LOG", "")
	for _, c := range []struct {
		line         string
		failed, kept bool
	}{{"all is well", false, false}, {"no quorum", true, true}, {"fatal error: out of memory", false, true},
		{"panic in a request; please report this fault", false, true}} {
		o, dir := &observed{failed: c.failed}, ""
		t.Run(c.line, func(t *testing.T) {
			o.TB = t
			dir = LogDir(o)
			Log(o, "edge-1").Info("attached")
			if err := Start(o, "core-1", exec.Command("echo", c.line)).Wait(); err != nil {
				t.Error(err)
			}
		})
		if files, err := os.ReadDir(dir); (len(files) == 2) != c.kept || o.failed != c.kept {
			t.Errorf("%s: the logs are %v, %v, and failed is %v", c.line, files, err, o.failed)
		}
		for _, text := range []string{dir, "attached", c.line} {
			if strings.Contains(o.output, text) != c.kept {
				t.Errorf("%s: looked for %q in %q", c.line, text, o.output)
			}
		}
	}
}
