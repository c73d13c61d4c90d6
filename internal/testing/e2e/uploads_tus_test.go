package e2e

import (
	"crypto/sha1"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// send makes a request of tus, and checks the status and the version of the answer.
func send(t *testing.T, status int, method, url, body string, headers ...string) http.Header {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Tus-Resumable", "1.0.0")
	if body != "" || method == "PATCH" {
		r.Header.Set("Content-Type", "application/offset+octet-stream")
	}
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != status {
		t.Fatalf("%s %v: %d %s, %v; want %d", method, headers, resp.StatusCode, text, err, status)
	}
	has(t, resp.Header, "Tus-Resumable", "1.0.0")
	return resp.Header
}

func has(t *testing.T, h http.Header, pairs ...string) {
	t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if got := h.Get(pairs[i]); got != pairs[i+1] {
			t.Errorf("%s is %q, want %q", pairs[i], got, pairs[i+1])
		}
	}
}

//test:system its subtests share one cluster, and virtual time allows no subtests
func TestTus(t *testing.T) {
	t.Parallel()
	node := e2etest.NewCluster(t, 1).Sites[0].URL
	e2etest.Call(t, "POST", node+e2etest.Sessions, map[string]string{"id": "a?b"}, 201, nil)
	files := node + e2etest.Sessions + "/a%3Fb/files"
	begin := func(t *testing.T, headers ...string) string {
		return node + send(t, 201, "POST", files, "", headers...).Get("Location")
	}
	hello := fmt.Sprintf("sha256-%x", sha256.Sum256([]byte("hello")))

	t.Run("options and version", func(t *testing.T) {
		h := send(t, 204, "OPTIONS", files, "", "Tus-Resumable", "0.2.2")
		has(t, h, "Tus-Version", "1.0.0", "Tus-Checksum-Algorithm", "sha1,sha256,sha512,md5",
			"Tus-Extension", "creation,creation-with-upload,creation-defer-length,checksum,termination")
		largest, err := strconv.Atoi(h.Get("Tus-Max-Size"))
		if err != nil {
			t.Fatal(err)
		}
		send(t, 413, "POST", files, "", "Upload-Length", strconv.Itoa(largest+1))
		has(t, send(t, 412, "POST", files, "", "Tus-Resumable", "0.2.2", "Upload-Length", "5"), "Tus-Version", "1.0.0", "Location", "")
		upload := begin(t, "Upload-Length", "5")
		send(t, 412, "PATCH", upload, "hello", "Tus-Resumable", "2.0.0", "Upload-Offset", "0")
		has(t, send(t, 200, "HEAD", upload, ""), "Upload-Offset", "0")
	})
	t.Run("bad creations", func(t *testing.T) {
		for _, headers := range [][]string{
			{}, {"Upload-Defer-Length", "2"}, {"Upload-Defer-Length", "1", "Upload-Length", "5"},
			{"Upload-Length", "5", "Upload-Metadata", "name ???"}, {"Upload-Length", "5", "Upload-Metadata", "a,a"},
			{"Upload-Length", "5", "Upload-Metadata", strings.Repeat("k", 5000)}, {"Upload-Length", "5", "Upload-Concat", "partial"},
		} {
			send(t, 400, "POST", files, "", headers...)
		}
	})
	t.Run("method override", func(t *testing.T) {
		upload := begin(t, "Upload-Length", "5")
		send(t, 204, "POST", upload, "hel", "X-HTTP-Method-Override", "PATCH", "Upload-Offset", "0")
		send(t, 200, "HEAD", upload, "", "X-HTTP-Method-Override", "DELETE") // a read never becomes a write
		has(t, send(t, 200, "POST", upload, "", "X-HTTP-Method-Override", "HEAD"), "Upload-Offset", "3")
		send(t, 204, "POST", upload, "", "X-HTTP-Method-Override", "DELETE")
		send(t, 404, "HEAD", upload, "")
	})
	t.Run("checksum", func(t *testing.T) {
		upload := begin(t, "Upload-Length", "5")
		sum := sha1.Sum([]byte("hello"))
		right := "sha1 " + base64.StdEncoding.EncodeToString(sum[:])
		send(t, 460, "PATCH", upload, "hallo", "Upload-Offset", "0", "Upload-Checksum", right)
		send(t, 400, "PATCH", upload, "hello", "Upload-Offset", "0", "Upload-Checksum", "crc7 AA==")
		send(t, 400, "PATCH", upload, "hello!", "Upload-Offset", "0")
		has(t, send(t, 200, "HEAD", upload, ""), "Upload-Offset", "0", "Causeway-File", "")
		has(t, send(t, 204, "PATCH", upload, "hello", "Upload-Offset", "0", "Upload-Checksum", right), "Causeway-File", hello)
	})
	t.Run("deferred length and metadata", func(t *testing.T) {
		const metadata = "filename YS50eHQ=,secret"
		upload := begin(t, "Upload-Defer-Length", "1", "Upload-Metadata", metadata)
		send(t, 204, "PATCH", upload, "hel", "Upload-Offset", "0")
		has(t, send(t, 200, "HEAD", upload, ""), "Upload-Offset", "3", "Upload-Defer-Length", "1", "Upload-Length", "", "Upload-Metadata", metadata)
		send(t, 400, "PATCH", upload, "", "Upload-Offset", "3", "Upload-Length", "2")
		send(t, 204, "PATCH", upload, "l", "Upload-Offset", "3", "Upload-Length", "5")
		send(t, 400, "PATCH", upload, "o", "Upload-Offset", "4", "Upload-Length", "6")
		send(t, 204, "PATCH", upload, "o", "Upload-Offset", "4", "Upload-Length", "5")
		has(t, send(t, 200, "HEAD", upload, ""), "Upload-Offset", "5", "Upload-Length", "5", "Upload-Defer-Length", "",
			"Upload-Metadata", metadata, "Causeway-File", hello)
	})
}
