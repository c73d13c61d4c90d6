package e2etest

import (
	"net/http"
	"testing"
	"time"
)

// AwaitErased waits until a restored node answers 410 at a URL. Before opens, the earliest time at which the node may give up
// waiting for the cluster, the node must not show the content.
func AwaitErased(t testing.TB, url string, opens time.Time) {
	t.Helper()
	Await(t, url+" to be erased", func() bool {
		status, _ := Do(t, http.MethodGet, url, nil, nil)
		if status == http.StatusOK && time.Now().Before(opens) {
			t.Fatalf("%s shows erased content", url)
		}
		return status == http.StatusGone
	})
}
