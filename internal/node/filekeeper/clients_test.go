package filekeeper_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/node/clock"
	"github.com/causeway-sync/causeway/internal/node/filekeeper"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/protocol"
)

// fileNode is a node that runs, and its API.
type fileNode struct {
	*node.Node
	dir  string // of the store
	t    testing.TB
	h    http.Handler
	stop func()
}

func openFiles(t testing.TB) *fileNode {
	t.Helper()
	return openFilesAs(t, node.Standalone{})
}

func openFilesAs(t testing.TB, role node.Role) *fileNode {
	t.Helper()
	return openFilesIn(t, role, t.TempDir())
}

func openFilesIn(t testing.TB, role node.Role, dir string) *fileNode {
	t.Helper()
	return openFilesNamed(t, "edge-1", role, dir)
}

func openFilesNamed(t testing.TB, name string, role node.Role, dir string) *fileNode {
	t.Helper()
	limits := admission.DefaultLimitsConfig()
	limits.FileBytes = 100_000
	n, err := node.Open(node.Config{Name: name, Role: role, Cluster: "test", Store: store.DefaultOptions(dir), Sweep: time.Hour,
		CoreTimeout: time.Second, Clock: clock.DefaultConfig(), Limits: limits, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() {
		done <- n.Around(ctx, lifecycle.Part{Name: "test", Run: func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }})
	}()
	end := sync.OnceFunc(func() { stop(); <-done })
	t.Cleanup(end)
	f := &fileNode{n, dir, t, httpapi.NewServer(n, httpapi.Options{Files: n.Files()}).HTTP.Handler, end}
	f.call("POST", "/v1/spaces/default/sessions", `{"id":"s"}`)
	return f
}

func (f *fileNode) call(method, path, body string, headers ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, "http://127.0.0.1"+path, strings.NewReader(body))
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	w := httptest.NewRecorder()
	f.h.ServeHTTP(w, r)
	return w
}

const filesPath = "/v1/spaces/default/sessions/s/files"

func idOf(content string) string {
	sum := sha256.Sum256([]byte(content))
	return "sha256-" + hex.EncodeToString(sum[:])
}

// Each way in which a file is refused has its code, and leaves nothing behind.
func TestFileRefusals(t *testing.T) {
	t.Parallel()
	f := openFiles(t)
	sum := sha256.Sum256([]byte("other"))
	upload := f.call("POST", filesPath, "", "Tus-Resumable", "1.0.0", "Upload-Length", "10").Header().Get("Location")
	for what, c := range map[string]struct {
		w      *httptest.ResponseRecorder
		status int
		code   string
	}{
		"too large":             {f.call("POST", filesPath, strings.Repeat("x", 100_001)), 413, "file_too_large"},
		"too large, in parts":   {f.call("POST", filesPath, "", "Tus-Resumable", "1.0.0", "Upload-Length", "100001"), 413, "file_too_large"},
		"another hash":          {f.call("POST", filesPath, "x", "Repr-Digest", "sha-256=:"+base64.StdEncoding.EncodeToString(sum[:])+":"), 422, "hash_mismatch"},
		"no hash":               {f.call("POST", filesPath, "x", "Repr-Digest", "sha-256=:x:"), 400, "bad_header"},
		"no session":            {f.call("POST", strings.Replace(filesPath, "/s/", "/none/", 1), "x"), 404, "session_not_found"},
		"unknown file":          {f.call("GET", filesPath+"/"+idOf("none"), ""), 404, "file_not_found"},
		"no file":               {f.call("GET", filesPath+"/x", ""), 404, "file_not_found"},
		"unknown upload":        {f.call("PATCH", "/v1/spaces/default/sessions/s/uploads/X-1", "x", "Upload-Offset", "0", "Content-Type", "application/offset+octet-stream"), 404, "upload_not_found"},
		"an upload elsewhere":   {f.call("PATCH", upload, "x", "Upload-Offset", "3", "Content-Type", "application/offset+octet-stream"), 409, "upload_moved"},
		"an upload of no type":  {f.call("PATCH", upload, "x", "Upload-Offset", "0"), 415, "unsupported_media_type"},
		"a form":                {f.call("POST", filesPath, "--b\r\n\r\nx\r\n--b--", "Content-Type", "Multipart/Form-Data; boundary=b"), 415, "unsupported_media_type"},
		"a compressed file":     {f.call("POST", filesPath, "x", "Content-Encoding", "gzip"), 415, "unsupported_media_type"},
		"a compressed part":     {f.call("PATCH", upload, "x", "Upload-Offset", "0", "Content-Type", "application/offset+octet-stream", "Content-Encoding", "gzip"), 415, "unsupported_media_type"},
		"a length that is none": {f.call("POST", filesPath, "", "Tus-Resumable", "1.0.0"), 400, "bad_header"},
	} {
		var p struct{ Code string }
		if err := json.Unmarshal(c.w.Body.Bytes(), &p); err != nil || c.w.Code != c.status || p.Code != c.code {
			t.Errorf("%s: got %d %s, %v, want %d %s", what, c.w.Code, c.w.Body, err, c.status, c.code)
		}
	}
	if w := f.call("DELETE", upload, ""); w.Code != 204 {
		t.Errorf("cancel: %d %s", w.Code, w.Body)
	}
	if left, err := f.Files().Disk().List("default", "s"); err != nil || len(left) > 0 {
		t.Errorf("left are %v, %v", left, err)
	}
}

// A file is read as it was stored, whole and in part, and never as what a browser would run.
func TestFileIsRead(t *testing.T) {
	t.Parallel()
	f := openFiles(t)
	page := "<html><script>alert(1)</script>" + strings.Repeat("x", 70_000)
	w := f.call("POST", filesPath, page)
	var stored service.File
	if err := json.Unmarshal(w.Body.Bytes(), &stored); err != nil || w.Code != 201 || stored.ID != idOf(page) || stored.Size != int64(len(page)) {
		t.Fatalf("stored as %d %s, %v", w.Code, w.Body, err)
	}
	at := w.Header().Get("Location")
	w = f.call("GET", at, "")
	if w.Code != 200 || w.Body.String() != page || !strings.HasPrefix(w.Header().Get("Content-Type"), "text/plain") {
		t.Errorf("read: %d, %d bytes, %v", w.Code, w.Body.Len(), w.Header())
	}
	if got := w.Header().Get("Cache-Control"); got != "no-store" {
		t.Errorf("Cache-Control is %q, so a browser keeps the file after its erasure", got)
	}
	if w := f.call("GET", at, "", "Range", "bytes=65530-65540"); w.Code != 206 || w.Body.String() != page[65530:65541] {
		t.Errorf("range: %d %q", w.Code, w.Body)
	}
	if w := f.call("GET", at, "", "If-None-Match", `"`+stored.ID+`"`); w.Code != 304 {
		t.Errorf("known: %d", w.Code)
	}
}

// A damaged file is never given, not even its beginning as if that were all.
func TestDamagedFileIsNotGiven(t *testing.T) {
	t.Parallel()
	f := openFiles(t)
	content := strings.Repeat("0123456789", 9000)
	at := f.call("POST", filesPath, content).Header().Get("Location")
	paths, err := filepath.Glob(filepath.Join(f.dir, "files", "*", "sha256-*"))
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range paths {
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if len(b) > 70_000 {
			b[70_000] ^= 1
			if err := os.WriteFile(path, b, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	func() {
		defer func() {
			if recover() != http.ErrAbortHandler {
				t.Error("the answer ends as if it were whole")
			}
		}()
		f.call("GET", at, "")
	}()
}

// Files go with what names them: the message, and the session.
func TestFilesGoWithTheirSession(t *testing.T) {
	t.Parallel()
	f := openFiles(t)
	for _, c := range []string{"named", "redacted", "forgotten by its client"} {
		f.call("POST", filesPath, c)
	}
	f.call("POST", "/v1/spaces/default/sessions/s/messages", `{"id":"m1","role":"user","content":[{"type":"file","file":{"file_id":"`+idOf("named")+`"}}]}`)
	f.call("POST", "/v1/spaces/default/sessions/s/messages", `{"id":"m2","role":"user","content":"`+idOf("redacted")+`"}`)
	f.call("DELETE", "/v1/spaces/default/sessions/s/messages/m2", "")
	count := func() int {
		f.Files().Look(t.Context(), "default", "s")
		list, err := f.Files().Disk().List("default", "s")
		if err != nil {
			t.Fatal(err)
		}
		return len(list)
	}
	if got := count(); got != 3 {
		t.Errorf("%d files, want all 3: a message may still come", got)
	}
	old := time.Now().Add(-2 * filekeeper.Grace)
	paths, err := filepath.Glob(filepath.Join(f.dir, "files", "*", "sha256-*"))
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range paths {
		if err := os.Chtimes(path, old, old); err != nil {
			t.Fatal(err)
		}
	}
	f.Files().EndStay("default", "s")
	if got := count(); got != 1 {
		t.Errorf("%d files after a day, want the one that is named", got)
	}
	f.call("DELETE", "/v1/spaces/default/sessions/s", "")
	if w := f.call("GET", filesPath+"/"+idOf("named"), ""); w.Code != 410 {
		t.Errorf("read of an erased session: %d %s", w.Code, w.Body)
	}
	if got := count(); got != 0 {
		t.Errorf("%d files after the session was erased", got)
	}
}

// A model is told what a picture shows, and what a file that has not come is called.
func TestModelGetsFiles(t *testing.T) {
	t.Parallel()
	f := openFiles(t)
	png := "\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR\x00\x00\x03\x00\x00\x00\x02\x00" + strings.Repeat("p", 1000)
	raw := strings.Repeat("\x00\x01\x02\xff", 100)
	f.call("POST", filesPath, png)
	f.call("POST", filesPath, raw)
	f.retell("m", `[{"type":"text","text":"What is this?"},`+
		`{"type":"file","file":{"file_id":"`+idOf(raw)+`","filename":"raw.bin"}},`+
		`{"type":"file","file":{"file_id":"`+idOf(png)+`","filename":"parcel.png"}},{"type":"file","file":{"file_id":"`+idOf("away")+`","filename":"b.png"}}]`)
	data := base64.StdEncoding.EncodeToString([]byte(png))
	for api, want := range map[string]string{
		"openai":    `{"type":"image_url","image_url":{"url":"data:image/png;base64,` + data + `"}}`,
		"responses": `{"type":"input_image","detail":"auto","image_url":"data:image/png;base64,` + data + `"}`,
		"anthropic": `"source":{"type":"base64","media_type":"image/png","data":"` + data + `"}`,
		"gemini":    `{"inlineData":{"mimeType":"image/png","data":"` + data + `"}}`,
	} {
		w := f.call("GET", "/v1/spaces/default/sessions/s/messages?view=model&for="+api, "")
		if !bytes.Contains(w.Body.Bytes(), []byte(want)) || !bytes.Contains(w.Body.Bytes(), []byte("[file b.png, which has not come yet]")) ||
			!bytes.Contains(w.Body.Bytes(), []byte("[file raw.bin, which no model reads]")) {
			t.Errorf("%s: got %.600s", api, w.Body)
		}
		var page struct{ Tokens int }
		if err := json.Unmarshal(w.Body.Bytes(), &page); err != nil || page.Tokens < 250 || page.Tokens > 1000 {
			t.Errorf("%s: %d tokens, %v; want those of a picture of 768 by 512", api, page.Tokens, err)
		}
	}
}

// An adapter gets for one file what the model view has for it.
func TestFileAsPart(t *testing.T) {
	t.Parallel()
	f := openFiles(t)
	png := "\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR\x00\x00\x03\x00\x00\x00\x02\x00" + strings.Repeat("p", 1000)
	raw := strings.Repeat("\x00\x01\x02\xff", 100)
	for _, content := range []string{png, raw, "Dear nurse"} {
		f.call("POST", filesPath, content)
	}
	url := "data:image/png;base64," + base64.StdEncoding.EncodeToString([]byte(png))
	for _, c := range []struct{ content, api, want string }{
		{png, "openai", `{"type":"image_url","image_url":{"url":"` + url + `"}}`},
		{png, "responses", `{"type":"input_image","detail":"auto","image_url":"` + url + `"}`},
		{"Dear nurse", "openai", `{"type":"text","text":"[file a]\nDear nurse"}`},
		{raw, "openai", `{"type":"text","text":"[file a, which no model reads]"}`},
		{"away", "responses", `{"type":"input_text","text":"[file a, which has not come yet]"}`},
	} {
		w := f.call("GET", filesPath+"/"+idOf(c.content)+"?filename=a&for="+c.api, "")
		if got := strings.TrimSpace(w.Body.String()); w.Code != 200 || got != c.want {
			t.Errorf("%.10q for %s: got %d %.200s, want %.200s", c.content, c.api, w.Code, got, c.want)
		}
	}
	for path, want := range map[string]int{"/" + idOf(png) + "?for=gemini": 400, "/file-1?for=openai": 404} {
		if w := f.call("GET", filesPath+path, ""); w.Code != want {
			t.Errorf("GET %s = %d, want %d", path, w.Code, want)
		}
	}
}

// A picture in a framework's own form is a picture in the model view. Other data stays text.
func TestModelGetsPicturesOfFrameworks(t *testing.T) {
	t.Parallel()
	data := base64.StdEncoding.EncodeToString([]byte("\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR\x00\x00\x03\x00\x00\x00\x02\x00" + strings.Repeat("p", 1000)))
	url := "data:image/png;base64," + data
	parts := []string{
		`{"type":"file","mediaType":"image/png","filename":"rash.png","url":"` + url + `"}`,
		`{"type":"file","mediaType":"image/png","data":"` + data + `"}`,
		`{"type":"image","image":"` + url + `"}`,
		`{"type":"image","mime_type":"image/png","base64":"` + data + `"}`,
		`{"type":"image","source_type":"base64","mimeType":"image/png","data":"` + data + `"}`,
		`{"type":"input_image","image":"` + url + `"}`,
	}
	f := openFiles(t)
	f.call("POST", "/v1/spaces/default/sessions/s/messages", `{"role":"user","content":[`+strings.Join(parts, ",")+`,{"type":"file","data":"mine"}]}`)
	view := f.call("GET", "/v1/spaces/default/sessions/s/messages?view=model&for=openai", "").Body.String()
	pictures := strings.Count(view, `{"type":"image_url","image_url":{"url":"`+url+`"}}`)
	if pictures != len(parts) || strings.Count(view, data) != pictures || !strings.Contains(view, `\"data\":\"mine\"`) {
		t.Errorf("got %d pictures, want %d and the other part as text: %.300s", pictures, len(parts), view)
	}
}

// A long result that is kept as a file stands for itself, unless a text beside it is its preview.
func TestModelGetsLongResults(t *testing.T) {
	t.Parallel()
	f := openFiles(t)
	log := strings.Repeat("line of a log\n", 5000)
	f.call("POST", filesPath, log)
	file := `{"type":"file","file":{"file_id":"` + idOf(log) + `","filename":"run.log"}}`
	preview := `{"type":"text","text":"5000 lines, no error"}`
	const messages = "/v1/spaces/default/sessions/s/messages"
	f.call("POST", messages, `{"role":"assistant","tool_calls":[`+
		`{"id":"a","type":"function","function":{"name":"f","arguments":"{}"}},{"id":"b","type":"function","function":{"name":"f","arguments":"{}"}}]}`)
	f.call("POST", messages, `{"role":"tool","tool_call_id":"a","content":[`+file+`]}`)
	for _, api := range []string{"openai", "responses", "anthropic", "gemini"} {
		var page struct{ Tokens int }
		ask := func() string {
			w := f.call("GET", messages+"?view=model&for="+api, "")
			if err := json.Unmarshal(w.Body.Bytes(), &page); err != nil {
				t.Fatal(err)
			}
			return w.Body.String()
		}
		if body := ask(); strings.Count(body, "line of a log") != 5000 || page.Tokens < 10_000 {
			t.Errorf("%s: a result without a preview costs %d tokens, in %d bytes", api, page.Tokens, len(body))
		}
	}
	f.call("POST", messages, `{"role":"tool","tool_call_id":"b","content":[`+preview+`,`+file+`]}`)
	for _, api := range []string{"openai", "responses", "anthropic", "gemini"} {
		body := f.call("GET", messages+"?view=model&for="+api, "").Body.String()
		if n := strings.Count(body, "line of a log"); n != 5000 || !strings.Contains(body, "no error") || !strings.Contains(body, "[file run.log, id "+idOf(log)+"]") {
			t.Errorf("%s: %d lines, and the preview is not shown as such: %.300s … %s", api, n, body, body[max(0, len(body)-600):])
		}
	}
}

// What came from another node is not offered to it as new.
func TestFileOfAnotherNode(t *testing.T) {
	t.Parallel()
	f := openFiles(t)
	file := protocol.File{Space: "default", Session: "s", ID: idOf("hello")}
	if _, whole, err := f.Files().Disk().Add(protocol.FilePart{File: file, Size: 5, Data: []byte("hello")}, false); err != nil || !whole {
		t.Fatal(whole, err)
	}
	if w := f.call("GET", filesPath, ""); !strings.Contains(w.Body.String(), `"at_core":true`) {
		t.Errorf("listed as %s", w.Body)
	}
}
