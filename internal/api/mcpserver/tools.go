package mcpserver

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/session"
)

// where names a session, as most tools want it.
type where struct {
	Session string `json:"session" jsonschema:"id of the conversation, the same each time: up to 120 English letters, digits and .:_- or up to 36 bytes of any text"`
	Space   string `json:"space,omitempty" jsonschema:"group of conversations; default if absent"`
}

func (w where) path(rest string) string {
	return "/v1/spaces/" + url.PathEscape(cmp.Or(w.Space, "default")) + "/sessions/" + url.PathEscape(w.Session) + rest
}

type (
	readIn struct {
		where
		Tokens int `json:"tokens,omitempty" jsonschema:"at most about so many tokens, whole turns from the end; 8000 if absent"`
	}
	readOut struct {
		Messages []any  `json:"messages" jsonschema:"the oldest first, as a model is told them"`
		Tokens   int    `json:"tokens"`
		Before   string `json:"before,omitempty" jsonschema:"there are earlier messages"`

		MissingFiles []string `json:"missing_files,omitempty" jsonschema:"some content has not arrived yet, and a text says so in its place; read again later"`
	}
	appendIn struct {
		where
		Role string `json:"role,omitempty" jsonschema:"user, assistant or system; assistant if absent"`
		Text string `json:"text" jsonschema:"what is said"`
		Key  string `json:"key,omitempty" jsonschema:"any text: the same call with the same key again has no further effect"`
	}
	appendOut struct {
		Message string `json:"message" jsonschema:"its id"`
		Version string `json:"version" jsonschema:"for since of wait_for_message"`
	}
	rememberIn struct {
		where
		Words string `json:"words" jsonschema:"a few words copied exactly from the user's message; the whole message is kept"`
	}
	rememberOut struct {
		Text string `json:"text" jsonschema:"what is remembered"`
	}
	contextOut struct {
		Context map[string]any `json:"context"`
		Version string         `json:"version"`

		MissingFiles []string `json:"missing_files,omitempty" jsonschema:"some content has not arrived yet, and a text says so in its place; read again later"`
	}
	updateIn struct {
		where
		Changes map[string]any `json:"changes" jsonschema:"members to write; null takes one away (JSON merge patch)"`
	}
	claimIn struct {
		where
		Task string `json:"task" jsonschema:"a name for what is to be done once, such as refund-4711; for a tool call of the conversation, its id"`
		By   string `json:"by" jsonschema:"who does it: a name of your own, the same after a restart"`
	}
	claimOut struct {
		Yours     bool   `json:"yours" jsonschema:"do it, then call complete_tool; else do not"`
		Again     bool   `json:"again,omitempty" jsonschema:"it was claimed under your name before, and may have been done; find that out before you do it or call complete_tool"`
		Status    string `json:"status" jsonschema:"claimed or done; waiting, refused or ended if an approval keeps you from doing it"`
		Claim     string `json:"claim,omitempty" jsonschema:"for complete_tool"`
		Why       string `json:"why,omitempty" jsonschema:"if staff have refused, with their reason"`
		Arguments any    `json:"arguments,omitempty" jsonschema:"what staff have approved; do it only with these"`
		Result    any    `json:"result,omitempty" jsonschema:"what came of it, if it is done"`
	}
	completeIn struct {
		where
		Claim  string `json:"claim" jsonschema:"from claim_tool"`
		Result any    `json:"result" jsonschema:"what came of it"`
		Failed bool   `json:"failed,omitempty"`
	}
	completeOut struct {
		Status string `json:"status"`
	}
	waitIn struct {
		where
		Since   string `json:"since,omitempty" jsonschema:"version of an earlier answer; absent: messages from now on"`
		Seconds int    `json:"seconds,omitempty" jsonschema:"how long to wait, at most 25"`
	}
	waitOut struct {
		Messages []any  `json:"messages" jsonschema:"none: nobody wrote; call again"`
		Version  string `json:"version" jsonschema:"for since"`
	}
)

// markMissing is the query with which a session is read although a large value of its context is missing.
const markMissing = "?missing=mark"

// Bounds of the tools.
const (
	defaultTokens = 8000
	maxWait       = 25 // seconds: clients give up after 30
)

func (n *node) addTools(s *mcp.Server) {
	no := false
	reads := func(title string) *mcp.ToolAnnotations {
		return &mcp.ToolAnnotations{Title: title, ReadOnlyHint: true, OpenWorldHint: &no}
	}
	writes := func(title string, again bool) *mcp.ToolAnnotations {
		return &mcp.ToolAnnotations{Title: title, IdempotentHint: again, DestructiveHint: &no, OpenWorldHint: &no}
	}
	addTool(s, &mcp.Tool{Name: "find_sessions", Annotations: reads("Find conversations"),
		Description: "List conversations, the latest first."}, n.find)
	addTool(s, &mcp.Tool{Name: "search_messages", Annotations: reads("Search messages"),
		Description: "Find what was said in past conversations, by words or a question. The best matches come first."}, n.search)
	addTool(s, &mcp.Tool{Name: "read_session", Annotations: reads("Read a conversation"),
		Description: "Read the last turns of a conversation."}, n.read)
	addTool(s, &mcp.Tool{Name: "append_message", Annotations: writes("Say something", false),
		Description: "Add a message to a conversation. An id that is new, erased or expired begins a new one."}, n.append)
	addTool(s, &mcp.Tool{Name: "read_context", Annotations: reads("Read what is known"),
		Description: "Read the facts that are kept beside the messages of a conversation."}, n.readContext)
	addTool(s, &mcp.Tool{Name: "update_context", Annotations: writes("Note what is known", true),
		Description: "Write facts beside the messages of a conversation, such as a name or a preference."}, n.updateContext)
	addTool(s, &mcp.Tool{Name: "remember_message", Annotations: writes("Remember what the user said", true),
		Description: "Keep one of the user's messages for the user's later conversations, such as an allergy or a lasting preference."}, n.remember)
	addTool(s, &mcp.Tool{Name: "store_file", Annotations: writes("Keep a file", true),
		Description: "Keep a picture, a document or a long result of up to 10 MiB in a conversation, which names it then."}, n.store)
	addTool(s, &mcp.Tool{Name: "read_file", Annotations: reads("Read a file"),
		Description: "Read a file of up to 10 MiB that a message of the conversation names: its id begins with sha256-."}, n.readFile)
	addTool(s, &mcp.Tool{Name: "claim_tool", Annotations: writes("Claim a task", true),
		Description: "Ask whether to do something that must happen once, before doing it: a payment, an order, an e-mail."}, n.claim)
	addTool(s, &mcp.Tool{Name: "complete_tool", Annotations: writes("Say what came of a task", true),
		Description: "Say what came of a task that was claimed."}, n.complete)
	addTool(s, &mcp.Tool{Name: "wait_for_message", Annotations: reads("Wait for an answer"),
		Description: "Wait until somebody writes to a conversation."}, n.wait)
}

func (n *node) read(ctx context.Context, _ *mcp.CallToolRequest, in readIn) (*mcp.CallToolResult, readOut, error) {
	query := lastTurns(cmp.Or(in.Tokens, defaultTokens))
	var page struct {
		Messages []any  `json:"messages"`
		Tokens   int    `json:"tokens"`
		Next     string `json:"next"`

		MissingFiles []string `json:"missing_files,omitempty"`
	}
	err := n.call(ctx, http.MethodGet, in.path("/messages"), query, "", nil, &page)
	return nil, readOut{append([]any{}, page.Messages...), page.Tokens, page.Next, page.MissingFiles}, err
}

func (n *node) append(ctx context.Context, _ *mcp.CallToolRequest, in appendIn) (*mcp.CallToolResult, appendOut, error) {
	var m struct {
		ID      string `json:"id"`
		Version string `json:"version"`
	}
	err := n.opening(ctx, in.where, func() error {
		message := map[string]any{"role": cmp.Or(in.Role, "assistant"), "content": in.Text}
		return n.call(ctx, http.MethodPost, in.path("/messages"), nil, idempotencyKey(in.Key), message, &m)
	})
	return nil, appendOut{m.ID, m.Version}, err
}

func (n *node) remember(ctx context.Context, _ *mcp.CallToolRequest, in rememberIn) (*mcp.CallToolResult, rememberOut, error) {
	var out rememberOut
	err := n.call(ctx, http.MethodPost, in.path("/memories"), nil, "", map[string]string{"words": in.Words}, &out)
	return nil, out, err
}

// idempotencyKey returns a text as it is if the header Idempotency-Key can carry it, and else its hash.
func idempotencyKey(text string) string {
	unprintable := func(r rune) bool { return r < ' ' || r > '~' }
	if len(text) <= session.MaxKeyBytes && !strings.ContainsFunc(text, unprintable) && text == strings.Trim(text, ` "`) {
		return text
	}
	return fmt.Sprintf("mcp:%x", sha256.Sum256([]byte(text)))
}

// opening makes a write. If the conversation does not exist, or was erased or has expired, it begins a
// new one under the id and writes again.
func (n *node) opening(ctx context.Context, at where, write func() error) error {
	err := write()
	if !client.IsCode(err, "session_not_found", "session_erased", "session_expired") {
		return err
	}
	if err := n.open(ctx, at); err != nil {
		return err
	}
	return write()
}

// open begins a conversation, unless somebody else just has.
func (n *node) open(ctx context.Context, at where) error {
	path := "/v1/spaces/" + url.PathEscape(cmp.Or(at.Space, "default")) + "/sessions"
	err := n.call(ctx, http.MethodPost, path, nil, "", map[string]any{"id": at.Session}, nil)
	if client.IsCode(err, "session_exists") {
		return nil
	}
	return err
}

func (n *node) readContext(ctx context.Context, _ *mcp.CallToolRequest, in where) (*mcp.CallToolResult, contextOut, error) {
	var d contextOut
	err := n.call(ctx, http.MethodGet, in.path(markMissing), nil, "", nil, &d)
	return nil, d, err
}

func (n *node) updateContext(ctx context.Context, _ *mcp.CallToolRequest, in updateIn) (*mcp.CallToolResult, contextOut, error) {
	var d contextOut
	err := n.opening(ctx, in.where, func() error { return n.call(ctx, http.MethodPatch, in.path("/context"), nil, "", in.Changes, &d) })
	return nil, d, err
}

func (n *node) claim(ctx context.Context, _ *mcp.CallToolRequest, in claimIn) (*mcp.CallToolResult, claimOut, error) {
	// Any call of a tool with the same arguments is one.
	body := map[string]any{"by": in.By, "tool": session.TaskTool, "arguments": map[string]string{"task": in.Task}}
	var t tool
	var again bool
	call := client.Call{Method: http.MethodPost, Path: in.path("/tools/-/claim"), Replayed: &again}
	err := n.opening(ctx, in.where, func() error { return n.send(ctx, call, body, &t) })
	if p, ok := errors.AsType[*client.Problem](err); ok && claimStatuses[p.Code] != "" {
		out := claimOut{Status: claimStatuses[p.Code]}
		if p.Code == "approval_refused" {
			out.Why = p.Detail
		}
		return nil, out, nil
	}
	// Models at two sites may well choose the same name, so only the first claim under a name gets the task.
	open := err == nil && t.Status == "claimed"
	return nil, claimOut{Yours: open && !again, Again: open && again, Status: t.Status, Claim: t.Claim.ID, Arguments: t.Arguments, Result: t.Result}, err
}

// claimStatuses has the status for each refusal of a claim that is an answer, and no error.
var claimStatuses = map[string]string{
	"tool_claimed": "claimed", "approval_waits": "waiting", "approval_refused": "refused", "approval_ended": "ended",
}

type tool struct {
	Status string `json:"status"`
	Claim  struct {
		ID string `json:"id"`
	} `json:"claim"`
	Result    any `json:"result"`
	Arguments any `json:"arguments"`
}

func (n *node) complete(ctx context.Context, _ *mcp.CallToolRequest, in completeIn) (*mcp.CallToolResult, completeOut, error) {
	body := map[string]any{"claim": in.Claim, "result": in.Result}
	if in.Failed {
		body["failed"] = true
	}
	var t tool
	err := n.call(ctx, http.MethodPost, in.path("/tools/-/complete"), nil, "", body, &t)
	return nil, completeOut{t.Status}, err
}

func (n *node) wait(ctx context.Context, _ *mcp.CallToolRequest, in waitIn) (*mcp.CallToolResult, waitOut, error) {
	out := waitOut{Messages: []any{}, Version: in.Since}
	if out.Version == "" {
		var d contextOut
		if err := n.call(ctx, http.MethodGet, in.path(markMissing), nil, "", nil, &d); err != nil {
			return nil, out, err
		}
		out.Version = d.Version
	}
	end := time.Now().Add(time.Duration(min(cmp.Or(in.Seconds, maxWait), maxWait)) * time.Second)
	for len(out.Messages) == 0 && time.Now().Before(end) {
		var page struct {
			Changes []struct {
				Type    string          `json:"type"`
				Message json.RawMessage `json:"message"`
			} `json:"changes"`
			Next string `json:"next"`
		}
		query := url.Values{"since": {out.Version}, "wait": {time.Until(end).Round(time.Millisecond).String()}}
		if err := n.call(ctx, http.MethodGet, in.path("/changes"), query, "", nil, &page); err != nil {
			return nil, out, err
		}
		out.Version = page.Next
		for _, c := range page.Changes {
			if c.Type == "message" {
				var m any
				if err := decodeExact(c.Message, &m); err != nil {
					return nil, out, err
				}
				if !isClosing(m) {
					out.Messages = append(out.Messages, m)
				}
			}
		}
	}
	return nil, out, nil
}
