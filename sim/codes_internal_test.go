package sim

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/sim/check"
)

// Codes are those of the API, and files may still have the names that the release had.
func TestCodes(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../docs/reference/errors.md") // a test of package problem writes it
	if err != nil {
		t.Fatal(err)
	}
	for _, code := range Codes() {
		if !regexp.MustCompile(`(?m)^### ` + code + `\n\n\*\*\d+`).Match(text) {
			t.Errorf("%s is no code of the API", code)
		}
	}
	for _, name := range []string{
		"base_too_old", "base_unknown", "disk_full", "disk_reserve", "edit_outside_text", "illegal_move", "invalid", "key_reused",
		"message_exists", "message_redacted", "no_message", "no_session", "overflow", "record_damaged", "session_away",
		"session_ended", "session_erased", "session_exists", "session_expired", "space_away", "text_behind", "text_full",
		"text_not_found", "too_big", "unknown", "unknown_parent", "version_moved", "wrong_kind",
	} {
		for _, code := range check.CodesOf(name) {
			if !slices.Contains(Codes(), code) {
				t.Errorf("%s stands for %s, which is no code", name, code)
			}
			if c := (&check.Call{Code: code}); !c.RefusedWith(name) {
				t.Errorf("a refusal with %s is none with %s", code, name)
			}
		}
	}
}
