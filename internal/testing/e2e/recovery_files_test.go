package e2e

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"math/rand/v2"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// sentFile is a file that a client stores, and goes on storing until it is acknowledged.
type sentFile struct {
	content []byte
	id      string
	upload  string // where an upload in parts goes on
}

func newSentFile(rng *rand.Rand) *sentFile {
	s := &sentFile{content: make([]byte, rng.IntN(400_000))}
	for i := range s.content {
		s.content[i] = byte(rng.Uint32())
	}
	sum := sha256.Sum256(s.content)
	s.id = "sha256-" + hex.EncodeToString(sum[:])
	return s
}

// say sends a request; nil if nobody answered.
func say(t testing.TB, method, url string, body []byte, headers ...string) *http.Response {
	t.Helper()
	r, err := http.NewRequestWithContext(e2etest.Context(t), method, url, bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return nil
	}
	defer resp.Body.Close()
	if _, err := io.Copy(io.Discard, resp.Body); err != nil {
		return nil
	}
	return resp
}

// step tries once to get on; true: the file was acknowledged.
func (s *sentFile) step(t testing.TB, node string, rng *rand.Rand) bool {
	t.Helper()
	files := node + e2etest.Sessions + "/s/files"
	if len(s.content)%2 == 0 { // in one piece
		resp := say(t, "POST", files, s.content)
		return resp != nil && resp.StatusCode == 201 && resp.Header.Get("Causeway-File") == s.id
	}
	if s.upload == "" {
		if resp := say(t, "POST", files, nil, "Tus-Resumable", "1.0.0", "Upload-Length", strconv.Itoa(len(s.content))); resp != nil {
			s.upload = resp.Header.Get("Location")
		}
		return false
	}
	resp := say(t, "HEAD", node+s.upload, nil, "Tus-Resumable", "1.0.0")
	if resp == nil {
		return false
	}
	if resp.StatusCode != 200 {
		s.upload = ""
		return false
	}
	at, err := strconv.Atoi(resp.Header.Get("Upload-Offset"))
	if err != nil {
		t.Fatalf("HEAD %s: %v", s.upload, err)
	}
	if id := resp.Header.Get("Causeway-File"); id != "" {
		return id == s.id
	}
	part := s.content[at:]
	part = part[:min(len(part), 1+rng.IntN(len(s.content)))]
	resp = say(t, "PATCH", node+s.upload, part, "Tus-Resumable", "1.0.0", "Upload-Offset", strconv.Itoa(at),
		"Content-Type", "application/offset+octet-stream")
	return resp != nil && resp.Header.Get("Causeway-File") == s.id
}

// Edges and a core node are killed while clients store files. Each file that was acknowledged is
// whole afterwards, at the edge, at the core and at the other edge.
//
//test:system runs nodes as processes
func TestFilesOutliveKills(t *testing.T) {
	edgeKills, coreKills := e2etest.KillCounts(t, 4)
	f := e2etest.NewFleet(t, 1, 2)
	e2etest.Call(t, "POST", f.Edges[0].URL()+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	f.Converge()
	seed := need.Seed(t)
	rng := rand.New(rand.NewPCG(seed, 1))
	dies := make(chan *e2etest.Process)
	go func() {
		defer close(dies)
		rng := rand.New(rand.NewPCG(seed, 2))
		for edgeKills+coreKills > 0 {
			if rng.IntN(edgeKills+coreKills) < edgeKills {
				edgeKills--
				dies <- f.Edges[rng.IntN(2)]
			} else {
				coreKills--
				dies <- f.Cores[0]
			}
		}
	}()
	var kept []*sentFile
	for killing := true; killing; {
		s, at := newSentFile(rng), rng.IntN(2)
		struck, pause := make(chan struct{}), time.Duration(rng.IntN(8))*time.Millisecond
		go func() { // while the file is on its way
			defer close(struck)
			time.Sleep(pause)
			p, ok := <-dies
			if killing = ok; ok {
				p.Kill()
				p.Start()
			}
		}()
		for deadline := time.Now().Add(e2etest.Timeout); !s.step(t, f.Edges[at].URL(), rng); {
			if time.Now().After(deadline) {
				t.Fatalf("a file of %d bytes is not taken", len(s.content))
			}
		}
		<-struck
		kept = append(kept, s)
		e2etest.Call(t, "POST", f.Edges[at].URL()+e2etest.Sessions+"/s/messages", map[string]any{"role": "user", "content": s.id}, 201, nil)
	}
	for _, node := range f.URLs() {
		for _, s := range kept {
			f.Within(s.id+" at "+node, func() bool { return holds(t, node, s) })
		}
	}
	t.Logf("%d files", len(kept))
}

// holds reports whether a node gives a file, and fails the test if it gives another one.
func holds(t testing.TB, node string, s *sentFile) bool {
	t.Helper()
	r, err := http.NewRequestWithContext(e2etest.Context(t), http.MethodGet, node+e2etest.Sessions+"/s/files/"+s.id, nil)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	got, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode == http.StatusServiceUnavailable || resp.StatusCode == http.StatusNotFound {
		return false
	}
	if resp.StatusCode != http.StatusOK || !bytes.Equal(got, s.content) {
		t.Fatalf("%s gives %d and %d bytes for %s, want %d", node, resp.StatusCode, len(got), s.id, len(s.content))
	}
	return true
}

// dyingFile has a node killed when half of it was read.
type dyingFile struct {
	*bytes.Reader
	half int64
	die  func()
}

func (d *dyingFile) Seek(offset int64, whence int) (int64, error) {
	if offset > d.half && whence == io.SeekStart && d.die != nil {
		d.die()
		d.die = nil
	}
	return d.Reader.Seek(offset, whence)
}

// A client whose edge dies in the middle of a file stores it at another one, and everybody has it.
//
//test:system runs nodes as processes
func TestFileGoesToAnotherEdge(t *testing.T) {
	t.Parallel()
	f := e2etest.NewFleet(t, 1, 2)
	e2etest.Call(t, "POST", f.Edges[0].URL()+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	f.Converge()
	c, err := client.New(f.Edges[0].URL(), f.Edges[1].URL())
	if err != nil {
		t.Fatal(err)
	}
	content := bytes.Repeat([]byte("0123456789abcdef"), 1<<20)
	file, err := c.Session("default", "s").PutFile(e2etest.Context(t),
		&dyingFile{Reader: bytes.NewReader(content), half: int64(len(content) / 2), die: f.Edges[0].Kill})
	if err != nil || file.Size != int64(len(content)) {
		t.Fatalf("PutFile = %+v, %v", file, err)
	}
	f.Edges[0].Start()
	for _, node := range f.URLs() {
		f.Within("the file at "+node, func() bool { return holds(t, node, &sentFile{content: content, id: file.ID}) })
	}
}

// A message says which of its files are not here yet. They can be fetched before somebody looks.
func TestFilesFetchedBeforehand(t *testing.T) { e2etest.Virtual(t, testFilesFetchedBeforehand) }

func testFilesFetchedBeforehand(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	small := c.AddSiteWith("edge-2", func(cfg *edge.Config) { cfg.Sync.FileCache = 1 }) // it fetches nothing unasked
	here, there := c.Sites[0].URL+e2etest.Sessions, small.URL+e2etest.Sessions
	e2etest.Call(t, "POST", here, map[string]any{"id": "s"}, 201, nil)
	var file struct {
		ID string `json:"id"`
	}
	e2etest.Call(t, "POST", here+"/s/files", map[string]any{"any": "content"}, 201, &file)
	e2etest.Call(t, "POST", here+"/s/messages", map[string]any{"role": "user", "content": []any{
		map[string]any{"type": "file", "file": map[string]any{"file_id": file.ID}},
	}}, 201, nil)
	c.Converge("default", c.URLs()...)
	missing := func(sessions string) []string {
		var page struct {
			Messages []struct {
				Missing []string `json:"missing_files"`
			}
		}
		e2etest.Call(t, "GET", sessions+"/s/messages", nil, 200, &page)
		return page.Messages[0].Missing
	}
	if has, lacks := missing(here), missing(there); len(has) != 0 || len(lacks) != 1 || lacks[0] != file.ID {
		t.Fatalf("missing %v where it was stored and %v elsewhere, want %s elsewhere", has, lacks, file.ID)
	}
	e2etest.Await(t, "the file at the other edge", func() bool {
		e2etest.Call(t, "POST", there+"/s/prefetch", nil, 200, nil)
		return len(missing(there)) == 0
	})
}
