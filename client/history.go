package client

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/causeway-sync/causeway/session"
)

// mostChanges is the number of changes from which a history is read anew.
const mostChanges = 500

// History reads the last n messages in the session's order, or all if n is 0. The messages are the caller's to change.
// They have no Durability, and MissingFiles only if they are [session.Message.Incomplete].
//
// The client keeps what it has read, within [Client.HistoryBytes], and the next call asks a node only for the changes
// since. docs/reference/clients.md has the rules.
func (s *Session) History(ctx context.Context, n int) ([]session.Message, error) {
	if n < 0 {
		return nil, fmt.Errorf("history of the last %d messages: want 0 or more", n)
	}
	kept, path := s.client.histories, s.path("")
	var h *history
	if old := kept.get(path); old != nil && (old.whole || 0 < n && n <= len(old.messages)) {
		h = s.updated(ctx, old)
	}
	if h == nil {
		kept.drop(path)
		var err error
		if h, err = s.readHistory(ctx, n); err != nil {
			return nil, err
		}
	}
	kept.put(h, s.client.HistoryBytes)
	return h.copyLast(n), nil
}

// historyPage is a page of messages or of changes.
type historyPage struct {
	Messages []session.Message
	Changes  []session.Change
	Next     string
	Behind   bool
	CaughtUp bool `json:"caught_up"`

	node string
}

func (s *Session) historyPage(ctx context.Context, rest string, saw *seen, tries int) (historyPage, error) {
	call := s.call(http.MethodGet, rest+"&missing=mark")
	call.seen = saw
	got, err := s.client.do(ctx, call, tries)
	if err != nil {
		return historyPage{}, err
	}
	page := historyPage{node: got.node}
	err = got.decode(&page)
	return page, err
}

// readHistory reads pages from the end on. The version is that of the last message: a node that shows a message has
// all that its author had seen.
func (s *Session) readHistory(ctx context.Context, n int) (*history, error) {
	h := history{path: s.path("")}
	var messages []session.Message
	for end, saw := "tail=true", s.seen(); !h.whole && (n == 0 || len(messages) < n); {
		limit := pageSize
		if n > 0 {
			limit = min(limit, n-len(messages))
		}
		page, err := s.historyPage(ctx, "/messages?"+end+"&limit="+strconv.Itoa(limit), saw, s.client.Tries)
		if err != nil {
			return nil, err
		}
		if len(messages) == 0 && len(page.Messages) > 0 {
			h.node, h.version = page.node, page.Messages[len(page.Messages)-1].Version
		} else if page.node != h.node || saw.behind {
			h.node = ""
		}
		messages, h.whole = append(page.Messages, messages...), page.Next == ""
		end, saw = "before="+url.QueryEscape(page.Next), &seen{}
		if h.node != "" { // one address may stand for several nodes
			saw.version = h.version
		}
	}
	return h.with(messages), nil
}

// updated returns a history with the messages that were appended since. It returns nil if anything else may have
// happened, and after an error: reading anew reports the error if it matters.
//
// All three clients use these steps:
//  1. Fetch the changes since the history's version. Give up if the node is behind.
//  2. Skip changes of the context, texts, labels, state, expiry and tool ledger. Accept a message whose id is new and
//     whose version is that of its change. Give up at any other change.
//  3. Append the new messages if each has the previous one as its parent and is not older, and none has the role tool.
//  4. Otherwise, or if there is no new message, read the end of the session. Give up unless it consists of the last
//     known message and the new ones.
func (s *Session) updated(ctx context.Context, old *history) *history {
	ask := func(rest string) (historyPage, bool) {
		page, err := s.historyPage(ctx, rest, s.seen(), len(s.client.nodes))
		return page, err == nil && !page.Behind && page.node == old.node
	}
	h := *old
	var changes []session.Change
	for more := true; more; {
		page, ok := ask("/changes?since=" + url.QueryEscape(h.version) + "&limit=" + strconv.Itoa(mostChanges))
		if changes = append(changes, page.Changes...); !ok || len(changes) >= mostChanges {
			return nil
		}
		h.version, more = page.Next, !page.CaughtUp && len(page.Changes) > 0
	}
	added, ok := appended(old.messages, changes)
	if !ok {
		return nil
	}
	end := slices.Concat(old.messages[len(old.messages)-1:], added)
	if !surelyLast(end) {
		page, ok := ask("/messages?tail=true&limit=" + strconv.Itoa(len(end)))
		same := func(a, b session.Message) bool { return a.ID == b.ID && a.Version == b.Version }
		if !ok || !slices.EqualFunc(page.Messages, end, same) {
			return nil
		}
		added = page.Messages[1:]
	}
	return h.with(added)
}

// appended gives the new messages among changes. ok is false if a change may have altered or moved a known message.
func appended(known []session.Message, changes []session.Change) (added []session.Message, ok bool) {
	for _, c := range changes {
		switch c.Type {
		case "context", "adjust", "text", "labels", "claim", "complete", "transition", "expiry", session.ChangeReplaced:
			continue
		}
		// The two versions are equal if the author had seen all earlier changes.
		if c.Type != "message" || c.Message == nil || c.Message.Version != c.Version {
			return nil, false
		}
		again := func(m session.Message) bool { return m.ID == c.Message.ID }
		if slices.ContainsFunc(known, again) || slices.ContainsFunc(added, again) {
			return nil, false
		}
		added = append(added, *c.Message)
	}
	return added, true
}

// surelyLast reports whether the last known message and the new ones must be the end of the session. Without a new
// message nothing is sure, because a node also lists no changes of a session that it has forgotten.
func surelyLast(end []session.Message) bool {
	for i, m := range end {
		if m.Role == "tool" || i > 0 && (m.Parent != end[i-1].ID || m.At.Before(end[i-1].At)) { // results move to their calls
			return false
		}
	}
	return len(end) > 1
}
