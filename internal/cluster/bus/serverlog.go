package bus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// serverLog passes the NATS server's messages to slog. Its Fatalf does not end
// the process, as the server's own loggers do: it keeps the reason, and the bus
// returns it. The wording of a message decides only how it is shown, never what the node does.
type serverLog struct {
	log   *slog.Logger
	erred atomic.Bool // the server has logged an error since it was last seen healthy

	mu      sync.Mutex                     // guards what follows
	told    time.Time                      // when a stranger was last told of
	again   map[string]*lifecycle.Reminder // by the text of a warning
	fatal   error
	refusal error
	failed  chan struct{} // closed at the first fatal message
}

func newServerLog(log *slog.Logger) *serverLog {
	return &serverLog{log: log, failed: make(chan struct{})}
}

func (l *serverLog) fatalError() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.fatal
}

// lastRefusal is the last time that a peer of another cluster was turned away.
func (l *serverLog) lastRefusal() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.refusal
}

// note formats a message, and keeps it for [serverLog.lastRefusal] if it names another cluster.
func (l *serverLog) note(format string, args []any) string {
	text := fmt.Sprintf(format, args...)
	if strings.Contains(text, "cluster name") && strings.Contains(text, "does not match") {
		l.mu.Lock()
		l.refusal = errors.New("nats server: " + text)
		l.mu.Unlock()
	}
	return text
}

// Noticef logs routine messages of the server, of which it has many.
func (l *serverLog) Noticef(format string, v ...any) {
	l.log.Debug("nats server", slog.String("text", l.note(format, v)))
}

// Warnf logs a warning, or an error if the server is about to delete data.
func (l *serverLog) Warnf(format string, v ...any) {
	text := l.note(format, v)
	if strings.Contains(strings.ToLower(text), "orphaned stream") {
		l.log.Error("nats server", slog.String("text", text))
		return
	}
	level := slog.LevelWarn
	now := time.Now()
	if strings.Contains(text, " - cid:") && !l.tellStranger(now) || routine.MatchString(text) || !l.due(text, now) {
		level = slog.LevelDebug
	}
	l.log.Log(context.Background(), level, "nats server", slog.String("text", text))
}

// attempt is what differs in the lines about a peer that is away: there are several a second.
var attempt = regexp.MustCompile(` \(attempt \d+\)`)

// routine is what the server warns of though it is short and comes every few minutes.
var routine = regexp.MustCompile(`blocking snapshot (starting|took 0\.)|not using "TLS Handshake First"|hostname of solicited routes`)

// maxWarnings bounds the texts that are remembered.
const maxWarnings = 256

// due reports whether a warning is worth being shown again.
func (l *serverLog) due(text string, now time.Time) bool {
	text = attempt.ReplaceAllString(text, "")
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.again == nil || len(l.again) >= maxWarnings {
		l.again = make(map[string]*lifecycle.Reminder)
	}
	if l.again[text] == nil {
		l.again[text] = new(lifecycle.Reminder)
	}
	return l.again[text].Due(now)
}

// tellStranger reports whether a line about one connection of a client is worth being
// shown: one a minute is. Whoever reaches the port can cause any number of them.
func (l *serverLog) tellStranger(now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now.Sub(l.told) < time.Minute {
		return false
	}
	l.told = now
	return true
}

// Errorf logs as a warning: the server also reports lost connections so.
func (l *serverLog) Errorf(format string, v ...any) {
	l.erred.Store(true)
	l.Warnf(format, v...)
}

// Debugf drops the message.
func (l *serverLog) Debugf(string, ...any) {}

// Tracef drops the message.
func (l *serverLog) Tracef(string, ...any) {}

// Fatalf keeps the first reason.
func (l *serverLog) Fatalf(format string, v ...any) {
	text := l.note(format, v)
	l.log.Error("nats server", slog.String("text", text))
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.fatal == nil {
		l.fatal = errors.New("nats server: " + text)
		close(l.failed)
	}
}
