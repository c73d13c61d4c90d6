package mcpserver

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
)

const scheme = "causeway://"

func (n *node) addResources(s *mcp.Server) {
	s.AddResourceTemplate(&mcp.ResourceTemplate{
		Name: "session", Title: "A conversation", URITemplate: scheme + "{space}/{session}", MIMEType: "application/json",
		Description: "The messages and the context of a conversation",
	}, n.readResource)
	s.AddResourceTemplate(&mcp.ResourceTemplate{
		Name: "text", Title: "A shared text", URITemplate: scheme + "{space}/{session}/texts/{name}", MIMEType: "text/plain",
		Description: "A text that several people and agents write in a conversation",
	}, n.readResource)
	s.AddPrompt(&mcp.Prompt{
		Name: "continue_session", Title: "Go on with a conversation", Description: "The last turns of a conversation",
		Arguments: []*mcp.PromptArgument{{Name: "session", Required: true}, {Name: "space"}},
	}, n.prompt)
}

func (n *node) readResource(ctx context.Context, r *mcp.ReadResourceRequest) (*mcp.ReadResourceResult, error) {
	uri := r.Params.URI
	parts := strings.Split(strings.TrimPrefix(uri, scheme), "/")
	for i := range parts {
		var err error
		if parts[i], err = url.PathUnescape(parts[i]); err != nil {
			return nil, mcp.ResourceNotFoundError(uri)
		}
	}
	switch {
	case len(parts) == 2:
		at := where{Space: parts[0], Session: parts[1]}
		var doc json.RawMessage
		var page map[string]any
		err := n.call(ctx, http.MethodGet, at.path(markMissing), nil, "", nil, &doc)
		if err == nil {
			err = n.call(ctx, http.MethodGet, at.path("/messages"), url.Values{"tail": {"true"}}, "", nil, &page)
		}
		if err != nil {
			return nil, absent(err, uri)
		}
		if messages, ok := page["messages"].([]any); ok {
			page["messages"] = slices.DeleteFunc(messages, isClosing)
		}
		b, err := json.Marshal(map[string]any{"session": doc, "page": page})
		return &mcp.ReadResourceResult{Contents: []*mcp.ResourceContents{{URI: uri, MIMEType: "application/json", Text: string(b)}}}, err
	case len(parts) == 4 && parts[2] == "texts":
		at := where{Space: parts[0], Session: parts[1]}
		var t struct {
			Text string `json:"text"`
		}
		if err := n.call(ctx, http.MethodGet, at.path("/texts/"+url.PathEscape(parts[3])), nil, "", nil, &t); err != nil {
			return nil, absent(err, uri)
		}
		return &mcp.ReadResourceResult{Contents: []*mcp.ResourceContents{{URI: uri, MIMEType: "text/plain", Text: t.Text}}}, nil
	}
	return nil, mcp.ResourceNotFoundError(uri)
}

// isClosing reports whether a decoded message only keeps the status of a response.
func isClosing(message any) bool {
	fields, _ := message.(map[string]any)
	id, _ := fields["id"].(string)
	return said.Hidden(id)
}

// absent says in the words of the protocol that there is no such thing.
func absent(err error, uri string) error {
	if isAbsent(err) {
		return mcp.ResourceNotFoundError(uri)
	}
	return err
}

// isAbsent reports whether the API has answered that there is no such thing.
func isAbsent(err error) bool {
	return client.IsCode(err, "session_not_found", "session_erased", "session_expired", "space_not_found", "text_not_found", "bad_name")
}

func (n *node) prompt(ctx context.Context, r *mcp.GetPromptRequest) (*mcp.GetPromptResult, error) {
	at := where{Session: r.Params.Arguments["session"], Space: r.Params.Arguments["space"]}
	var page struct {
		Messages []session.Message `json:"messages"`
	}
	if err := n.call(ctx, http.MethodGet, at.path("/messages"), lastTurns(defaultTokens), "", nil, &page); err != nil {
		return nil, err
	}
	out := &mcp.GetPromptResult{Description: "The last turns of " + at.Session}
	for i := range page.Messages {
		m, role := &page.Messages[i], mcp.Role(modelapi.User)
		if m.Role == modelapi.Assistant { // the protocol knows these two
			role = modelapi.Assistant
		}
		out.Messages = append(out.Messages, &mcp.PromptMessage{Role: role, Content: &mcp.TextContent{Text: said.Of(m).Text()}})
	}
	return out, nil
}

// lastTurns is the query for the end of a conversation, as a model is told it.
func lastTurns(tokens int) url.Values {
	return url.Values{"view": {"model"}, "for": {"openai"}, "files": {"named"}, "tokens": {strconv.Itoa(tokens)}}
}
