package modelserver

import (
	"context"
	"errors"
	"net/http"
	"time"
)

// This file decides whether a failed turn takes its server down. Servers answer an expired link, or a tool call that their
// model has garbled, like an outage. Only a probe tells the two apart.

// mayBeAboutRequest reports whether the server may still answer other requests.
func (f failure) mayBeAboutRequest() bool {
	switch f.status {
	case 0:
		return f.badStream || f.oversized
	case http.StatusUnauthorized, http.StatusPaymentRequired, http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable:
		return false
	}
	return true
}

// recordTurnFailure records the failure of a turn. If the request may be the cause, the server is down only if it fails
// a probe too.
// Turns share that probe, and it goes on when they stop waiting for it.
func (p *Pool) recordTurnFailure(ctx context.Context, s *server, why failure) {
	if why.busy || !why.mayBeAboutRequest() || p.isDown(s) {
		p.failed(s, why)
		return
	}
	p.mu.Lock()
	s.state.Failures++
	p.mu.Unlock()
	probed := s.shared.DoChan("blame", func() (any, error) {
		if p.failsProbe(s) {
			p.checked(s, why)
		}
		return nil, nil
	})
	select {
	case <-probed:
	case <-time.After(failureProbeWait):
	case <-ctx.Done():
	}
}

// failsProbe reports whether a probe shows that a server is down. A probe that waits behind other turns does not.
func (p *Pool) failsProbe(s *server) bool {
	lastOutput := s.lastOutput.Load()
	why, failed := errors.AsType[failure](p.probeWithin(p.life, s, p.hangLimit/3))
	queued := why == errHangs && (s.lastOutput.Load() != lastOutput || s.calls.Load() > 0) // a long prompt gives no output
	return failed && !why.busy && !queued
}
