package edge

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/run/config"
)

// TestLinkTimeout: a configuration that does not know of it is valid.
func TestLinkTimeout(t *testing.T) {
	t.Parallel()
	for timeout, valid := range map[time.Duration]bool{0: true, time.Second: false, 15 * time.Second: true, 2 * time.Hour: false} {
		c := DefaultConfig()
		c.LinkTimeout = config.Duration(timeout)
		if err := c.Validate(); (err == nil) != valid {
			t.Errorf("link_timeout %v: %v", timeout, err)
		}
	}
}
