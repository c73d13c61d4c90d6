package large_test

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/format/large"
)

func TestFileIsKnownByItsFirstLine(t *testing.T) {
	const released = "causeway values e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855\n"
	if got := string(large.Salt("")); got != released {
		t.Errorf(`Salt("") = %q, want %q, as every release writes it`, got, released)
	}
	for head, want := range map[string]bool{
		released + `"a value"`:             true,
		"":                                 false,
		"causeway values are these\n":      false,
		"see " + released:                  false,
		"a note\n" + released:              false,
		strings.TrimSuffix(released, "\n"): false,
	} {
		if got := large.IsFile([]byte(head)); got != want {
			t.Errorf("IsFile(%q) = %t, want %t", head, got, want)
		}
	}
}
