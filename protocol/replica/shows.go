package replica

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/vclock"
)

// Shows reports whether the replica holds everything that since covers, a
// version of the session or, if that is empty, of the space. Of a session,
// what waits for its dependencies here does not count as held. Nor does a
// version of forgotten ops alone, if the replica has nothing of the session:
// folds can arrive before the erasure that names their session.
func Shows(r session.Reader, space, id string, since vclock.Vector) (bool, error) {
	if since.IsEmpty() {
		return true, nil
	}
	if id != "" { // the usual case, which costs one read
		applied, err := session.Vector(r, space, id)
		if err != nil || applied.Includes(since) {
			return err == nil, err
		}
		if applied.IsEmpty() {
			folded, err := allFolded(r, space, since)
			if err != nil || folded {
				return false, err
			}
		}
		holes, err := merge.Holes(r, space, id)
		if err != nil {
			return false, err
		}
		since = since.Beyond(holes) // the client may have got its version from a node that is lost
	}
	held, err := Vector(r, space)
	if err != nil || !held.Includes(since) || id == "" {
		return err == nil && held.Includes(since), err
	}
	for e, err := range r.Scan(session.WaitPrefix(space, id), nil, false) {
		if err != nil {
			return false, fmt.Errorf("scan what waits in session %s: %w", id, err)
		}
		dot, err := session.ParseWaitKey(space, id, e.Key)
		if err != nil {
			return false, err
		}
		if since.Covers(dot) {
			return false, nil
		}
	}
	return true, nil
}

// allFolded reports whether each op that a version names is in a fold.
func allFolded(r session.Reader, space string, version vclock.Vector) (bool, error) {
	for origin, seq := range version.All() {
		_, folded, err := session.FoldAt(r, space, vclock.Dot{Origin: origin, Seq: seq})
		if err != nil || !folded {
			return false, err
		}
	}
	return true, nil
}
