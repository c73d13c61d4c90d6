package mcpserver

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/api/httpapi"
)

// Handler serves agents over HTTP at the node whose API as gives; see [httpapi.Agents]. Any
// node may answer any request.
func Handler(maxBody int64, as func(r *http.Request) httpapi.Caller) http.Handler {
	return mcp.NewStreamableHTTPHandler(func(r *http.Request) *mcp.Server { return newServer(inside(as(r))) },
		&mcp.StreamableHTTPOptions{
			Stateless: true, JSONResponse: true, MaxRequestBodyBytes: maxBody,
			DisableLocalhostProtection: true, // the API has checked the Host header, and knows the names of proxies
		})
}

// inside calls the API in the process that serves it.
type inside httpapi.Caller

func problemOf(status int, text []byte) error {
	p := &client.Problem{}
	if err := json.Unmarshal(text, p); err != nil {
		return fmt.Errorf("answer %d: %w", status, err)
	}
	return p
}

// Do implements [API].
func (i inside) Do(ctx context.Context, call client.Call, answer any) error {
	reply, err := i(ctx, call.Method, call.Path, call.Key, call.Body)
	if err != nil {
		return err
	}
	if reply.Status >= http.StatusBadRequest {
		return problemOf(reply.Status, reply.Body)
	}
	if call.Replayed != nil {
		*call.Replayed = reply.Replayed
	}
	if answer == nil {
		return nil
	}
	return json.Unmarshal(reply.Body, answer)
}
