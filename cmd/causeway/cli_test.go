package main

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/service"
)

// cli runs one command line.
func cli(t testing.TB, stdin string, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, errs bytes.Buffer
	code = run(t.Context(), args, strings.NewReader(stdin), &out, &errs)
	return code, out.String(), errs.String()
}

// ok runs a command line that must succeed and gives its output.
func ok(t testing.TB, args ...string) string {
	t.Helper()
	code, out, errs := cli(t, "", args...)
	if code != 0 {
		t.Fatalf("causeway %s: exit %d\n%s%s", strings.Join(args, " "), code, out, errs)
	}
	return out
}

func fakeNode(t testing.TB) (svc *httpapitest.Service, url string) {
	t.Helper()
	svc = &httpapitest.Service{}
	s := httptest.NewServer(httpapi.Handler(svc, nil))
	t.Cleanup(s.Close)
	return svc, s.URL
}

func TestExitCodes(t *testing.T) {
	t.Parallel()
	_, url := fakeNode(t)
	dir := t.TempDir()
	badConfig := filepath.Join(dir, "bad.yaml")
	if err := os.WriteFile(badConfig, []byte("nod: x\napi: 0.0.0.0:1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args string
		code int
		want string // in what is printed
	}{
		{"", 2, "Usage: causeway COMMAND"},
		{"--help", 0, "import"},
		{"help", 0, "export"},
		{"nothing", 2, `no command "nothing"; there are dev, edge`},
		{"--version", 0, "causeway "},
		{"-v --json", 0, `"go":"go1`},
		{"sesion", 2, "did you mean session?"},
		{"session remov", 2, "there are create"},
		{"session delte", 2, "did you mean delete?"},
		{"help edge", 0, "-gossip"},
		{"help session create", 0, "-label"},
		{"help nothing", 2, `no command "nothing"`},
		{"edge --gosip x", 2, "did you mean --gossip?"},
		{"completion", 2, "argument is missing"},
		{"completion csh", 2, "want bash, zsh or fish"},
		{"edge --name A", 2, "node: got"},
		{"edge --node A", 2, "node: got"},
		{"version", 0, "causeway "},
		{"version --json", 0, `"go":"go1`},
		{"version extra", 2, `unexpected "extra"`},
		{"session", 2, "transition"},
		{"session --help", 0, "transition"},
		{"session create --help", 0, "-label"},
		{"session dance", 2, `no command "dance"`},
		{"session create --order", 2, "flag needs an argument"},
		{"session create --nope", 2, "not defined"},
		{"session create --context { --node " + url, 2, "want JSON"},
		{"session create --label a --node " + url, 2, "key=value"},
		{"session create --id a b --node " + url, 2, "twice"},
		{"session append a --node " + url, 2, "role is missing"},
		{"session append a user --node " + url, 2, "text is missing"},
		{"session append a user hello more --node " + url, 2, `unexpected "more"`},
		{"session get nobody --node " + url, 1, "session_not_found"},
		{"session get --node " + url, 2, "argument is missing"},
		{"session get a --node 127.0.0.1:7101", 2, "http://HOST:PORT"},
		{"session tail a -n 0 --node " + url, 2, "1 to 1000"},
		{"export --format xml --node " + url, 2, "want causeway, openai, csv or rows"},
		{"session transition a b --node " + url, 1, "invalid_body"},
		{"status --node " + url, 0, "attached to core-1"},
		{"status --json --node " + url, 0, `"role":"edge"`},
		{"import --node " + url, 2, "argument is missing"},
		{"import --workers 0 x --node " + url, 2, "1 to 1024"},
		{"import --node " + url + " " + dir + "/none", 1, "no such file"},
		{"export --out " + dir + "/none/x --node " + url, 1, "no such file"},
		{"edge --config " + badConfig, 2, "bad.yaml:1: nod: got an unknown key"},
		{"edge --config " + dir + "/none.yaml", 2, "no such file"},
		{"edge --api 0.0.0.0:7101", 2, "insecure: true"},
		{"edge --core-timeout soon", 2, "core_timeout"},
		{"core --partitions 0 --log loud", 2, "log: got"},
		{"dev --cores 2", 2, "1, 3 or 5"},
	} {
		code, out, errs := cli(t, "", strings.Fields(c.args)...)
		if code != c.code || !strings.Contains(out+errs, c.want) {
			t.Errorf("causeway %s: exit %d, want %d with %q in\n%s%s", c.args, code, c.code, c.want, out, errs)
		}
	}
}

// TestStatusTellsTrouble: what is wrong is named, what is right is summed up.
func TestStatusTellsTrouble(t *testing.T) {
	t.Parallel()
	then := time.Now().Add(-90 * time.Minute)
	s := service.Status{
		Node: "core-1", Receipt: &then, Degraded: []service.Degradation{{Name: "no_quorum", Since: then, Detail: "wait"}},
		Core: &service.CoreStatus{Stores: 3, StoresRequired: 2, Streams: []service.StreamInfo{
			{Name: "A", Last: 7, Applied: 7, Leader: "core-1"}, {Name: "B", Last: 7, Applied: 5, Leader: "core-1"}, {Name: "C"}}},
		Spaces: []service.SpaceStatus{{Space: "shop", Backlog: 3, BacklogSince: &then}, {Space: "bar", Backlog: 1}},
	}
	var out strings.Builder
	if err := printStatus(&out, &s, brevity{}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"no_quorum since", "4 ops written here are not at the core yet; last receipt", "(1 h ago)",
		"2 of 3 stores, B is applied to 5 of 7, C has no leader\n",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("status lacks %q:\n%s", want, &out)
		}
	}
}

// TestAllConfigFaultsAtOnce: one run tells everything that is wrong.
func TestAllConfigFaultsAtOnce(t *testing.T) {
	t.Parallel()
	code, _, errs := cli(t, "", "core", "--node", "A B", "--api", "0.0.0.0:1", "--partitions", "0", "--log", "loud")
	lines := strings.Split(strings.TrimSpace(errs), "\n")
	if code != 2 || len(lines) != 4 {
		t.Errorf("exit %d, %d lines, want 2 and 4:\n%s", code, len(lines), errs)
	}
}

func TestSessionCommands(t *testing.T) {
	t.Parallel()
	svc, url := fakeNode(t)
	node := []string{"--node", url}
	do := func(args ...string) string {
		t.Helper()
		return ok(t, append(append([]string{"session"}, args...), node...)...)
	}
	if out := do("create", "hello", "--label", "lang=en", "--context", `{"a":1}`, "--ttl", "1h"); out != "opened hello (local)\n" {
		t.Errorf("create = %q", out)
	}
	if out := do("transition", "hello", "active"); out != "hello is active (local)\n" {
		t.Errorf("transition = %q", out)
	}
	if out := do("prefetch", "hello"); out != "hello is here\n" {
		t.Errorf("prefetch = %q", out)
	}
	do("append", "hello", "user", "Is my parcel here?", "--actor", "ann")
	do("append", "hello", "--role", "assistant", "--content", `{"parts":["I look."]}`)
	one := do("append", "hello", "user", "once", "--key", "k", "--json")
	if two := do("append", "hello", "user", "once", "--key", "k", "--json"); one != two {
		t.Errorf("append with the same key = %s, want %s", two, one)
	}
	code, _, errs := cli(t, "from a pipe\n", "session", "append", "--node", url, "hello", "user", "-")
	if code != 0 {
		t.Errorf("append from standard input: exit %d %s", code, errs)
	}
	ok(t, "session", "append", "--node", url, "hello", "--", "user", "-dashes-")
	do("patch", "hello", `{"b":2}`)
	shown := do("get", "hello")
	for _, want := range []string{
		"active, order turns, 5 messages", "label    lang=en", `context  {"a":1,"b":2}`,
		"user:  Is my parcel here?", `assistant:  {"parts":["I look."]}`, "user:  from a pipe\n", "-dashes-",
	} {
		if !strings.Contains(shown, want) {
			t.Errorf("get lacks %q:\n%s", want, shown)
		}
	}
	var got shownSession
	if err := json.Unmarshal([]byte(do("get", "hello", "--json")), &got); err != nil || len(got.Messages) != 5 {
		t.Errorf("get --json: %d messages, %v", len(got.Messages), err)
	}
	if got.Messages[0].Actor != "ann" {
		t.Errorf("actor = %q, want ann", got.Messages[0].Actor)
	}
	if out := do("list", "--label", "lang=en"); !strings.Contains(out, "hello    active  5") {
		t.Errorf("list =\n%s", out)
	}
	if out := do("list", "--state", "ended", "--json"); out != "" {
		t.Errorf("list of ended sessions = %s", out)
	}
	if out := do("tail", "hello", "-n", "1"); strings.Count(out, "\n") != 1 || !strings.Contains(out, "-dashes-") {
		t.Errorf("tail =\n%s", out)
	}
	if out := do("status", "hello"); out != "hello: everything written here is at the core\n" {
		t.Errorf("status = %s", out)
	}
	do("create", "gone")
	if out := do("delete", "gone"); out != "erased gone (local)\n" {
		t.Errorf("delete = %q", out)
	}
	if code, _, errs := cli(t, "", "session", "get", "gone", "--node", url); code != 1 || !strings.Contains(errs, "session_erased") {
		t.Errorf("get of a deleted session: exit %d %s", code, errs)
	}
	svc.NoCore = true
	if out := do("status", "hello"); !strings.Contains(out, "8 are not at the core") || strings.Count(out, "message") != 5 {
		t.Errorf("status without a core =\n%s", out)
	}
	code, _, errs = cli(t, "", "session", "patch", "hello", "{}", "--if-match", "AA", "--node", url)
	if code != 1 || !strings.Contains(errs, "version_moved") {
		t.Errorf("patch with a stale version: exit %d %s", code, errs)
	}
}

// lineWriter hands on each line that is written.
type lineWriter struct{ lines chan string }

func (l lineWriter) Write(b []byte) (int, error) {
	l.lines <- string(b)
	return len(b), nil
}

func TestTailFollows(t *testing.T) {
	t.Parallel()
	_, url := fakeNode(t)
	ok(t, "session", "create", "s", "--node", url)
	ok(t, "session", "append", "s", "user", "first", "--node", url)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	w := lineWriter{make(chan string)}
	ended := make(chan int, 1)
	go func() {
		ended <- run(ctx, []string{"session", "tail", "-f", "s", "--node", url}, strings.NewReader(""), w, io.Discard)
	}()
	for _, want := range []string{"first", "second", "third"} {
		if want != "first" {
			ok(t, "session", "append", "s", "user", want, "--node", url)
		}
		if line := <-w.lines; !strings.Contains(line, want) {
			t.Errorf("line = %q, want %s", line, want)
		}
	}
	cancel()
	if code := <-ended; code != 0 {
		t.Errorf("interrupted tail: exit %d, want 0", code)
	}
}
