package client

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/session"
)

var waitingReasons = []string{"handoff", "approval", "failed"}

// WaitingPage has the sessions that have waited longest for a person.
type WaitingPage struct {
	Waiting    []WaitingSession `json:"waiting"`
	Count      int              `json:"count"`                // includes those beyond the limit
	Incomplete bool             `json:"incomplete,omitempty"` // the node may lack sessions
}

// WaitingSession is a session that waits for a person.
type WaitingSession struct {
	Space   string            `json:"space"`
	ID      string            `json:"id"`
	Reasons []string          `json:"reasons"` // "handoff", "approval" or "failed"
	Since   time.Time         `json:"since"`
	Labels  map[string]string `json:"labels"`

	Approvals     []session.Approval `json:"approvals,omitempty"`      // those without an outcome
	MoreApprovals bool               `json:"more_approvals,omitempty"` // the page had no room for all; see [Session.Approvals]
	WaitsFor      string             `json:"waits_for,omitempty"`      // an edge that is away, and without which a call cannot be claimed
}

// WaitingSessions lists the sessions that wait for a person, oldest first, in all spaces that the token may read.
// A limit of 0 means the node's default.
func (c *Client) WaitingSessions(ctx context.Context, limit int) (page WaitingPage, err error) {
	path := "/v1/waiting"
	if limit != 0 {
		path += "?limit=" + strconv.Itoa(limit)
	}
	err = c.Do(ctx, Call{Method: http.MethodGet, Path: path}, &page)
	return page, err
}

// mark is an entry of "causeway_unanswered" in the context.
type mark struct{ reason, retry, tried string }

// pendingRetry is the id of the retry that no agent has finished yet, or empty.
func (m mark) pendingRetry() string {
	if m.retry == m.tried {
		return ""
	}
	return m.retry
}

// followed reports whether the question counts even outside the window.
func (m mark) followed() bool { return m.reason != "" || m.pendingRetry() != "" }

// marks gives the marks by question. Any client can write to the context, so malformed entries are left out.
func marks(d session.Document) map[string]mark {
	var entries map[string]any
	if json.Unmarshal(field(d.Context, "causeway_unanswered"), &entries) != nil {
		return nil
	}
	found := map[string]mark{}
	for id, entry := range entries {
		fields, _ := entry.(map[string]any)
		text := func(name string) string { s, _ := fields[name].(string); return s }
		if m := (mark{text("reason"), text("retry"), text("tried")}); m != (mark{}) {
			found[id] = m
		}
	}
	return found
}

// UnansweredQuestion is a question that the agents have given up.
type UnansweredQuestion struct {
	Question string // the id of its message
	Reason   string // "failed", "expired" or "takeover"
	Retrying bool
}

// Unanswered lists the questions that the agents have given up, sorted by id.
func Unanswered(d session.Document) (list []UnansweredQuestion) {
	known := marks(d)
	for _, id := range slices.Sorted(maps.Keys(known)) {
		if m := known[id]; m.reason != "" {
			list = append(list, UnansweredQuestion{id, m.reason, m.pendingRetry() != ""})
		}
	}
	return list
}

// AskAgain has an agent try the questions with these ids again, however old they are. Without ids it takes all that
// are [Unanswered].
func (s *Session) AskAgain(ctx context.Context, questions ...string) (session.Document, error) {
	d, err := s.MarkedDocument(ctx)
	if err != nil {
		return d, err
	}
	for _, id := range questions {
		if err := s.get(ctx, "/messages/"+url.PathEscape(id)+"?missing=mark", nil); err != nil {
			return d, err
		}
	}
	known, ids := marks(d), slices.Clone(questions)
	if len(ids) == 0 {
		for _, u := range Unanswered(d) {
			ids = append(ids, u.Question)
		}
	}
	ids = slices.DeleteFunc(ids, func(id string) bool { return known[id].pendingRetry() != "" })
	if len(ids) == 0 {
		return d, nil
	}
	return s.patchEntries(ctx, "causeway_unanswered", ids, map[string]any{"retry": rand.Text()})
}

// Reply appends a person's reply, which answers all questions that the node has, and ends a wait for one.
func (s *Session) Reply(ctx context.Context, text string) (session.Message, error) {
	if text == "" {
		return session.Message{}, errors.New("the reply is empty")
	}
	m, writeErr := s.Append(ctx, Draft{Role: "assistant", Text: text, Metadata: json.RawMessage(`{"human":true}`)})
	if !isStored(writeErr) {
		return m, writeErr
	}
	s = s.withoutLevel()
	d, err := s.MarkedDocument(ctx)
	if answered := slices.Collect(maps.Keys(marks(d))); len(answered) > 0 {
		d, err = s.patchEntries(ctx, "causeway_unanswered", answered, nil)
	}
	if err == nil {
		d.Version = cmp.Or(m.Version, d.Version) // a question behind the reply goes on waiting
		err = s.list(ctx, d, agenda{}, slog.Default())
	}
	s.logNotListed(err)
	return m, writeErr
}

// unsyncedAtReply returns the ids of the messages that a node lacked when it stored the last reply of a person. Such a message can be
// older than the reply, if it was written at a cut-off site.
func (s *Session) unsyncedAtReply(ctx context.Context, messages []session.Message) (ids []string, _ error) {
	since := lastHumanReply(messages).Version
	for more := since != "" && hasBranches(messages); more; {
		var page struct {
			Changes  []session.Change `json:"changes"`
			Next     string           `json:"next"`
			CaughtUp bool             `json:"caught_up"`
		}
		query := url.Values{"since": {since}, "limit": {strconv.Itoa(pageSize)}, "missing": {"mark"}}
		if err := s.get(ctx, "/changes?"+query.Encode(), &page); err != nil {
			return nil, err
		}
		for _, c := range page.Changes {
			if c.Type == "message" && c.Message != nil {
				ids = append(ids, c.Message.ID)
			}
		}
		since, more = page.Next, !page.CaughtUp && len(page.Changes) > 0
	}
	return ids, nil
}

// SetWaiting puts the session on the waiting list, or takes it off. The reason is "handoff", "approval" or "failed".
// Call it for each question that waits: a reply at another site then leaves the session on the list.
// If the node refuses the label, that is logged once.
func (s *Session) SetWaiting(ctx context.Context, reason string, waits bool) (session.Document, error) {
	if !slices.Contains(waitingReasons, reason) {
		return session.Document{}, fmt.Errorf("reason is %q, want handoff, approval or failed", reason)
	}
	d, err := s.MarkedDocument(ctx)
	if err != nil {
		return d, err
	}
	return s.setWaiting(ctx, d, reason, waits, slog.Default())
}

// setWaiting returns d unless it has written the label. The node keeps the label if the customer has written since d.
func (s *Session) setWaiting(ctx context.Context, d session.Document, reason string, waits bool, log *slog.Logger) (session.Document, error) {
	label := "waiting." + reason
	if !waits && d.Labels[label] != "yes" {
		return d, nil
	}
	path, patch := "/labels", map[string]any{label: "yes"}
	if !waits {
		path, patch[label] = "/labels?seen="+url.QueryEscape(d.Version), nil
	}
	changed, err := s.patchLabels(ctx, path, patch)
	if isStored(err) {
		return changed, err
	}
	if !refusedWith(err, http.StatusForbidden, http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusRequestEntityTooLarge) {
		return d, err
	}
	if !s.client.warned.Swap(true) {
		log.Warn("the node refuses a label, so the waiting list is not kept", slog.String("label", label), slog.Any("error", err))
	}
	return d, nil
}

// refusedWith reports whether a node has refused a call with one of the statuses, although it has the session.
func refusedWith(err error, statuses ...int) bool {
	p, refused := errors.AsType[*Problem](err)
	return refused && slices.Contains(statuses, p.Status) && !gone(err)
}

// list gives the session the labels of the agenda.
func (s *Session) list(ctx context.Context, d session.Document, a agenda, log *slog.Logger) error {
	wanted := map[string]bool{"failed": a.failed, "handoff": a.handoff}
	for _, reason := range slices.Sorted(maps.Keys(wanted)) {
		if (d.Labels["waiting."+reason] == "yes") == wanted[reason] {
			continue
		}
		if _, err := s.setWaiting(ctx, d, reason, wanted[reason], log); err != nil {
			return err
		}
	}
	return nil
}

func (s *Session) listHandoff(ctx context.Context, d session.Document, waits bool) session.Document {
	d, err := s.setWaiting(ctx, d, "handoff", waits, slog.Default())
	s.logNotListed(err)
	return d
}

// logNotListed follows a takeover, hand-back or reply that is stored, so the caller must not repeat it.
// [Client.Serve] repairs the labels.
func (s *Session) logNotListed(err error) {
	if err != nil {
		slog.Warn("the waiting list was not updated", slog.String("session", s.ID), slog.Any("error", err))
	}
}
