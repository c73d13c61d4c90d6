package clock_test

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/node/clock"
)

func TestClockConfig(t *testing.T) {
	t.Parallel()
	if err := clock.DefaultConfig().Validate(); err != nil {
		t.Errorf("default: %v", err)
	}
	own := clock.DefaultConfig()
	own.Servers, own.Poll = []string{"192.168.1.1", "localhost:123", "[fd00::1]:123"}, 2e9
	if err := own.Validate(); err != nil {
		t.Errorf("own servers every 2 s: %v", err)
	}
	for want, spoil := range map[string]func(*clock.Config){
		"clock.servers[0]": func(c *clock.Config) { c.Servers = []string{"ntp://x"} },
		"clock.smeared[0]": func(c *clock.Config) { c.Servers, c.Smeared = []string{"a.example"}, []string{"a.example"} },
		"clock.chrony":     func(c *clock.Config) { c.Chrony = "yes" },
		"clock.ptp":        func(c *clock.Config) { c.PTP = "ptp0" },
		"clock.ptp_ahead":  func(c *clock.Config) { c.PTPAhead = 37e9 },
		"clock.poll":       func(c *clock.Config) { c.Servers, c.Poll = []string{"time.example.org"}, 2e9 },
		"clock.limit":      func(c *clock.Config) { c.Limit = 5e6 },
	} {
		c := clock.DefaultConfig()
		spoil(&c)
		if err := c.Validate(); err == nil || !strings.Contains(err.Error(), want+":") {
			t.Errorf("Validate() = %v, want an error of %s", err, want)
		}
	}
}
