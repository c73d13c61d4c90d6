package process

import (
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
)

// This file tells the service manager how a node's start is going, by the protocol of sd_notify(3).
// Outside a unit of Type=notify it does nothing.

const (
	extendStartBy    = 90 * time.Second // systemd's default for a whole start
	extendStartEvery = time.Second
	maxStatusLength  = 500 // characters; systemd drops a message above 4096 bytes
)

// NotifyReady lets "systemctl start" succeed.
func NotifyReady(log *slog.Logger) { notifySystemd(log, daemon.SdNotifyReady) }

// NotifyStatus sets the line that "systemctl status" shows. An empty text removes the line.
func NotifyStatus(log *slog.Logger, text string) {
	notifySystemd(log, fmt.Sprintf("STATUS=%.*s", maxStatusLength, strings.ReplaceAll(text, "\n", "; ")))
}

// ExtendStartTimeout keeps the start from timing out until done is called. It is for work whose length depends on the
// stored data, such as a migration.
//
// HAZARD: do not wait for another machine meanwhile, or "systemctl start" may never return.
func ExtendStartTimeout(log *slog.Logger) (done func()) {
	stop := make(chan struct{})
	var extending sync.WaitGroup
	extending.Go(func() {
		for {
			notifySystemd(log, fmt.Sprint("EXTEND_TIMEOUT_USEC=", extendStartBy.Microseconds()))
			select {
			case <-stop:
				return
			case <-time.After(extendStartEvery):
			}
		}
	})
	return func() {
		close(stop)
		extending.Wait()
	}
}

// notifySystemd only logs a failure, because a node may have inherited the socket's name from another service.
func notifySystemd(log *slog.Logger, message string) {
	if _, err := daemon.SdNotify(false, message); err != nil {
		log.Warn("systemd cannot be notified", slog.Any("error", err))
	}
}
