package client

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// SearchQuery says what [Client.Search] looks for. Only Query is required. docs/develop/search.md has the rules.
type SearchQuery struct {
	Query   string    `json:"query"`             // up to 64 terms; double quotes make a phrase
	Match   string    `json:"match,omitempty"`   // "all" (default): each term occurs in the session; or "any"
	Order   string    `json:"order,omitempty"`   // "recent" (default), or "relevance", which has one page
	Label   string    `json:"label,omitempty"`   // only sessions with this key=value
	Session string    `json:"session,omitempty"` // only this session
	Roles   []string  `json:"roles,omitempty"`   // only messages with one of these roles
	From    time.Time `json:"from,omitzero"`     // only messages of this time or later
	Until   time.Time `json:"until,omitzero"`    // only messages of this time or earlier
	Around  int       `json:"around,omitempty"`  // 0 to 5 neighbouring messages on each side of a hit
	Limit   int       `json:"limit,omitempty"`   // hits in a page: 20 by default, at most 100
	After   string    `json:"after,omitempty"`   // Next of the page before

	ExceptRoles []string `json:"except_roles,omitempty"` // no messages with one of these roles
}

// SearchPage is the answer to [Client.Search].
type SearchPage struct {
	Hits     []SearchHit `json:"hits"`
	Next     string      `json:"next,omitempty"`    // empty at the end; a page before the end may have no hits
	Complete bool        `json:"complete"`          // nothing was omitted
	Omitted  []string    `json:"omitted,omitempty"` // why text was not searched, such as "history_away"
}

// SearchHit is a message that has a term of the query.
type SearchHit struct {
	Session string            `json:"session"`
	Message string            `json:"message,omitempty"` // empty for a tool's result that no message has asked for
	Role    string            `json:"role"`
	At      time.Time         `json:"at"`
	Score   float64           `json:"score"`
	Snippet string            `json:"snippet"` // as it was written: escape it for HTML and terminals
	Ranges  [][2]int          `json:"ranges"`  // each match r is []rune(Snippet)[r[0]:r[1]]
	Before  []SearchNeighbour `json:"before,omitempty"`
	After   []SearchNeighbour `json:"after,omitempty"`
}

// SearchNeighbour is a message beside a hit.
type SearchNeighbour struct {
	Message string    `json:"message"`
	Role    string    `json:"role"`
	At      time.Time `json:"at"`
	Text    string    `json:"text"` // the first 500 characters
}

// Search finds text in the messages of a space, and returns one page. It retries and fails over like [Client.Do].
// A node answers for what it holds, so after a failover a write to the former node may be missing.
func (c *Client) Search(ctx context.Context, space string, q SearchQuery) (page SearchPage, err error) {
	body, err := rawjson.Marshal(q)
	if err == nil {
		err = c.Do(ctx, Call{Method: http.MethodPost, Path: Path(cmp.Or(space, c.Space), "", "/search"), Body: body}, &page)
	}
	return page, err
}
