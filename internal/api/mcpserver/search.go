package mcpserver

import (
	"cmp"
	"context"
	"net/http"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/causeway-sync/causeway/client"
)

type (
	// searchIn is the body of a search, and its space.
	searchIn struct {
		Query   string   `json:"query" jsonschema:"up to 64 words, found also within longer words, but not by meaning; double quotes make a phrase"`
		Space   string   `json:"space,omitempty" jsonschema:"group of conversations; default if absent"`
		Match   string   `json:"match,omitempty" jsonschema:"any (if absent): one word is enough; all: each word occurs in the conversation"`
		Order   string   `json:"order,omitempty" jsonschema:"relevance (if absent) or recent"`
		Label   string   `json:"label,omitempty" jsonschema:"only conversations with this label, as KEY=VALUE"`
		Session string   `json:"session,omitempty" jsonschema:"only the conversation with this id"`
		Roles   []string `json:"roles,omitempty" jsonschema:"only messages with one of these roles, such as user, assistant or tool"`
		From    string   `json:"from,omitempty" jsonschema:"only messages of this time or later, like 2030-01-31T12:00:00Z"`
		Until   string   `json:"until,omitempty" jsonschema:"only messages of this time or earlier"`
		Around  int      `json:"around,omitempty" jsonschema:"0 to 5 neighbouring messages on each side of a hit"`
		Limit   int      `json:"limit,omitempty" jsonschema:"at most so many hits, up to 100; 20 if absent"`
		After   string   `json:"after,omitempty" jsonschema:"with the order recent: next of the last answer, to search on"`
	}
	searchOut struct {
		Hits     []client.SearchHit `json:"hits"`
		Next     string             `json:"next,omitempty" jsonschema:"there may be more: make the same call with this as after"`
		Complete bool               `json:"complete" jsonschema:"false: some text was not searched, so there may be other matches"`
		Omitted  []string           `json:"omitted,omitempty" jsonschema:"why: budget (use next, label or from), history_away, file_away, large, behind or record_damaged"`
	}
)

// search defaults to any and relevance, because models write whole questions.
func (n *node) search(ctx context.Context, _ *mcp.CallToolRequest, in searchIn) (*mcp.CallToolResult, searchOut, error) {
	path := client.Path(cmp.Or(in.Space, "default"), "", "/search")
	in.Space, in.Match, in.Order = "", cmp.Or(in.Match, "any"), cmp.Or(in.Order, "relevance")
	var out searchOut
	err := n.call(ctx, http.MethodPost, path, nil, "", in, &out)
	return nil, out, err
}
