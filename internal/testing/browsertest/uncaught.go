package browsertest

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/cdproto/runtime"
)

// uncaught collects the errors and rejected promises that no script of a tab has handled.
type uncaught struct {
	mu     sync.Mutex // guards thrown
	thrown []*runtime.ExceptionDetails
}

// record takes an event of the tab. The browser revokes a rejection if a script handles it later.
func (u *uncaught) record(event any) {
	u.mu.Lock()
	defer u.mu.Unlock()
	switch e := event.(type) {
	case *runtime.EventExceptionThrown:
		u.thrown = append(u.thrown, e.ExceptionDetails)
	case *runtime.EventExceptionRevoked:
		for i, details := range slices.Backward(u.thrown) { // a page of another site counts its ids anew
			if details.ExceptionID == e.ExceptionID {
				u.thrown = slices.Delete(u.thrown, i, i+1)
				break
			}
		}
	}
}

// report fails the test for each error that was collected.
func (u *uncaught) report(t testing.TB) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, details := range u.thrown {
		what := details.Text
		if details.Exception != nil {
			what += fmt.Sprintf(" %s%s", details.Exception.Description, string(details.Exception.Value))
		}
		t.Errorf("the page %s:%d: %s", details.URL, details.LineNumber+1, what)
	}
}

// reportLogged fails the test for each uncaught error or unhandled rejection in the log of a browser.
func reportLogged(t testing.TB, log string) {
	t.Helper()
	for line := range strings.Lines(log) {
		if strings.Contains(line, ":CONSOLE") && strings.Contains(line, `"Uncaught`) {
			t.Errorf("the page: %s", line)
		}
	}
}
