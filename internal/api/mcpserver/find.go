package mcpserver

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

type (
	findIn struct {
		Space string `json:"space,omitempty" jsonschema:"group of conversations; default if absent"`
		State string `json:"state,omitempty" jsonschema:"initialized, active, paused or ended"`
		Label string `json:"label,omitempty" jsonschema:"a label that it has, as KEY=VALUE"`
		Words string `json:"words,omitempty" jsonschema:"words that the id must have; a whole id or KEY=VALUE is found at once"`
		Limit int    `json:"limit,omitempty" jsonschema:"at most so many, 20 if absent"`
		After string `json:"after,omitempty" jsonschema:"next of the last answer, to search on"`
	}
	found struct {
		Session  string            `json:"session"`
		State    string            `json:"state"`
		Messages int               `json:"messages"`
		Updated  time.Time         `json:"updated"`
		Labels   map[string]string `json:"labels,omitempty"`
	}
	findOut struct {
		Sessions []found `json:"sessions"`
		Next     string  `json:"next,omitempty" jsonschema:"older conversations were not searched yet: call again with this as after"`
	}
	// listed is what a search needs of a session's document.
	listed struct {
		ID        string            `json:"id"`
		State     string            `json:"state"`
		Count     int               `json:"message_count"`
		UpdatedAt time.Time         `json:"updated_at"`
		Labels    map[string]string `json:"labels"`
	}
)

const (
	defaultFound = 20
	foundAtOnce  = 100  // sessions in one page of the list
	maxSearched  = 2000 // sessions that one call looks at
	shortPage    = 500  // what a short page counts besides: the node has skipped many sessions for it
)

// find gives the session whose id the words are first, and then goes through a bounded part of the list. Words of the
// form KEY=VALUE are a label, if a session has that label.
func (n *node) find(ctx context.Context, _ *mcp.CallToolRequest, in findIn) (*mcp.CallToolResult, findOut, error) {
	out, limit := findOut{Sessions: []found{}}, cmp.Or(in.Limit, defaultFound)
	label, words := in.Label, strings.Fields(strings.ToLower(in.Words))
	if key, _, ok := strings.Cut(strings.TrimSpace(in.Words), "="); ok && key != "" {
		labelled, _, err := n.list(ctx, in, strings.TrimSpace(in.Words), "")
		if err != nil {
			return nil, out, err
		}
		if len(labelled) > 0 {
			label, words = strings.TrimSpace(in.Words), nil
		}
	}
	take := func(d listed) {
		if len(out.Sessions) < limit {
			out.Sessions = append(out.Sessions, found{d.ID, d.State, d.Count, d.UpdatedAt, d.Labels})
		}
	}
	exact, err := n.exactMatches(ctx, in)
	if err != nil {
		return nil, out, err
	}
	left := maxSearched
	if in.After == "" && len(exact) > 0 {
		left = foundAtOnce // the answer is probably there
		for _, d := range exact {
			take(d)
		}
	}
	for after := in.After; ; {
		page, next, err := n.list(ctx, in, label, after)
		if err != nil {
			return nil, out, err
		}
		for _, d := range page {
			if label == "" && service.HoldsOwnState(d.ID, d.Labels) {
				continue
			}
			if in.admits(d) && hasWords(strings.ToLower(d.ID), words) && !slices.ContainsFunc(exact, func(e listed) bool { return e.ID == d.ID }) {
				take(d)
			}
		}
		if after = next; next == "" || len(out.Sessions) >= limit {
			return nil, out, nil
		}
		if len(page) < foundAtOnce {
			left -= shortPage
		}
		if left -= len(page); left <= 0 {
			out.Next = next
			return nil, out, nil
		}
	}
}

// exactMatches gives the session whose id the words are, or none.
func (n *node) exactMatches(ctx context.Context, in findIn) ([]listed, error) {
	phrase := strings.TrimSpace(in.Words)
	if session.CheckSessionName(phrase) != nil {
		return nil, nil
	}
	var d listed
	err := n.call(ctx, http.MethodGet, where{phrase, in.Space}.path(""), url.Values{"missing": {"mark"}}, "", nil, &d)
	if err == nil && in.admits(d) {
		return []listed{d}, nil
	}
	if err == nil || isAbsent(err) || client.IsCode(err, "session_away") {
		return nil, nil
	}
	return nil, err
}

// admits reports whether a session has the state and the label that are searched.
func (in *findIn) admits(d listed) bool {
	return (in.State == "" || d.State == in.State) && (in.Label == "" || session.HasLabel(d.Labels, in.Label))
}

// list reads one page of the sessions in the state that is searched.
func (n *node) list(ctx context.Context, in findIn, label, after string) ([]listed, string, error) {
	var page struct {
		Sessions []listed `json:"sessions"`
		Next     string   `json:"next"`
	}
	query := url.Values{"limit": {strconv.Itoa(foundAtOnce)}}
	for name, v := range map[string]string{"state": in.State, "label": label, "after": after} {
		if v != "" {
			query.Set(name, v)
		}
	}
	path := "/v1/spaces/" + url.PathEscape(cmp.Or(in.Space, "default")) + "/sessions"
	err := n.call(ctx, http.MethodGet, path, query, "", nil, &page)
	return page.Sessions, page.Next, err
}

func hasWords(id string, words []string) bool {
	for _, w := range words {
		if !strings.Contains(id, w) {
			return false
		}
	}
	return true
}
