package httpapi

import (
	"context"

	"github.com/causeway-sync/causeway/vclock"
)

// caughtUp reports whether next covers all changes of a session at this node. A page may end before its limit, so
// without this answer a client must ask again until a page is empty.
func (a *api) caughtUp(ctx context.Context, space, id string, next vclock.Vector) bool {
	held, err := a.svc.Held(ctx, space, id)
	return err == nil && held.Beyond(next).IsEmpty() // the client's next call reports a fault
}
