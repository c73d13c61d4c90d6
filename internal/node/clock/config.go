package clock

import (
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/clocksync/source"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// Config says where a node gets the time from. The system clock is read
// and never set.
type Config struct {
	// Servers are NTP servers, HOST or HOST:PORT. One is believed, two only
	// while they agree; with three or more a minority may lie.
	Servers []string `yaml:"servers" arg:"HOST,..." help:"NTP servers, as HOST or HOST:PORT; name at least three, so that a wrong one is outvoted"`
	// Smeared are NTP servers that spread leap seconds over a day. Beside others
	// they widen the bound near a leap second.
	Smeared []string `yaml:"smeared" arg:"HOST,..." help:"NTP servers that smear leap seconds; avoid mixing them with servers that do not"`
	// Chrony says whether chronyd of this machine is asked: "auto" if it
	// answers at 127.0.0.1:323, "off", or HOST:PORT of its command port.
	Chrony string `yaml:"chrony" arg:"ADDRESS" help:"where to ask the local chronyd for the time: auto, off or HOST:PORT"`
	// PTP is a PTP hardware clock such as /dev/ptp0; empty: none. It does not
	// tell whether anybody keeps it; beside others it is voted out if it is wrong.
	PTP string `yaml:"ptp" arg:"DEVICE" help:"PTP hardware clock, such as /dev/ptp0"`
	// PTPAhead is how far that clock is ahead of UTC: 0s if it keeps UTC, 37s
	// since 2017 if it keeps TAI, as ptp4l does.
	PTPAhead config.Duration `yaml:"ptp_ahead" help:"how far the PTP hardware clock is ahead of UTC: 0s, or 37s for TAI"`
	// Poll is the pause between two questions to a server. Shorter is more
	// exact and a burden for servers of others.
	Poll config.Duration `yaml:"poll" help:"interval between queries to a time server"`
	// Limit is how far the system clock may be off, or the time uncertain,
	// before the alarm is raised.
	Limit config.Duration `yaml:"limit" help:"clock error above which the node raises an alarm"`
}

// DefaultConfig asks nobody but chronyd, if it runs here, and over the
// link the core.
func DefaultConfig() Config {
	return Config{Servers: []string{}, Smeared: []string{}, Chrony: "auto",
		Poll: config.Duration(64 * time.Second), Limit: config.Duration(250 * time.Millisecond)}
}

const (
	corePoll    = 16 * time.Second   // between questions to the core, until its answers bring nothing new
	pollMax     = 1024 * time.Second // between questions to a server that does not answer
	publicPoll  = 64 * time.Second   // least pause for servers of others
	privatePoll = time.Second
	maxServers  = clocksync.MaxSources - 3 // beside them: chronyd, a hardware clock, the core
)

// Validate reports everything that is wrong at once.
func (c Config) Validate() error {
	var errs []error
	bad := func(path, got, rule string) {
		errs = append(errs, &config.FieldError{Path: path, Got: got, Rule: rule})
	}
	seen := map[string]bool{}
	least := privatePoll
	for _, list := range []struct {
		path  string
		names []string
	}{{"clock.servers", c.Servers}, {"clock.smeared", c.Smeared}} {
		for i, s := range list.names {
			path := fmt.Sprintf("%s[%d]", list.path, i)
			if err := source.CheckAddress(s); err != nil {
				bad(path, fmt.Sprintf("%q", s), err.Error())
			}
			if seen[s] {
				bad(path, fmt.Sprintf("%q twice", s), "each server once, in clock.servers or in clock.smeared")
			}
			seen[s] = true
			if !ownServer(s) {
				least = publicPoll
			}
		}
	}
	if n := len(c.Servers) + len(c.Smeared); n > maxServers {
		bad("clock.servers", fmt.Sprintf("%d servers", n), fmt.Sprintf("at most %d", maxServers))
	}
	if c.PTP != "" && !filepath.IsAbs(c.PTP) {
		bad("clock.ptp", fmt.Sprintf("%q", c.PTP), "the path of a clock, such as /dev/ptp0, or nothing")
	}
	if ahead := time.Duration(c.PTPAhead); ahead < 0 || ahead > time.Minute || ahead > 0 && c.PTP == "" {
		bad("clock.ptp_ahead", ahead.String(), "0s for a clock that keeps UTC, 37s for TAI, 1m at most; with clock.ptp only")
	}
	if c.Chrony != "auto" && c.Chrony != "off" &&
		(source.CheckAddress(c.Chrony) != nil || !strings.Contains(c.Chrony, ":")) {
		bad("clock.chrony", fmt.Sprintf("%q", c.Chrony), "auto, off or HOST:PORT")
	}
	if poll := time.Duration(c.Poll); poll < least || poll > pollMax {
		bad("clock.poll", poll.String(), fmt.Sprintf("%v to %v (at least %v for servers that are not your own)",
			least, pollMax, publicPoll))
	} else if least := leastLimit(poll); time.Duration(c.Limit) < least || time.Duration(c.Limit) > time.Hour {
		bad("clock.limit", time.Duration(c.Limit).String(), fmt.Sprintf("%v to 1h for a poll of %v: "+
			"that is what a clock may drift while answers are lost; poll more often for a smaller limit", least, poll))
	}
	return errors.Join(errs...)
}

// leastLimit is the smallest useful limit. Below it lost answers alone would
// raise the alarm: it is the drift in five polls, and what a round trip hides.
func leastLimit(poll time.Duration) time.Duration {
	return (5 * poll * 50 / 1_000_000).Round(time.Millisecond) + 10*time.Millisecond
}

// ownServer reports whether the address is certainly not that of somebody else.
func ownServer(address string) bool {
	host := address
	if at, err := netip.ParseAddrPort(address); err == nil {
		return at.Addr().IsLoopback() || at.Addr().IsPrivate()
	}
	if u, err := url.Parse("//" + address); err == nil {
		host = u.Hostname()
	}
	a, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && (a.IsLoopback() || a.IsPrivate())
}

// Check warns of a PTP clock that is not there. A node starts without it.
func (c Config) Check(log *slog.Logger) {
	if c.PTP == "" {
		return
	}
	if _, err := os.Stat(c.PTP); err != nil {
		log.Warn("clock.ptp: the node starts, but without this clock", slog.Any("error", err))
	}
}
