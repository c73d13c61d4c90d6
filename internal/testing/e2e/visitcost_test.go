package e2e

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

func TestBytesOfAShiftDoNotGrow(t *testing.T) {
	e2etest.Virtual(t, func(t *testing.T) {
		c := e2etest.NewFounded(t, 0)
		van := addVan(t, c, "van-1")
		var bytes []uint64
		for shift := range 30 {
			space := fmt.Sprint("/v1/spaces/driver-", shift)
			up, down := van.Proxy.Stats(linkproxy.ToTarget).Bytes, van.Proxy.Stats(linkproxy.FromTarget).Bytes
			tellAs(t, van.URL, space+"/sessions/shift", "ann", "Good morning.")
			e2etest.Call(t, "DELETE", van.URL+space+"/visit?wait=20s", nil, 200, nil)
			<-time.After(30 * time.Second)
			up, down = van.Proxy.Stats(linkproxy.ToTarget).Bytes-up, van.Proxy.Stats(linkproxy.FromTarget).Bytes-down
			bytes = append(bytes, up+down)
		}
		if early, late := slices.Min(bytes[2:7]), slices.Min(bytes[25:]); late > early*11/10 {
			t.Errorf("a shift takes %d bytes at first, and %d after 25 shifts: %d", early, late, bytes)
		}
	})
}
