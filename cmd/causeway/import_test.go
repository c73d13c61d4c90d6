package main

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/datatest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// storedNode serves sessions as a node keeps them.
func storedNode(t testing.TB) (svc *httpapitest.Service, url string) {
	t.Helper()
	svc = &httpapitest.Service{}
	s := httptest.NewServer(httpapi.Handler(svc, nil))
	t.Cleanup(s.Close)
	return svc, s.URL
}

// readLines decodes a file of conversations, by id.
func readLines(t testing.TB, name string) (ids []string, byID map[string]any) {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if strings.HasSuffix(name, ".gz") {
		z, err := gzip.NewReader(bytes.NewReader(text))
		if err != nil {
			t.Fatal(err)
		}
		if text, err = io.ReadAll(z); err != nil {
			t.Fatal(err)
		}
	}
	byID = map[string]any{}
	for line := range bytes.Lines(text) {
		if len(bytes.TrimSpace(line)) == 0 {
			continue
		}
		dec := json.NewDecoder(bytes.NewReader(line))
		dec.UseNumber() // the text of numbers counts
		var v map[string]any
		if err := dec.Decode(&v); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		id, _ := v["id"].(string)
		ids, byID[id] = append(ids, id), v
	}
	return ids, byID
}

// holds reports whether everything that a file said is in what came back, which says more.
func holds(got, want any) bool {
	switch w := want.(type) {
	case map[string]any:
		g, ok := got.(map[string]any)
		for name, v := range w {
			ok = ok && holds(g[name], v)
		}
		return ok
	case []any:
		g, ok := got.([]any)
		ok = ok && len(g) == len(w)
		for i := range w {
			ok = ok && holds(g[i], w[i])
		}
		return ok
	}
	return reflect.DeepEqual(got, want)
}

func compare(t testing.TB, in, out string) {
	t.Helper()
	_, want := readLines(t, in)
	ids, got := readLines(t, out)
	if !slices.IsSorted(ids) {
		t.Errorf("export is not sorted by id: %v", ids)
	}
	if len(got) != len(want) {
		t.Errorf("%d conversations, want %d", len(got), len(want))
	}
	for id, w := range want {
		if !holds(got[id], w) {
			t.Errorf("%s: got\n%v\nwant\n%v", id, got[id], w)
		}
	}
}

func TestImportExport(t *testing.T) {
	t.Parallel()
	_, url := storedNode(t)
	const sample = "testdata/sample.jsonl"
	var s importSummary
	if err := json.Unmarshal([]byte(ok(t, "import", "--json", "--node", url, sample)), &s); err != nil {
		t.Fatal(err)
	}
	if s.Conversations != 3 || s.Turns != 9 {
		t.Errorf("summary = %+v, want 3 conversations and 9 turns", s)
	}
	for _, name := range []string{"out.jsonl", "out.jsonl.gz"} {
		out := filepath.Join(t.TempDir(), name)
		ok(t, "export", "--node", url, "--out", out)
		compare(t, sample, out)
	}
	var doc shownSession
	if err := json.Unmarshal([]byte(ok(t, "session", "get", "sample-1", "--json", "--node", url)), &doc); err != nil {
		t.Fatal(err)
	}
	if got, want := string(doc.Session.Context), `{"Order.cancelled":true,"Order.count":2.50}`; got != want {
		t.Errorf("context = %s, want %s", got, want)
	}
	if doc.Session.State != "active" || doc.Session.Labels["import.licence"] != "Apache-2.0" {
		t.Errorf("session = %+v", doc.Session)
	}
	var shared shownSession
	if err := json.Unmarshal([]byte(ok(t, "session", "get", "sample-2", "--json", "--node", url)), &shared); err != nil ||
		!slices.Equal(shared.Session.Texts, []string{"notes", "plan"}) {
		t.Errorf("session with texts = %+v, %v", shared.Session, err)
	}
	// Again: nothing changes.
	ok(t, "import", "--node", url, sample)
	var again shownSession
	if err := json.Unmarshal([]byte(ok(t, "session", "get", "sample-1", "--json", "--node", url)), &again); err != nil {
		t.Fatal(err)
	}
	if again.Session.Version != doc.Session.Version {
		t.Errorf("version after a second import = %s, want %s", again.Session.Version, doc.Session.Version)
	}
	if out := ok(t, "export", "--node", url); strings.Count(out, "\n") != 3 {
		t.Errorf("export to standard output = %s", out)
	}
	ok(t, "import", "--node", url, "--ended", sample)
	if out := ok(t, "session", "list", "--state", "ended", "--json", "--node", url); strings.Count(out, "\n") != 3 {
		t.Errorf("ended sessions = %s", out)
	}
}

// TestImportResumes: an import that breaks off in the middle goes on from
// there and gives the same as one that did not.
func TestImportResumes(t *testing.T) {
	t.Parallel()
	svc, url := storedNode(t)
	name := filepath.Join(t.TempDir(), "long.jsonl")
	var b strings.Builder
	b.WriteString(`{"id":"long","turns":[{"role":"user","content":"0"}`)
	for i := 1; i < 700; i++ {
		fmt.Fprintf(&b, `,{"role":"user","content":"%d"`, i)
		if i%50 == 0 {
			fmt.Fprintf(&b, `,"context_set":{"at":%d}`, i)
		}
		b.WriteString("}")
	}
	b.WriteString("]}\n")
	if err := os.WriteFile(name, []byte(b.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	for round := 1; ; round++ {
		if round > 20 {
			t.Fatal("the import does not get on")
		}
		left := 5 * round // calls until the disk is full
		svc.Fail = func(session.Command) error {
			left--
			if left < 0 {
				return refusal.ErrDiskReserve
			}
			return nil
		}
		code, _, errs := cli(t, "", "import", "--node", url, name)
		if code == 0 {
			break
		}
		if code != 1 || !strings.Contains(errs, "long.jsonl:1: conversation long") {
			t.Fatalf("exit %d %s", code, errs)
		}
	}
	svc.Fail = nil
	out := filepath.Join(t.TempDir(), "out.jsonl")
	ok(t, "export", "--node", url, "--out", out)
	compare(t, name, out)
}

func TestImportCountsRemovedMessages(t *testing.T) {
	t.Parallel()
	_, url := storedNode(t)
	name := filepath.Join(t.TempDir(), "in.jsonl")
	line := `{"id":"a","turns":[{"id":"pin","role":"user","content":"1234"},{"id":"bye","role":"user","content":"bye"}]}`
	if err := os.WriteFile(name, []byte(line+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	ok(t, "import", "--node", url, name)
	e2etest.Call(t, "DELETE", url+e2etest.Sessions+"/a/messages/pin", nil, 200, nil)
	if code, out, errs := cli(t, "", "import", "--node", url, name); code != 0 || !strings.Contains(out, "1 messages were skipped") {
		t.Errorf("exit %d %s%s", code, out, errs)
	}
}

func TestImportRefusals(t *testing.T) {
	t.Parallel()
	_, url := storedNode(t)
	good := `{"id":"a","turns":[{"role":"user","content":"x"}]}` + "\n"
	for line, want := range map[string]string{
		`{"id":"b","turns":[{"role":"a","role":"b","content":"x"}]}`:       "stands twice",
		`{"id":"b","turns":[],"topic":"x"}`:                                `unknown member "topic"`,
		`{"id":"b","turns":[{"content":"x"}]}`:                             "role is missing",
		`{"id":"b","turns":[{"role":"user","content":"x","name":null}]}`:   "is null",
		`{"id":"b","turns":[{"role":"u","content":1,"context_set":[]}]}`:   "context_set is no object",
		`{"id":"b\u0001","turns":[]}`:                                      "bad_name",
		`{"turns":[]}`:                                                     "id is missing",
		`[]`:                                                               "not a JSON object",
		`{"id":"b"`:                                                        "unexpected",
		`{"id":"b","turns":[]} {}`:                                         "after top-level value",
		"{\"id\":\"b\",\"turns\":[{\"role\":\"u\",\"content\":\"\xff\"}]}": "not UTF-8",
		`{"id":"b","turns":[],"texts":{"a b":"x"}}`:                        "bad_name",
		`{"id":"b","turns":[],"texts":{"a":""}}`:                           "is empty",
		`{"id":"b","turns":[{"role":"u"}]}`:                                "invalid_body",
	} {
		name := filepath.Join(t.TempDir(), "in.jsonl")
		if err := os.WriteFile(name, []byte(good+line+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		code, _, errs := cli(t, "", "import", "--node", url, name)
		if code != 1 || !strings.Contains(errs, "in.jsonl:2: ") || !strings.Contains(errs, want) {
			t.Errorf("import of %s: exit %d %s, want %q at in.jsonl:2", line, code, errs, want)
		}
	}
	// Another conversation under an id that was imported before.
	name := filepath.Join(t.TempDir(), "in.jsonl")
	if err := os.WriteFile(name, []byte(good), 0o600); err != nil {
		t.Fatal(err)
	}
	if code, _, errs := cli(t, "", "import", "--node", url, name); code != 0 {
		t.Fatalf("import: exit %d %s", code, errs)
	}
	if err := os.WriteFile(name, []byte(strings.Replace(good, `"x"`, `"y"`, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	if code, _, errs := cli(t, "", "import", "--node", url, name); code != 1 || !strings.Contains(errs, "other content") {
		t.Errorf("import of other content: exit %d %s", code, errs)
	}
}

// TestRealConversations imports and exports recorded or generated conversations.
//
//test:norace imports large files
func TestRealConversations(t *testing.T) {
	t.Parallel()
	for _, name := range datatest.Conversations(t, "tau-") {
		_, url := storedNode(t)
		ok(t, "import", "--node", url, name)
		out := filepath.Join(t.TempDir(), "out.jsonl.gz")
		ok(t, "export", "--node", url, "--out", out)
		compare(t, name, out)
	}
}

// TestExportIsWholeOrAbsent: a failing export leaves no file.
func TestExportIsWholeOrAbsent(t *testing.T) {
	t.Parallel()
	api := httpapi.Handler(&httpapitest.Service{}, nil)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/copy") && r.Method == http.MethodGet {
			w.WriteHeader(http.StatusInternalServerError)
			return
		}
		api.ServeHTTP(w, r)
	}))
	t.Cleanup(s.Close)
	ok(t, "import", "--node", s.URL, "testdata/sample.jsonl")
	dir := t.TempDir()
	code, _, errs := cli(t, "", "export", "--node", s.URL, "--out", filepath.Join(dir, "x.jsonl"))
	left, err := os.ReadDir(dir)
	if code != 1 || err != nil || len(left) != 0 {
		t.Errorf("exit %d %s; files left: %v, %v", code, errs, left, err)
	}
}

// filledNode gets a session from the core only after it was asked a few times.
type filledNode struct {
	*httpapitest.Service
	t     *testing.T
	asked atomic.Int32
}

func (n *filledNode) Behind(space string) bool {
	if n.asked.Add(1) != 3 {
		return n.asked.Load() < 3
	}
	if _, err := n.Write(n.t.Context(), session.Command{Space: space, Session: "late", Do: session.OpenSession{}}, ""); err != nil {
		n.t.Error(err)
	}
	return false
}

// TestExportWaitsForTheSpace: what is on its way to the node is in the export too.
func TestExportWaitsForTheSpace(t *testing.T) {
	t.Parallel()
	s := httptest.NewServer(httpapi.Handler(&filledNode{Service: &httpapitest.Service{}, t: t}, nil))
	t.Cleanup(s.Close)
	code, out, errs := cli(t, "", "export", "--node", s.URL)
	if code != 0 || !strings.Contains(out, `"id":"late"`) || strings.Count(errs, "waiting") != 1 {
		t.Errorf("exit %d, output %s, errors %s; want the session that came late, and to be told once", code, out, errs)
	}
}

func TestPartialExportDoesNotWait(t *testing.T) {
	t.Parallel()
	s := httptest.NewServer(httpapi.Handler(&filledNode{Service: &httpapitest.Service{}, t: t}, nil))
	t.Cleanup(s.Close)
	code, out, errs := cli(t, "", "export", "--partial", "--node", s.URL)
	if code != 0 || strings.Contains(out, `"id":"late"`) || strings.Contains(errs, "waiting") || !strings.Contains(errs, "not got all") {
		t.Errorf("exit %d, output %s, errors %s; want what the node has, at once", code, out, errs)
	}
}

// TestLongTextsTravel: a text that takes several calls comes back as it was, also
// when the import runs twice.
func TestLongTextsTravel(t *testing.T) {
	t.Parallel()
	_, url := storedNode(t)
	name := filepath.Join(t.TempDir(), "in.jsonl")
	long := strings.Repeat("zwölf 😀\n", 30_000)
	line, err := json.Marshal(chatfile.Conversation{ID: "long", Turns: []chatfile.Turn{}, Texts: map[string]string{"t": long}})
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, append(line, '\n'), 0o600); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		ok(t, "import", "--node", url, name)
		var back chatfile.Conversation
		if err := json.Unmarshal([]byte(ok(t, "export", "--node", url)), &back); err != nil || back.Texts["t"] != long {
			t.Fatalf("text of %d bytes came back with %d, %v", len(long), len(back.Texts["t"]), err)
		}
	}
}

func TestImportOfSeveralSessionsOfAName(t *testing.T) {
	t.Parallel()
	from, to := e2etest.NewCluster(t, 0).CoreURL, e2etest.NewCluster(t, 0).CoreURL
	for _, id := range []string{"n~~ann~~0", "n~~ann~~2"} {
		say(t, "POST", from+"/v1/spaces/default/sessions", "", `{"id":"`+id+`"}`)
		say(t, "POST", from+"/v1/spaces/default/sessions/"+id+"/messages", "", `{"role":"user","content":"in `+id+`"}`)
	}
	file := exportFile(t, t.TempDir(), ok(t, "export", "--node", from))
	for _, node := range []string{to, to, from} {
		ok(t, "import", "--node", node, file)
		for id, want := range map[string]string{"ann": "in n~~ann~~2", "n~~ann~~0": "in n~~ann~~0"} {
			if got := modelIsTold(t, node, id); len(got) != 1 || !strings.Contains(got[0], want) {
				t.Errorf("%s has %q, want %q", id, got, want)
			}
		}
	}
}
