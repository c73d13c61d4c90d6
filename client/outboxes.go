package client

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"weak"
)

// outboxes are the outboxes of a client, which its clearings and erasures must take into account.
type outboxes struct {
	open sync.Map // the keys are of the type weak.Pointer[Outbox], because an outbox is never closed
}

func (b *outboxes) add(o *Outbox) {
	key := weak.Make(o)
	b.open.Store(key, true)
	runtime.AddCleanup(o, b.open.Delete, any(key))
}

func (b *outboxes) all(yield func(*Outbox) bool) {
	for key := range b.open.Range {
		if o := key.(weak.Pointer[Outbox]).Value(); o != nil && !yield(o) {
			return
		}
	}
}

// awaitEarlier waits until the letters that are now queued for the session at path have left. path may be empty.
func (b *outboxes) awaitEarlier(ctx context.Context, path string) error {
	if path == "" {
		return nil
	}
	for o := range b.all {
		if err := o.queues.refresh(); err != nil {
			return fmt.Errorf("outbox: %w", err)
		}
		_, last, waits := o.queues.span(path)
		for waits && !missing(o.storage, fileOf(last)) {
			if err := pause(ctx, firstPause); err != nil {
				return fmt.Errorf("%w, while an outbox holds earlier messages of the session", err)
			}
		}
	}
	return nil
}

// dropCopies discards the refused letters of erased sessions. The erasure itself has succeeded, so a failure is logged.
func (b *outboxes) dropCopies(erased func(*letter) bool) {
	for o := range b.all {
		letters, err := o.refusedLetters()
		for _, l := range letters {
			if erased(l) {
				err = errors.Join(err, o.discard(l.Number))
			}
		}
		if err != nil {
			warnOfCopies(err)
		}
	}
}

func warnOfCopies(err error) {
	slog.Error("an outbox may still have refused messages of an erased session", slog.Any("error", err))
}

// dropLabelledCopies follows the erasure of a label in a space, or in all spaces if space is empty.
func (c *Client) dropLabelledCopies(ctx context.Context, space, label string) {
	key, want, _ := strings.Cut(label, "=")
	matches := func(labels map[string]string) bool {
		value, has := labels[key]
		return has && value == want
	}
	c.outboxes.dropCopies(func(l *letter) bool {
		if space != "" && l.Space != space {
			return false
		}
		if matches(l.Labels) {
			return true
		}
		s := c.Session(l.Space, l.Session) // may have a label that the letter does not carry
		s.queued = true
		d, err := s.MarkedDocument(ctx)
		if err != nil && !gone(err) {
			warnOfCopies(err)
		}
		return matches(d.Labels) || IsCode(err, "session_erased")
	})
}

// sessionRoute matches a session's path, the rest of the route, and the query.
var sessionRoute = regexp.MustCompile(`^(/v1/spaces/[^/?]+/sessions/[^/?]+)([^?]*)(.*)`)

// clearedSession returns the path of the session that the call clears past the outboxes, or "".
func (c *Call) clearedSession() string {
	if m := sessionRoute.FindStringSubmatch(c.Path); m != nil && m[2] == "/clear" && !c.queued {
		return m[1]
	}
	return ""
}

// erasedSession returns the path of the session that the call has erased or found erased, or "". err is the call's.
func (c *Call) erasedSession(err error) string {
	m := sessionRoute.FindStringSubmatch(c.Path)
	if m == nil {
		return ""
	}
	dryRun := m[3] != "" && m[3] != "?dry_run=false"
	erases := c.Method == http.MethodDelete && m[2] == "" && !dryRun
	if IsCode(err, "session_erased") || erases && (err == nil || gone(err)) {
		return m[1]
	}
	return ""
}
