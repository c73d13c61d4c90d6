package client

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
)

// NotDurableError says that a node has stored a write, but the write has not reached the level of durability that the
// call named. The node goes on sending the write. A method that returns this error also returns its usual result.
//
// To wait for the level again, pass Call to [Client.Do]. Call has the write's idempotency key, so nothing is written twice.
type NotDurableError struct {
	Call     Call
	Answer   json.RawMessage // the node's answer; empty if the call asked for no echo
	Fallback string          // the reason, such as "core_timeout"; empty if the call asked for no echo
}

func (e *NotDurableError) Error() string {
	text := fmt.Sprintf("the write is stored, but has not reached the level %s", e.Call.Durability)
	if e.Fallback != "" {
		text += " (" + e.Fallback + ")"
	}
	return text
}

// checkLevel returns a [*NotDurableError] if the caller has named a level that the write has not reached. An outbox
// gets no such error, because it counts a stored write as delivered.
func (r *reply) checkLevel() error {
	level := cmp.Or(r.call.Durability, "local")
	if !r.degraded || level == "local" || r.call.queued {
		return nil
	}
	var answer struct{ Durability, Fallback string }
	if json.Unmarshal(r.body, &answer) == nil && answer.Durability == level { // a claim that the core has, but did not decide
		return nil
	}
	return &NotDurableError{Call: *r.call, Answer: r.body, Fallback: answer.Fallback}
}

// isDegraded reports whether a response acknowledges a write that has fallen back. A signal has the same status, but no version.
func isDegraded(resp *http.Response) bool {
	return resp.StatusCode == http.StatusAccepted && resp.Header.Get(headerVersion) != ""
}

// isStored reports whether a write that has ended with err is on a node's disk.
func isStored(err error) bool {
	_, stored := errors.AsType[*NotDurableError](err)
	return err == nil || stored
}

// withoutLevel returns the session for the writes that accompany the caller's own write. Those writes name no level, so
// that a [NotDurableError] cannot end a method halfway.
func (s *Session) withoutLevel() *Session {
	other := &Session{Space: s.Space, ID: s.ID, Actor: s.Actor, client: s.client}
	other.known.Store(s.known.Load())
	return other
}
