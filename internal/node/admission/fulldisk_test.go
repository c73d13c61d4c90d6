package admission

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
)

func TestOnlyPatchesThatRemovePassTheReserve(t *testing.T) {
	t.Parallel()
	for patch, want := range map[string]store.Class{
		`{"a":null}`: store.Sync, `{"a":{"b":null,"c":null},"d":null}`: store.Sync,
		`{"a":"null"}`: store.Intake, `{"a":null,"b":1}`: store.Intake, `{"a":null,"b":{}}`: store.Intake,
		`{"a":[null]}`: store.Intake, `null`: store.Intake, `{"a":null`: store.Intake,
	} {
		if got := ClassOf(session.PatchContext{Patch: []byte(patch)}); got != want {
			t.Errorf("%s has class %d, want %d", patch, got, want)
		}
	}
}
