package client

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"time"
)

// Memory is a message that is pinned for its person. docs/develop/people-who-move.md has the rules.
type Memory struct {
	ID     string `json:"id"`
	Text   string `json:"text"`
	Source struct {
		Session string    `json:"session"`
		Message string    `json:"message"`
		Role    string    `json:"role"`
		At      time.Time `json:"at"`
	} `json:"source"`
	LeftOut bool `json:"left_out,omitempty"` // the model does not get it, because her memories exceed the limit
}

// Remember pins a message for its person: the model gets it in her other conversations in the space.
func (s *Session) Remember(ctx context.Context, message string) (m Memory, err error) {
	err = s.write(ctx, "/memories", map[string]string{"message": message}, &m)
	return m, err
}

// Memories lists the memories of a person in a space, oldest first. An empty user stands for the subject of the token.
func (c *Client) Memories(ctx context.Context, space, user string) ([]Memory, error) {
	var list struct{ Memories []Memory }
	err := c.Do(ctx, Call{Method: http.MethodGet, Path: Path(cmp.Or(space, c.Space), "", "/memories"+queryOf("user", user))}, &list)
	return list.Memories, err
}

// Forget removes a memory of a person. Its message stays.
func (c *Client) Forget(ctx context.Context, space, user, memory string) error {
	path := Path(cmp.Or(space, c.Space), "", "/memories/"+url.PathEscape(memory)+queryOf("user", user))
	return c.Do(ctx, Call{Method: http.MethodDelete, Path: path, Actor: c.Actor}, nil)
}

// EndVisit has the edge delete its copy of a space as soon as the core has all of it. It reports whether the copy was deleted
// within wait. If not, the edge deletes it later.
func (c *Client) EndVisit(ctx context.Context, space string, wait time.Duration) (deleted bool, err error) {
	var state struct{ Deleted bool }
	err = c.Do(ctx, Call{Method: http.MethodDelete, Path: Path(space, "", "/visit"+queryOf("wait", wait.String()))}, &state)
	return state.Deleted, err
}

// SiteCopy says whether an edge has a write.
type SiteCopy struct {
	Node  string `json:"node"`
	Site  string `json:"site,omitempty"`
	State string `json:"state"` // "stored", "not_yet" or "unknown"
}

// SitesQuery says what [Session.Sites] asks about. All may be left out.
type SitesQuery struct {
	Version string        // such as that of a message; default: all writes so far
	Site    string        // only the edge of this name
	Wait    time.Duration // until each edge that is asked about has the version
}

// Sites asks a core node which edges have the writes of the session.
func (s *Session) Sites(ctx context.Context, q SitesQuery) ([]SiteCopy, error) {
	var status struct{ Sites []SiteCopy }
	err := s.get(ctx, "/status"+queryOf("version", q.Version, "site", q.Site, "wait", q.Wait.String()), &status)
	return status.Sites, err
}

// queryOf returns "?" and the pairs of a name and a value, without those whose value is empty.
func queryOf(pairs ...string) string {
	query := url.Values{}
	for pair := range slices.Chunk(pairs, 2) {
		if pair[1] != "" {
			query.Set(pair[0], pair[1])
		}
	}
	return "?" + query.Encode()
}
