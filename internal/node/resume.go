package node

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/clocksync/source"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/origins"
)

// linuxHardwareClock is the file in which Linux shows the hardware clock. Every user may read it, also in a container.
const linuxHardwareClock = "/sys/class/rtc/rtc0/since_epoch"

// machineClocks implements [origins.MachineClocks].
type machineClocks struct {
	path string // of the hardware clock
	log  *slog.Logger
	warn sync.Once
}

func (*machineClocks) Uptime() time.Duration { return source.System().Elapsed }

func (c *machineClocks) Hardware() (seconds int64, ok bool) {
	text, err := os.ReadFile(c.path)
	if err == nil {
		seconds, err = strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // many machines have no hardware clock
		c.warn.Do(func() {
			c.log.Warn("the hardware clock cannot be read, so a resume from a snapshot may go unnoticed", slog.Any("error", err))
		})
	}
	return seconds, err == nil
}

// resumes shares a [origins.ResumeWatch] between the committer and the goroutine that polls.
type resumes struct {
	clocks machineClocks

	mu    sync.Mutex // guards watch
	watch origins.ResumeWatch
}

func (r *resumes) poll() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.watch.Poll(&r.clocks)
}

// run polls until ctx ends.
func (r *resumes) run(ctx context.Context) error {
	return lifecycle.Every(ctx, origins.ResumePoll, r.poll)
}

// author commits a transaction that may make ops. If the machine was resumed, the transaction takes a new origin first.
// Like a start, that is no degraded mode: a machine that was only paused looks the same.
func (n *Node) author(ctx context.Context, class store.Class, do func(session.Tx) error) error {
	var change origins.OriginChange
	err := n.store.Update(ctx, class, func(tx session.Tx) (err error) {
		n.resumes.mu.Lock()
		change, err = n.resumes.watch.Renew(&n.resumes.clocks, tx, n.replica, n.identity)
		n.resumes.mu.Unlock()
		if err != nil {
			return err
		}
		return do(tx)
	})
	if err == nil && change.To != "" && n.origin.change(change) {
		n.cfg.Log.Warn("writes continue under a new origin", slog.String("why", "the hardware clock shows that the machine was resumed"),
			slog.String("origin", string(change.To)))
	}
	return err
}
