package views

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// longCursor is the number of origins up to which the changes of a page have long versions.
const longCursor = 256

// cursor makes the versions of the changes of one page. Wide ones are short versions, each made from the one before, so
// that a change does not cost a walk over all origins.
type cursor struct {
	known   *session.Checkpoints
	session string // empty: the changes are those of the space

	short session.Version // of the change before
	until int             // origins beyond its checkpoint at which a later checkpoint is looked for; 0: none was looked for yet
}

// token returns the token of at, which is the previous change's version plus dot.
func (c *cursor) token(at vclock.Vector, dot vclock.Dot) (string, error) {
	if c.until == 0 && at.Len() <= longCursor {
		return at.String(), nil
	}
	if c.short.Beyond = c.short.Beyond.With(dot); c.short.Beyond.Len() >= c.until {
		var err error
		if c.short, err = c.known.Shorten(c.session, at); err != nil && !errors.Is(err, session.ErrCorrupt) { // the long form will do
			return "", err
		}
		c.until = c.short.Beyond.Len() + session.WideVersion
	}
	return c.short.String(), nil
}

// NumberChanges gives each of the changes of a space its version: since with all changes up to that one.
func NumberChanges(r session.Reader, space string, changes []session.Change, since vclock.Vector) error {
	versions := cursor{known: session.CheckpointsOf(r, space)}
	for i := range changes {
		dot, err := vclock.ParseDot(changes[i].Dot)
		if err == nil {
			since = since.With(dot)
			changes[i].Version, err = versions.token(since, dot)
		}
		if err != nil {
			return fmt.Errorf("change %s: %w", changes[i].Dot, err)
		}
	}
	return nil
}
