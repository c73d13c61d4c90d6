package e2e

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

// storeFiles holds the files that have the records of an edge, by their paths.
type storeFiles map[string]storeFile

type storeFile struct {
	content []byte // without the zeros at its end
	size    int64
}

func storePaths(t *testing.T, dir string, patterns ...string) (paths []string) {
	t.Helper()
	for _, pattern := range patterns {
		found, err := filepath.Glob(filepath.Join(dir, pattern))
		if err != nil {
			t.Fatal(err)
		}
		paths = append(paths, found...)
	}
	return paths
}

var storePatterns = []string{"db/*", "journal-*", "highwater", "verify-*"}

func readStoreFiles(t *testing.T, dir string, patterns ...string) storeFiles {
	t.Helper()
	files, zeros := storeFiles{}, make([]byte, 4096)
	for _, path := range storePaths(t, dir, patterns...) {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		size := int64(len(content))
		for bytes.HasSuffix(content, zeros) {
			content = content[:len(content)-len(zeros)]
		}
		files[path] = storeFile{bytes.TrimRight(content, "\x00"), size}
	}
	return files
}

// putBack replaces the store of a stopped edge. The edge keeps its identity, so it does not count as restored.
func (files storeFiles) putBack(t *testing.T, dir string) {
	t.Helper()
	for _, path := range storePaths(t, dir, storePatterns...) {
		e2etest.Remove(t, path)
	}
	for path, f := range files {
		if err := errors.Join(os.WriteFile(path, f.content, 0o600), os.Truncate(path, f.size)); err != nil {
			t.Fatal(err)
		}
	}
}

// flipAny flips a random bit of the files, and says which.
func (files storeFiles) flipAny(t *testing.T, random *rand.Rand) string {
	t.Helper()
	total := 0
	for _, f := range files {
		total += len(f.content)
	}
	at, mask := random.IntN(total), byte(1<<random.IntN(8))
	for _, path := range slices.Sorted(maps.Keys(files)) {
		if at < len(files[path].content) {
			flip(t, path, int64(at), mask)
			return fmt.Sprintf("bit %#x of byte %d of %s", mask, at, filepath.Base(path))
		}
		at -= len(files[path].content)
	}
	panic("the place lies in no file")
}

// alone makes an edge one without a core.
func alone(cfg *edge.Config) { cfg.Core, cfg.Spaces = nil, nil }

// One bit of a table, a value or the journal is flipped under a running edge. The edge then goes on, or is restarted,
// which merges its tables, or is killed. Each acknowledged write is served, or the edge reports damage or a loss.
// A bit of a table costs nothing, and neither does any bit at an edge whose core has the writes.
func TestFlippedBitUnderRunningEdge(t *testing.T) {
	e2etest.RunVirtual(t, "with a core", func(t *testing.T) { flipUnderRunningEdge(t, true) })
	e2etest.RunVirtual(t, "alone", func(t *testing.T) { flipUnderRunningEdge(t, false) })
}

func flipUnderRunningEdge(t *testing.T, linked bool) {
	c := e2etest.NewCluster(t, 0)
	s := c.AddSiteWith("till", func(cfg *edge.Config) {
		if !linked {
			alone(cfg)
		}
	})
	random := rand.New(rand.NewPCG(13, 17))
	filled := fill(t, s.URL)
	s.Run.End(t)
	sound, want := readStoreFiles(t, s.Dir, storePatterns...), maps.Clone(filled)
	outcomes := map[string]int{}
	for round := range flips(t) {
		c.StartSite(s)
		for i := range 3 {
			id := fmt.Sprintf("s%d", random.IntN(len(want)))
			text := fmt.Sprintf("round %d, message %d %s", round, i, strings.Repeat("pad ", random.IntN(100)))
			e2etest.Say(t, s.URL, id, "user", text)
			want[id] = append(slices.Clip(want[id]), text)
		}
		if linked {
			c.Converge("default", c.URLs()...)
		}
		kind := []string{"db/*.sst", "db/*.vlog", "journal-*"}[round%3]
		then := []string{"going on", "a restart", "a kill"}[round/3%3]
		files := readStoreFiles(t, s.Dir, kind)
		if kind == "journal-*" && round%2 == 0 { // the commits of this run lie at the start, and the rest is of earlier runs
			for path, f := range files {
				files[path] = storeFile{content: f.content[:min(len(f.content), 2000)]}
			}
		}
		what := fmt.Sprintf("round %d, %s, after %s", round, files.flipAny(t, random), then)
		switch then {
		case "a restart":
			s.Run.End(t)
			c.StartSite(s)
		case "a kill":
			left := readStoreFiles(t, s.Dir, storePatterns...)
			s.Run.End(t)
			left.putBack(t, s.Dir)
			c.StartSite(s)
		}
		outcome := servedOrReported(t, what, s.URL, want)
		outcomes[kind+": "+outcome]++
		if outcome != allServed && kind == "db/*.sst" {
			t.Fatalf("%s: %s, want the table repaired", what, outcome)
		}
		if linked {
			mend(t, c, s.URL, want, what, 0)
			e2etest.Await(t, what+": the edge is in sync", func() bool { return inSync(t, s.URL) })
		}
		s.Run.End(t)
		if !linked && (outcome != allServed || kind == "db/*.vlog") { // or this damage would excuse the next round
			sound.putBack(t, s.Dir)
			want = maps.Clone(filled)
		}
	}
	c.StartSite(s)
	t.Logf("outcomes: %v", outcomes)
}

const allServed = "all is served"

// servedOrReported reads all sessions, and fails the test if one lacks something in silence.
func servedOrReported(t *testing.T, what, node string, want map[string][]string) (outcome string) {
	t.Helper()
	outcome = allServed
	for id, texts := range want {
		got, problem := read(t, node, id)
		switch {
		case problem == "" && slices.Equal(got, texts):
		case strings.Contains(problem, "record_damaged"):
			outcome = "damage is reported"
		case problem == "" && len(got) < len(texts) && slices.Equal(got, texts[:len(got)]) && lossReported(t, node):
			outcome = "a loss is reported"
		default:
			t.Fatalf("%s: session %s has %d of %d messages, and no loss is reported. %s", what, id, len(got), len(texts), problem)
		}
	}
	return outcome
}

func inSync(t *testing.T, node string) bool {
	t.Helper()
	var st struct {
		InSync bool `json:"in_sync"`
	}
	e2etest.Call(t, http.MethodGet, node+"/v1/status", nil, http.StatusOK, &st)
	return st.InSync
}

// damageOpenValue flips a bit of the value that has a text, under a running edge.
func damageOpenValue(t *testing.T, dir, text string) {
	t.Helper()
	for path, f := range readStoreFiles(t, dir, "db/*.vlog") {
		if places := storetest.Places(f.content, text); places != nil {
			flip(t, path, int64(places[0]), 1)
			return
		}
	}
	t.Fatal("no value has the text")
}

// storeOldMessage leaves an edge running with a message in its value log, and returns the text.
func storeOldMessage(t *testing.T, c *e2etest.Cluster, s *e2etest.Site) string {
	t.Helper()
	text := strings.Repeat("old words ", 200)
	e2etest.Call(t, http.MethodPost, s.URL+e2etest.Sessions, map[string]any{"id": "s"}, http.StatusCreated, nil)
	for _, said := range []string{"before", text, "after"} {
		e2etest.Say(t, s.URL, "s", "user", said)
	}
	s.Run.End(t)
	c.StartSite(s)
	return text
}

// awaitPatrol lets the time pass in which the patrol reads a small store once.
func awaitPatrol() { time.Sleep(21 * time.Minute) }

// A value that no client reads is damaged. The edge finds that by itself, and repairs it while the core still has the
// message, also if its cache hides the damage from reads.
func TestUnreadDamageIsRepaired(t *testing.T) {
	for _, cached := range []bool{false, true} {
		e2etest.RunVirtual(t, fmt.Sprintf("cached=%v", cached), func(t *testing.T) {
			c := e2etest.NewCluster(t, 1)
			s := c.Sites[0]
			text := storeOldMessage(t, c, s)
			c.Converge("default", c.URLs()...)
			if cached {
				e2etest.Messages(t, s.URL, "default", "s")
			} else {
				s.Run.End(t)
				c.StartSite(s)
			}
			damageOpenValue(t, s.Dir, text)
			awaitPatrol()
			if !inSync(t, s.URL) {
				t.Errorf("the edge is not in sync: %v", e2etest.StatusOf(t, s.URL).Degraded)
			}
			s.Run.End(t)
			s.Cut(false)
			c.StartSite(s)
			if got, problem := read(t, s.URL, "s"); !slices.Equal(got, []string{"before", text, "after"}) {
				t.Errorf("without its core the edge has %d messages. %s", len(got), problem)
			}
		})
	}
}

// An edge without a core cannot repair a value. It reports the damage without being asked, also after a restart. No
// export or backup leaves the message out in silence, and other sessions are served.
func TestUnreadDamageIsReported(t *testing.T) { e2etest.Virtual(t, testUnreadDamageIsReported) }

func testUnreadDamageIsReported(t *testing.T) {
	c := e2etest.NewCluster(t, 0)
	s := c.AddSiteWith("till", alone)
	damageOpenValue(t, s.Dir, storeOldMessage(t, c, s))
	reported := func() bool { return e2etest.StatusOf(t, s.URL).InMode("record_damaged") }
	awaitPatrol()
	if !reported() {
		t.Fatal("the edge has not found the damage")
	}
	s.Run.End(t)
	c.StartSite(s)
	e2etest.Await(t, "the damage is reported again", reported)
	for _, path := range []string{"/v1/backup", "/v1/export?space=default"} {
		res, err := http.Get(s.URL + path)
		if err != nil {
			continue // the answer was broken off
		}
		body, err := io.ReadAll(res.Body)
		if errors.Join(err, res.Body.Close()) == nil && !bytes.Contains(body, []byte("damaged")) {
			t.Errorf("GET %s answers %d, and names no damage: %.300q", path, res.StatusCode, body)
		}
	}
	e2etest.Call(t, http.MethodPost, s.URL+e2etest.Sessions, map[string]any{"id": "later"}, http.StatusCreated, nil)
	e2etest.Say(t, s.URL, "later", "user", "the shop is open")
}

// An unsent write is damaged. The edge is not in sync until it has given the write up, and said so.
func TestDamagedEdgeIsNotInSync(t *testing.T) { e2etest.Virtual(t, testDamagedEdgeIsNotInSync) }

func testDamagedEdgeIsNotInSync(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	s := c.Sites[0]
	s.Cut(false)
	text := storeOldMessage(t, c, s)
	s.Run.End(t)
	e2etest.Damage(t, s.Dir, text)
	c.StartSite(s)
	if _, problem := read(t, s.URL, "s"); !strings.Contains(problem, "record_damaged") {
		t.Fatalf("the damaged session answers %q", problem)
	}
	s.Run.End(t)
	s.Cut(true)
	c.StartSite(s)
	for range 600 {
		if inSync(t, s.URL) {
			if !e2etest.StatusOf(t, s.URL).InMode("op_lost") {
				t.Fatal("the edge is in sync, and has reported no loss")
			}
			return
		}
		time.Sleep(time.Second)
	}
	t.Fatalf("the edge is not in sync after ten minutes: %v", e2etest.StatusOf(t, s.URL).Degraded)
}
