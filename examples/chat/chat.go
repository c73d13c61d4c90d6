// Package chat is an example: a page on which people talk in a session, by the
// client of package js, and that goes on while nodes and links fail. causeway
// dev serves it; elsewhere the page goes into a directory of any web server whose
// origin the nodes allow (allow_origins). Beside it go causeway.js, erased.js,
// markdown.js, markdown.css, markdown-it.js and markdown-it.LICENSE.txt, which every
// node serves below /console/, and a file nodes.json that names the nodes:
//
//	{"nodes": [{"name": "edge-1", "api": "https://edge-1.example"}]}
package chat

import (
	"bytes"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"path"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/api/console"
)

//go:embed index.html
var page []byte

// HandlerFor serves the page at / and the client beside it, for the nodes at these URLs.
// The page can reach no others: a
// Content-Security-Policy says so to the browser.
func HandlerFor(nodes ...string) http.Handler {
	type node struct {
		Name string `json:"name"`
		API  string `json:"api"`
	}
	named := struct {
		Nodes []node `json:"nodes"`
	}{[]node{}}
	for _, url := range nodes {
		named.Nodes = append(named.Nodes, node{url, url})
	}
	list, err := json.Marshal(named)
	if err != nil {
		panic("chat: want URLs that encode, have " + err.Error())
	}
	mux := http.NewServeMux()
	mux.Handle("GET /{$}", file("index.html", page))
	for _, name := range []string{"causeway.js", "erased.js", "markdown.js", "markdown.css", "markdown-it.js", "markdown-it.LICENSE.txt"} {
		mux.HandleFunc("GET /"+name, fromConsole)
	}
	mux.Handle("GET /nodes.json", file("nodes.json", list))
	allowed := policy(nodes)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", allowed)
		mux.ServeHTTP(w, r)
	})
}

// fromConsole serves a file that the page shares with the console.
func fromConsole(w http.ResponseWriter, r *http.Request) {
	name := path.Base(r.URL.Path)
	f, ok := console.Find(name)
	if !ok {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Content-Type", f.Media)
	w.Header().Set("Content-Encoding", "gzip") // every browser that runs modules takes it
	file(name, f.Gzipped).ServeHTTP(w, r)
}

// policy lets the page run what stands in it, and connect to the nodes. The page itself forbids
// turning strings into markup, so that this also holds on other web servers.
func policy(nodes []string) string {
	connect := []string{"'self'"}
	for _, url := range nodes {
		if socket, ok := strings.CutPrefix(url, "http"); ok {
			connect = append(connect, url, "ws"+socket)
		}
	}
	return "default-src 'none'; img-src data: blob:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; " +
		"style-src 'self' " + hashOf("<style>", "</style>") + "; script-src 'self' " + hashOf(`<script type="module">`, "</script>") +
		"; connect-src " + strings.Join(connect, " ")
}

// hashOf names a part of the page by its content.
func hashOf(begin, end string) string {
	_, rest, _ := bytes.Cut(page, []byte(begin))
	part, _, _ := bytes.Cut(rest, []byte(end))
	sum := sha256.Sum256(part)
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

func file(name string, content []byte) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-cache")
		http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(content))
	})
}
