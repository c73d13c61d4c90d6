package node

import (
	"context"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/keyexpiry"
)

// expiredKeys hides the values and messages of expired Redis keys from the clients of the other APIs.
type expiredKeys struct {
	reads        *storeReads
	clockDispute func() time.Duration // see [Node.ClockDispute]
}

// clock returns the present time, by which keys expire.
func (k *expiredKeys) clock() keyexpiry.Clock { return keyexpiry.ClockAt(time.Now(), k.clockDispute()) }

// checkFor returns the check for the expired Redis keys of a session with this context, or nil if the session has no keys.
func (k *expiredKeys) checkFor(r session.Reader, space, id string, context []byte) (*keyexpiry.Check, error) {
	if !keyexpiry.MayHaveKeys(context) {
		return nil, nil
	}
	m, err := session.HeadAt(r, space, id)
	if m == nil || err != nil {
		return nil, err
	}
	return &keyexpiry.Check{Source: &session.Source{Reader: r, Space: space, Session: id, Head: m}, Clock: k.clock()}, nil
}

// hideInDocument takes the values of expired Redis keys out of the document of the session that is stored under id.
func (k *expiredKeys) hideInDocument(r session.Reader, space, id string, doc *session.Document) error {
	check, err := k.checkFor(r, space, id, doc.Context)
	if check == nil {
		return err
	}
	return check.HideInDocument(doc)
}

// hideInCopy is hideInDocument for a part of a copy.
func (k *expiredKeys) hideInCopy(r session.Reader, space, id string, part *session.Copy) error {
	if part.Session == nil {
		return nil
	}
	check, err := k.checkFor(r, space, id, part.Session.Context)
	if check == nil {
		return err
	}
	return check.HideInCopy(part)
}

// hideInAnswer is hideInDocument for the answer to a write that is stored. doc may be nil.
func (k *expiredKeys) hideInAnswer(space, id string, doc *session.Document) error {
	if doc == nil || !keyexpiry.MayHaveKeys(doc.Context) {
		return nil
	}
	if err := k.reads.look(func(r session.Reader) error { return k.hideInDocument(r, space, id, doc) }); err != nil {
		return fmt.Errorf("the write is stored, but its answer cannot be read: %w", err)
	}
	return nil
}

// hideList returns a reader in which the messages of a session's expired Redis list are redacted. For any other session it returns r.
func (k *expiredKeys) hideList(r session.Reader, space, id string) (session.Reader, error) {
	list, err := keyexpiry.FindExpiredList(r, space, id, k.clock)
	if list == nil {
		return r, err
	}
	if files, expands := r.(large.Marker); expands {
		return uncachedReader{list, files}, nil
	}
	return list, nil
}

// uncachedReader is a [messageReader] without the read cache.
type uncachedReader struct {
	session.Reader
	large.Marker
}

// listsIn returns the [search.Space].Hiding of a space.
func (k *expiredKeys) listsIn(r session.Reader, space string) func(id string) (session.Reader, error) {
	return func(id string) (session.Reader, error) {
		list, err := keyexpiry.FindExpiredList(r, space, id, k.clock)
		if list == nil {
			return nil, err
		}
		return list, nil
	}
}

// refuseEdit refuses the edit of a message in an expired list. No reader would get the edit, and its answer may repeat the message.
func (k *expiredKeys) refuseEdit(ctx context.Context, cmd *session.Command) error {
	do, edits := cmd.Do.(session.EditMessage)
	if !edits {
		return nil
	}
	return k.reads.withRepair(ctx, func() error {
		return k.reads.look(func(r session.Reader) error {
			list, err := keyexpiry.FindExpiredList(r, cmd.Space, cmd.Session, k.clock)
			if list == nil {
				return err
			}
			if hidden, err := list.Hides(do.ID); err != nil || !hidden {
				return err
			}
			return fmt.Errorf("message %.140q has expired: %w", do.ID, session.ErrMessageRedacted)
		})
	})
}
