package check_test

import (
	"encoding/hex"
	"os"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/observe"
)

// Each kind of op is known, by its name in package session and in a list of changes.
func TestEveryKindIsKnown(t *testing.T) {
	t.Parallel()
	golden, err := os.ReadFile("../../internal/session/testdata/ops.golden") // has an op of each kind
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Fields(string(golden))
	for i := 0; i+1 < len(lines); i += 2 {
		b, err := hex.DecodeString(lines[i+1])
		if err != nil {
			t.Fatal(err)
		}
		op, err := session.DecodeOp(b)
		if err != nil {
			t.Fatal(err)
		}
		c := session.ChangeOf(&op)
		seen, err := observe.Change(&c)
		if err != nil {
			t.Errorf("%s: %v", lines[i], err)
		}
		name := strings.ToLower(strings.TrimPrefix(lines[i], "session."))
		if name == "textedit" {
			name = check.Text.String()
		}
		if name == "remove" { // here that is the removal of an element from a set
			name = "clear"
		}
		named, known := check.Kinds[name]
		shown, shownKnown := check.Kinds[seen.Kind]
		if !known || !shownKnown || named != shown {
			t.Errorf("%s: kinds has %q: %v, %q: %v, as one: %v", lines[i], name, known, seen.Kind, shownKnown, named == shown)
		}
	}
}
