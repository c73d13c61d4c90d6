package browsertest

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
)

// recorder is a test whose errors fail nothing.
type recorder struct {
	testing.TB
	errors *strings.Builder
}

func (r recorder) Errorf(format string, args ...any) { fmt.Fprintf(r.errors, format+"\n", args...) }

//test:system runs Chromium
func TestUncaughtErrorsFailTheTest(t *testing.T) {
	t.Parallel()
	Path(t)
	address := "data:text/html," + url.PathEscape(`<script>
		addEventListener("unhandledrejection", () => setTimeout(() => (window.done = true)));
		Promise.reject(new Error("handled")).catch(() => {});
		Promise.reject(new Error("rejected"));
		throw new Error("thrown");
	</script>`)
	for name, use := range map[string]func(testing.TB){
		"Open":  func(t testing.TB) { Open(t, address, 400, 400).Until("window.done") },
		"Print": func(t testing.TB) { Print(t, address, "--dump-dom", "--virtual-time-budget=5000") },
	} {
		var errors strings.Builder
		t.Run(name, func(t *testing.T) { use(recorder{t, &errors}) })
		for text, want := range map[string]bool{"Error: thrown": true, "Error: rejected": true, "Error: handled": false} {
			if strings.Contains(errors.String(), text) != want {
				t.Errorf("%s reports %q, want %q among them: %v", name, errors.String(), text, want)
			}
		}
	}
}
