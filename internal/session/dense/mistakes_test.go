//go:build soak

package dense

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/sim/mistakes"
)

// mostHistories is the number of drawn histories within which each mistake must be found, unless CAUSEWAY_DENSE is set.
const mostHistories = 20_000

// otherMistakes are the seeded mistakes of the merge that stand outside the lists merge.txt and removal.txt.
var otherMistakes = strings.Fields(`
	retry-merged-apart retry-replaces-newer retry-brings-words-back key-ignored key-not-kept id-not-from-key
	excuse-replies-to-lost-dropped excuse-edit-of-reply-dropped excuse-retried-removal-ignored
	dependency-check-dropped waits-for-own-origin-only woken-one-early rebuild-forgets-last-op
	tombstone-cleared tombstone-purged erase-forgets-nothing erase-without-hollowing purge-keeps-records
	redaction-keeps-content edit-undoes-redaction expiry-beats-writes digest-blind-to-context digest-blind-to-messages`)

// mistakesToFind returns the simulator's seeded mistakes of the merge, and the fixes that testdata takes back.
func mistakesToFind(t *testing.T) []mistakes.Mistake {
	all, err := mistakes.All()
	if err != nil {
		t.Fatal(err)
	}
	list := slices.DeleteFunc(slices.Clone(all), func(m mistakes.Mistake) bool {
		return m.Area != "merge" && m.Area != "removal"
	})
	for _, name := range otherMistakes {
		at := slices.IndexFunc(all, func(m mistakes.Mistake) bool { return m.Name == name })
		if at < 0 {
			t.Fatalf("there is no mistake %s", name)
		}
		list = append(list, all[at])
	}
	text, err := os.ReadFile("testdata/reverted-fixes.txt")
	if err != nil {
		t.Fatal(err)
	}
	reverted, err := mistakes.Parse("reverted-fixes", string(text))
	if err != nil {
		t.Fatal(err)
	}
	return append(list, reverted...)
}

// TestMistakesAreFound builds this package's tests once, with all mistakes woven in. It then turns on one mistake at a
// time. Drawn histories must find each, without the help of the kept plans. With -v it prints what that took.
func TestMistakesAreFound(t *testing.T) {
	list, dir := mistakesToFind(t), t.TempDir()
	overlay, err := mistakes.Overlay(need.Repository(t), dir, list)
	if err != nil {
		t.Fatal(err)
	}
	binary := filepath.Join(dir, "dense.test")
	build := exec.CommandContext(t.Context(), "go", "test", "-c", "-vet=off", "-overlay", overlay, "-o", binary, ".")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build: %v\n%s", err, out)
	}

	// search draws histories with the mistake of a number, or with none for 0, until one fails.
	search := func(number, histories int) (output string, spent time.Duration) {
		cmd := exec.CommandContext(t.Context(), binary, "-test.run=^TestDrawnHistories$", "-test.failfast")
		cmd.Env = append(os.Environ(), fmt.Sprint(mistakes.ChosenEnv, "=", number),
			fmt.Sprint("CAUSEWAY_DENSE=", histories), "RAPID_SEED=1", "GOMAXPROCS=1")
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState == nil {
			t.Fatal(err)
		}
		return string(out), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	verdict := regexp.MustCompile(`history (\d+) breaks the law (".*")`)
	most := historiesToDraw(t, mostHistories)
	found, furthest, total := 0, 0, time.Duration(0)
	for i, m := range list {
		t.Run(m.Name, func(t *testing.T) {
			output, spent := search(i+1, most)
			total += spent
			match := verdict.FindStringSubmatch(output)
			if match == nil {
				t.Fatalf("%d histories have not found this: %s\n%.2000s", most, m.Says, output)
			}
			history, _ := strconv.Atoi(match[1]) // the pattern allows only digits
			found++
			furthest = max(furthest, history)
			t.Logf("found by history %d in %.1f s, with the shrinking: %s", history, spent.Seconds(), match[2])
		})
	}
	output, spent := search(0, furthest)
	if !strings.HasPrefix(output, "PASS") {
		t.Errorf("the same histories fail without a mistake:\n%s", output)
	}
	t.Logf("%d of %d mistakes found in %.0f processor seconds", found, len(list), total.Seconds())
	t.Logf("without a mistake, %d histories take %.0f processor seconds", furthest, spent.Seconds())
}
