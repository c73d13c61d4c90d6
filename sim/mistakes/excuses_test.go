package mistakes_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/sim/ledger"
	"github.com/causeway-sync/causeway/sim/mistakes"
)

// aimedArea is the file of the list whose mistakes are caught by the scenarios below, and not by drawn seeds.
const aimedArea = "excuse"

// aimed is a run that uses an excuse, and that fails all the same when a mistake is made.
type aimed struct {
	excuse   string // empty where the run must have none for what the mistake does
	page     string // of the manual, below docs
	sentence string // on that page, which allows what the excuse allows
	mistake  string
	scenario string // below sim
	seed     uint64
}

const (
	guarantees  = "start/guarantees.md"
	exceptions  = "reference/guarantees.md"
	onlyCopy    = "**Until the core has a write, the edge has the only copy.** If its disk dies before, the write is lost."
	lostMessage = "mistakes/testdata/excuses/lost-message.yaml"
)

var aimedRuns = []aimed{
	{"disk_lost", guarantees, onlyCopy, "lacking-ignored", "mistakes/testdata/excuses/core-wiped.yaml", 1},
	{"node_gone", guarantees, onlyCopy, "missing-ends-early", "testdata/found/seed-4515.yaml", 4515},
	{"fork_lost", exceptions, "Restart such a node, or it can lose writes of any level.",
		"reissue-loses-last-op", "testdata/found/seed-1798450001100.yaml", 1798450001100},
	{"given_up", exceptions, "**A write of the edge that is damaged before anybody has it is given up**",
		"excuse-replies-to-lost-dropped", lostMessage, 2},
	{"follows_given_up", "reference/recovery.md", "An edit or redaction of a missing message has no effect.",
		"excuse-edit-of-reply-dropped", lostMessage, 8},
	{"core_destroyed", "start/concepts.md", "also on the disks of a majority of the core nodes",
		"nothing-sent-again", "mistakes/testdata/excuses/core-wiped.yaml", 1},
	{"read_in_fork", "reference/recovery.md", "Until then, a read with the version of a write made after the snapshot may lack that write.",
		"fork-ignored", "testdata/found/seed-1798450000196.yaml", 1798450000196},
	{"retry_given_up", "reference/changes.md", "The same holds for a damaged change that its edge has [given up]",
		"retry-told-again", "mistakes/testdata/excuses/retry-of-lost.yaml", 1},
	{"retry_behind", "reference/changes.md", "That node sends the retry as an ordinary change, with the same `key`.",
		"retry-told-again", "testdata/found/seed-1798492003102.yaml", 1798492003102},
	{"slot_lapsed", "reference/sessions.md", "The core has granted the call, and its streams are replaced before the claim has arrived",
		"slot-race-won-by-both", "mistakes/testdata/excuses/claims.yaml", 9},
	{"", "reference/sessions.md", "A retry never brings back what a clearing has taken.",
		"removal-leaves-values", "mistakes/testdata/excuses/mixed-retries.yaml", 4},
	{"", exceptions, "**Erased sessions stay erased,**", "excuse-erased-read-from-cache", "scenarios/erase-during-a-cut.yaml", 1},
	{"", exceptions, "Redacted and cleared content [then leaves the disks]",
		"excuse-retried-removal-ignored", "mistakes/testdata/excuses/mixed-retries.yaml", 3},
	{"", exceptions, "Redacted and cleared content [then leaves the disks]",
		"excuse-removal-stops-at-stand-in", "mistakes/testdata/excuses/mixed-give-up.yaml", 1},
	{"", "secure/erasure.md", "It comes back when that write arrives.",
		"excuse-erasure-outruns-label", "scenarios/link-fails-in-a-backlog.yaml", 1},
}

// Each excuse has a sentence of the manual and a mistake. TestMistakesAreCaught makes those mistakes.
func TestExcusesFollowTheManual(t *testing.T) {
	t.Parallel()
	list, err := mistakes.All()
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range ledger.Excuses() {
		if !slices.ContainsFunc(aimedRuns, func(a aimed) bool { return a.excuse == e.Name }) {
			t.Errorf("the excuse %s has no row", e.Name)
		}
	}
	for _, m := range list {
		if m.Area == aimedArea && !slices.ContainsFunc(aimedRuns, func(a aimed) bool { return a.mistake == m.Name }) {
			t.Errorf("the mistake %s has no row", m.Name)
		}
	}
	for _, a := range aimedRuns {
		page, err := os.ReadFile(filepath.Join(rootOf(t), "docs", a.page))
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(strings.Join(strings.Fields(string(page)), " "), a.sentence) {
			t.Errorf("%s does not say %q, on which the row of %s rests", a.page, a.sentence, a.mistake)
		}
		if !slices.ContainsFunc(list, func(m mistakes.Mistake) bool { return m.Name == a.mistake }) {
			t.Errorf("there is no mistake %s", a.mistake)
		}
		if _, err := os.Stat(filepath.Join(rootOf(t), "sim", a.scenario)); err != nil {
			t.Error(err)
		}
	}
}
