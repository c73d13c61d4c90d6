// Package mcpserver lets agents use conversations as their memory, over the Model Context
// Protocol. Its tools are calls of the HTTP API: the same permissions hold.
package mcpserver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/run/process"
)

// API is the HTTP API of a node, such as an [Outside].
type API interface {
	Do(ctx context.Context, call client.Call, answer any) error
	PutFile(ctx context.Context, space, session string, content []byte) (client.File, error)
	ReadFile(ctx context.Context, space, session, id string) ([]byte, error)
}

// Serve serves one agent over in and out until it leaves.
func Serve(ctx context.Context, api API, in io.ReadCloser, out io.WriteCloser) error {
	return newServer(api).Run(ctx, &mcp.IOTransport{Reader: in, Writer: out})
}

// node is whose API the tools call.
type node struct{ api API }

func newServer(api API) *mcp.Server {
	s := mcp.NewServer(&mcp.Implementation{Name: "causeway", Title: "Causeway", Version: process.Version()}, &mcp.ServerOptions{
		Capabilities: &mcp.ServerCapabilities{},
		Instructions: "Conversations that last. Pass the same session id again to go on with one: here, at another site, or after a restart.",
	})
	n := &node{api}
	n.addTools(s)
	n.addResources(s)
	return s
}

// call asks the API. path has escaped names; body and answer are JSON, either may be nil.
func (n *node) call(ctx context.Context, method, path string, query url.Values, key string, body, answer any) error {
	c := client.Call{Method: method, Path: path, Key: key}
	if len(query) > 0 {
		c.Path += "?" + query.Encode()
	}
	return n.send(ctx, c, body, answer)
}

// send makes a call with body as its JSON, and decodes the answer.
func (n *node) send(ctx context.Context, c client.Call, body, answer any) error {
	if body != nil {
		var err error
		if c.Body, err = json.Marshal(body); err != nil {
			return fmt.Errorf("encode the request: %w", err)
		}
	}
	if answer == nil {
		return coded(n.api.Do(ctx, c, nil))
	}
	var text json.RawMessage
	if err := n.api.Do(ctx, c, &text); err != nil {
		return coded(err)
	}
	return decodeExact(text, answer)
}

// coded puts the code of a refusal first: models go by it.
func coded(err error) error {
	if p, ok := errors.AsType[*client.Problem](err); ok {
		return fmt.Errorf("%s: %w", p.Code, err)
	}
	return err
}
