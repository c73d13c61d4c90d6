// Package console has the pages that each node shows to people. They use the API like any client.
//
// page/modes.json explains the degraded modes. It is generated from internal/service/modes.yaml.
package console

import (
	"bytes"
	"compress/gzip"
	"embed"
	"errors"
	"io/fs"
	"path"
	"sync"

	"github.com/causeway-sync/causeway/client/js"
)

//go:embed page third_party/*.js third_party/*.txt
var page embed.FS

// media has the types of the files, by the end of their names.
var media = map[string]string{
	".html": "text/html; charset=utf-8", ".css": "text/css; charset=utf-8", ".js": "text/javascript; charset=utf-8",
	".json": "application/json", ".txt": "text/plain; charset=utf-8",
}

// File is a file of the console.
type File struct {
	Media   string
	Content []byte
	Gzipped []byte
}

// Find returns the named file. ok is false if there is none.
func Find(name string) (f File, ok bool) {
	f, ok = files()[name]
	return f, ok
}

// files reads and compresses the console when it is first asked for.
var files = sync.OnceValue(func() map[string]File {
	all := map[string]File{"causeway.js": {media[".js"], js.Source, js.Packed}}
	names, err := fs.Glob(page, "*/*")
	must(err)
	for _, name := range names {
		content, err := page.ReadFile(name)
		must(err)
		var gzipped bytes.Buffer
		w := gzip.NewWriter(&gzipped)
		_, err = w.Write(content)
		must(errors.Join(err, w.Close()))
		all[path.Base(name)] = File{media[path.Ext(name)], content, gzipped.Bytes()}
	}
	return all
})

// must is for reading embedded files and writing to memory, which cannot fail.
func must(err error) {
	if err != nil {
		panic("console: " + err.Error())
	}
}
