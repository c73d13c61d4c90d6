package service

import (
	"errors"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/session"
)

func TestGraphStateNeedsItsRole(t *testing.T) {
	t.Parallel()
	for member, guarded := range map[string]bool{"langgraph": true, "langgraphs": false} {
		for _, do := range []session.Action{
			session.OpenSession{Context: []byte(`{"` + member + `":{"a":1}}`)},
			session.PatchContext{Patch: []byte(`{"\u006c` + member[1:] + `":null}`)},
			session.AdjustContext{Changes: []session.Adjustment{{Path: "/" + member + "/a"}}},
		} {
			for _, say := range [][]string{nil, {"user"}, {"user", "checkpoint"}} {
				err := mayWrite(&token.Claims{Say: say}, &session.Command{Space: "shop", Session: "s", Do: do})
				if refused := guarded && len(say) == 1; errors.Is(err, token.ErrRole) != refused || !refused && err != nil {
					t.Errorf("%T at %s with the roles %q: %v", do, member, say, err)
				}
			}
		}
	}
}
