// Package console has the pages that each node shows to people, packed as they
// are sent. They use the API like any client. `UPDATE=1 go test ./internal/api/console`
// packs them again after a change.
package console

import (
	"bytes"
	"compress/gzip"
	"embed"
	"fmt"
	"io"
	"path"

	"github.com/causeway-sync/causeway/client/js"
)

//go:embed packed
var packed embed.FS

// media has the types of the files, by the end of their names.
var media = map[string]string{
	".html": "text/html; charset=utf-8", ".css": "text/css; charset=utf-8", ".js": "text/javascript; charset=utf-8",
	".json": "application/json",
}

// File gives a file as gzip has it, and its media type. ok is false if there is none.
func File(name string) (content []byte, mediaType string, ok bool) {
	if name == "causeway.js" {
		return js.Packed, media[".js"], true
	}
	content, err := packed.ReadFile("packed/" + name + ".gz")
	return content, media[path.Ext(name)], err == nil
}

// Unpack gives what was packed.
func Unpack(content []byte) ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(content))
	if err != nil {
		return nil, fmt.Errorf("unpack: %w", err)
	}
	return io.ReadAll(r)
}
