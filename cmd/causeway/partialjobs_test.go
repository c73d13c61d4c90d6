package main

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// partialJob is a command line that cannot do all of its job. In args, $NAME stands for a value of [obstacles].
type partialJob struct {
	command, args string
	missing       string // matches the line that says what is missing
}

const notAtCore = `stored, but has not reached the level core`

// partialJobs has every command that writes, removes or copies data.
var partialJobs = []partialJob{
	// The node has lost an attachment.
	{"backup", "$dir/new.backup --node $lacking", `LEFT OUT: file sha256-\w+ of session ann`},
	{"export", "--out $dir/new.jsonl --node $lacking", `session ann is in the output without file sha256-`},
	{"export", "--node $lacking", `the output lacks 1 attachment`},
	{"import", "$dir/lacking.jsonl --space imported --node $lacking", `conversation ann: imported without files .* sha256-`},

	// The backups lack something.
	{"backup", "$dir/lacking.backup --partial --data $coreData", `lacks writes that these earlier ones have: .*lacking.backup`},
	{"restore", "$dir/lacking.backup $dir/restored --increment $dir/second.inc", `it follows the backup of .*, which is missing`},
	{"unerase", "$erasure $dir/lacking.backup --node $lacking", `default/later: the backup does not have the session`},

	// The edge cannot reach the core.
	{"verify", "--node $cut --with $core --wait 0s", `core-1 lacks edge-1`},
	{"store compact", "--data $cutData", `not removed yet: \d+ erased session`},
	{"token revoke", "--subject ann --data $cutData", `not revoked at the other nodes`},
	{"session create", "new --durability core --node $cut", notAtCore},
	{"session append", "visit user Hello --durability core --node $cut", notAtCore},
	{"session patch", `visit {"shelf":3} --durability core --node $cut`, notAtCore},
	{"session transition", "visit ended --durability core --node $cut", notAtCore},
	{"session delete", "deleted --durability core --node $cut", notAtCore},
	{"erase", "named --durability core --node $cut", notAtCore},
	{"erase", "--label user=ann --space default --durability core --node $cut", notAtCore},
	{"erase", "--label user=bob --all-spaces --node $cut", `NOT COVERED: `},

	// The other side takes only a part.
	{"session release", "visit --node $mock", `at the other nodes too`},
	{"feed", "$mock/moved --node $lacking", `/login`},
	{"load", "--node $readless --clients 1 --rate 20 --for 100ms", `403|not every message`},
	{"rollout apply", "$dir/good.yaml $dir/bad.yaml --node $core", `bad.yaml: read the new version`},
	{"rollout start", "model $dir/model.bin --node $noRollouts", `403`},
	{"cluster invite", "till-7 core-1 till-8 --data $coreData", `no invitation for core-1, till-8`},

	// These commands take one step, which happens or does not. Here it does not.
	{"session prefetch", "visit --node $noPrefetch", `403`},
	{"rollout back", "absent why --node $core", `not_found`},
	{"rollout pause", "absent --node $core", `not_found`},
	{"rollout resume", "absent --node $core", `not_found`},
	{"token create", "ann --scope everything --data $coreData", `scope`},
	{"cluster found", "other --data $coreData", `acme`},
	{"cluster join", "cwi_cut --data $dir/joining", `invitation`},
	{"cluster approve", "absent 3F7K-QD2M --data $coreData", `absent`},
	{"cluster secure", "--data $dir/absent", `has not joined a cluster`},
	{"cluster adopt", "absent --data $coreData", `absent`},
	{"cluster grant", "absent shop --data $coreData", `absent`},
	{"cluster withdraw", "absent shop --data $coreData", `absent`},
	{"cluster handover", "shop --to absent --data $coreData", `absent`},
	{"cluster handover", "absent --data $coreData", `no edge may write a space absent`},
	{"cluster retire", "absent --data $coreData", `absent`},
	{"cluster revoke", "absent --data $coreData", `absent`},
	{"cluster remove", "core-1 --data $coreData", `the only core node`},
	{"cluster place", "shop absent --data $coreData", `absent`},
	{"cluster regions", "remove absent --data $coreData", `absent`},
	{"cluster keys", "$dir/absent/keys --data $coreData", `absent/keys`},
	{"cluster root move", "$dir/absent/root.key --data $coreData", `absent/root.key`},
	{"cluster recover", "--data $coreData", `stop the core node first`},
}

// withoutJobOnData lists the other commands.
var withoutJobOnData = slices.Concat(
	// These only show something.
	[]string{"status", "erasures", "version", "completion", "session get", "session tail", "session list", "session search", "session status",
		"session explain", "rollout status", "rollout get", "cluster nodes", "cluster root show", "token show"},
	// These serve until they are stopped, and answer each request with its own result.
	[]string{"dev", "edge", "core", "mcp"},
	// These work on data that they make up.
	[]string{"sim run", "sim explore", "sim live", "sim list", "text replay"},
)

func TestEveryCommandOnDataHasAPartialJob(t *testing.T) {
	t.Parallel()
	listed := map[string]bool{}
	for _, job := range partialJobs {
		listed[job.command] = true
	}
	for _, name := range withoutJobOnData {
		if listed[name] {
			t.Errorf("%s is in both lists", name)
		}
		listed[name] = true
	}
	for todo := rootCommand().subcommands(); len(todo) > 0; todo = append(todo[1:], todo[0].subcommands()...) {
		name := strings.TrimPrefix(todo[0].path, "causeway ")
		if todo[0].run != nil && !listed[name] {
			t.Errorf("add %s to partialJobs if it writes, removes or copies data, or else to withoutJobOnData", name)
		}
		delete(listed, name)
	}
	if len(listed) > 0 {
		t.Errorf("these are no commands: %v", slices.Sorted(maps.Keys(listed)))
	}
}

func TestAPartOfTheJobIsNoSuccess(t *testing.T) {
	t.Parallel()
	values := obstacles(t)
	for _, job := range partialJobs {
		args := strings.Fields(job.command + " " + job.args)
		for i := range args {
			args[i] = os.Expand(args[i], func(name string) string { return values[name] })
		}
		code, out, errs := cli(t, "", args...)
		if code != exitFailed || !regexp.MustCompile(job.missing).MatchString(out+errs) {
			t.Errorf("%s %s: exit %d, want 1 and a line with %q:\n%.600s%s", job.command, job.args, code, job.missing, out, errs)
		}
	}
}

// obstacles sets up the nodes and files for [partialJobs], and returns their addresses and names.
func obstacles(t *testing.T) map[string]string {
	t.Helper()
	dir, c := t.TempDir(), e2etest.NewFounded(t, 0)
	cut := c.AddSiteWith("edge-1", func(cfg *edge.Config) { cfg.CoreTimeout = config.Duration(100 * time.Millisecond) })
	for _, id := range []string{"visit", "erased", "deleted", "named"} {
		ok(t, "session", "create", id, "--node", cut.URL)
	}
	c.Converge("default", c.URLs()...)
	cut.Cut(false)
	ok(t, "session", "append", "erased", "user", "not sent", "--node", cut.URL)
	ok(t, "erase", "erased", "--node", cut.URL)

	lacking := e2etest.NewCluster(t, 0).CoreURL
	e2etest.AwaitReady(t, lacking)
	ok(t, "session", "create", "early", "--label", "shop=7", "--node", lacking)
	last := filepath.Join(dir, "lacking.backup")
	ok(t, "backup", last, "--node", lacking)
	for _, name := range []string{"first.inc", "second.inc"} {
		ok(t, "backup", filepath.Join(dir, name), "--since", last, "--node", lacking)
		last = filepath.Join(dir, name)
	}
	ok(t, "session", "create", "later", "--label", "shop=7", "--node", lacking)
	var erasure struct{ ID string }
	e2etest.Call(t, "POST", lacking+"/v1/spaces/default/erasures", map[string]string{"label": "shop=7"}, http.StatusOK, &erasure)
	showLostPhoto(t, lacking, "ann")

	for name, text := range map[string]string{
		"lacking.jsonl": ok(t, "export", "--partial", "--session", "ann", "--node", lacking),
		"good.yaml":     "rollout: prompt\ncontent: Be kind.\n",
		"bad.yaml":      "rollout: prices\nfile: absent.txt\n",
		"model.bin":     "\x00 is no text, so the file is stored first",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	mock := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/moved" {
			http.Redirect(w, r, "/login", http.StatusFound)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"ops": 1, "only_here": "the session has ended"}`)
	}))
	t.Cleanup(mock.Close)
	return map[string]string{
		"dir": dir, "core": c.CoreURL, "coreData": c.CoreConfig.Data, "cut": cut.URL, "cutData": cut.Dir, "lacking": lacking,
		"erasure": erasure.ID, "mock": mock.URL, "readless": refusing(t, lacking, "/messages"),
		"noRollouts": refusing(t, lacking, "/rollouts/"), "noPrefetch": refusing(t, lacking, "/prefetch"),
	}
}
