package mcpserver

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/service"
)

// Outside is the API of nodes as a program elsewhere calls it.
type Outside struct{ *client.Client }

// PutFile implements [API].
func (o Outside) PutFile(ctx context.Context, space, session string, content []byte) (client.File, error) {
	return o.Session(space, session).PutFile(ctx, bytes.NewReader(content))
}

// ReadFile implements [API].
func (o Outside) ReadFile(ctx context.Context, space, session, id string) ([]byte, error) {
	r, err := o.Session(space, session).OpenFile(ctx, id)
	if err != nil {
		return nil, err
	}
	content, err := io.ReadAll(io.LimitReader(r, mostFile+1))
	return content, errors.Join(err, r.Close())
}

// PutFile implements [API].
func (i inside) PutFile(ctx context.Context, space, session string, content []byte) (f client.File, err error) {
	return f, i.Do(ctx, client.Call{Method: http.MethodPost, Path: client.Path(space, session, "/files"), Body: content}, &f)
}

// ReadFile implements [API].
func (i inside) ReadFile(ctx context.Context, space, session, id string) ([]byte, error) {
	reply, err := i(ctx, http.MethodGet, client.Path(space, session, "/files/"+url.PathEscape(id)), "", nil)
	if err == nil && reply.Status >= http.StatusBadRequest {
		err = problemOf(reply.Status, reply.Body)
	}
	return reply.Body, err
}

type (
	putIn struct {
		where
		Name string `json:"name" jsonschema:"what the file is called, such as report.txt"`
		Text string `json:"text,omitempty" jsonschema:"its content, if that is text"`
		Data string `json:"data,omitempty" jsonschema:"its content in base64, if it is not text; give text or data, not both"`
	}
	putOut struct {
		File string `json:"file" jsonschema:"id of the file, for read_file"`
		Size int64  `json:"size"`
	}
	fileIn struct {
		where
		File string `json:"file" jsonschema:"id of the file: sha256-…"`
		From int    `json:"from,omitempty" jsonschema:"of a text: the character to begin with"`
	}
)

// Bounds of what an agent is given of a file.
const (
	mostFile = 10 << 20 // in base64 it fits the 16 MiB of a request or a result
	mostText = 30_000   // characters at a time
)

var errFileSize = fmt.Errorf("too_large: the file has more than %d MiB, the limit of store_file and read_file; use the HTTP API", mostFile>>20)

// content returns the bytes of the file. Models write base64 in either alphabet, with or without
// padding and line breaks, and as a data URL.
func (in *putIn) content() ([]byte, error) {
	if in.Data == "" {
		return []byte(in.Text), nil
	}
	if in.Text != "" {
		return nil, errors.New("give text or data, not both")
	}
	data := in.Data
	if head, rest, ok := strings.Cut(data, ";base64,"); ok && strings.HasPrefix(head, "data:") {
		data = rest
	}
	data = strings.TrimRight(strings.NewReplacer("-", "+", "_", "/").Replace(data), "=\r\n")
	content, err := base64.RawStdEncoding.DecodeString(data)
	if err != nil {
		return nil, fmt.Errorf("data is no base64: %w", err)
	}
	return content, nil
}

func (n *node) store(ctx context.Context, _ *mcp.CallToolRequest, in putIn) (*mcp.CallToolResult, putOut, error) {
	content, err := in.content()
	if err != nil {
		return nil, putOut{}, err
	}
	if len(content) > mostFile {
		return nil, putOut{}, errFileSize
	}
	var f client.File
	err = n.opening(ctx, in.where, func() (err error) {
		f, err = n.api.PutFile(ctx, cmp.Or(in.Space, "default"), in.Session, content)
		return coded(err)
	})
	if err != nil {
		return nil, putOut{}, err
	}
	message := map[string]any{"role": "assistant", "content": []any{f.Part(in.Name)}}
	// The key has the name too: the same content may be stored under several names.
	err = n.call(ctx, http.MethodPost, in.path("/messages"), nil, idempotencyKey("file:"+f.ID+":"+in.Name), message, nil)
	return nil, putOut{f.ID, f.Size}, err
}

func (n *node) readFile(ctx context.Context, _ *mcp.CallToolRequest, in fileIn) (*mcp.CallToolResult, any, error) {
	content, err := n.api.ReadFile(ctx, cmp.Or(in.Space, "default"), in.Session, in.File)
	if err != nil {
		return nil, nil, coded(err)
	}
	kind, err := service.MediaType(bytes.NewReader(content))
	if err != nil {
		return nil, nil, err
	}
	var shown mcp.Content
	switch {
	case len(content) > mostFile:
		return nil, nil, errFileSize
	case strings.HasPrefix(kind, "image/"):
		shown = &mcp.ImageContent{MIMEType: kind, Data: content}
	case strings.HasPrefix(kind, "audio/"):
		shown = &mcp.AudioContent{MIMEType: kind, Data: content}
	case strings.HasPrefix(kind, "text/"):
		text := []rune(strings.ToValidUTF8(string(content), "\uFFFD"))
		from := min(max(in.From, 0), len(text))
		part := string(text[from:min(from+mostText, len(text))])
		if end := from + mostText; end < len(text) {
			part += fmt.Sprintf("\n[%d more characters: go on with from=%d]", len(text)-end, end)
		}
		shown = &mcp.TextContent{Text: part}
	default:
		shown = &mcp.EmbeddedResource{Resource: &mcp.ResourceContents{URI: "causeway:" + in.File, MIMEType: kind, Blob: content}}
	}
	return &mcp.CallToolResult{Content: []mcp.Content{shown}}, nil, nil
}
