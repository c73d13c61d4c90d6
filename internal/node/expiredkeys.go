package node

import (
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/keyexpiry"
)

func (n *Node) keyClock() keyexpiry.Clock { return keyexpiry.ClockAt(time.Now(), n.ClockDispute()) }

// keyCheck returns the check for the expired Redis keys of a session with this context, or nil if the session has no keys.
func (n *Node) keyCheck(r session.Reader, space, id string, context []byte) (*keyexpiry.Check, error) {
	if !keyexpiry.MayHaveKeys(context) {
		return nil, nil
	}
	m, err := session.HeadAt(r, space, id)
	if m == nil || err != nil {
		return nil, err
	}
	return &keyexpiry.Check{Source: &session.Source{Reader: r, Space: space, Session: id, Head: m}, Clock: n.keyClock()}, nil
}

// hideExpiredKeys takes the values of expired Redis keys out of the document of the session that is stored under id.
func (n *Node) hideExpiredKeys(r session.Reader, space, id string, doc *session.Document) error {
	check, err := n.keyCheck(r, space, id, doc.Context)
	if check == nil {
		return err
	}
	return check.HideInDocument(doc)
}

// hideExpiredKeysInCopy is hideExpiredKeys for a part of a copy.
func (n *Node) hideExpiredKeysInCopy(r session.Reader, space, id string, part *session.Copy) error {
	if part.Session == nil {
		return nil
	}
	check, err := n.keyCheck(r, space, id, part.Session.Context)
	if check == nil {
		return err
	}
	return check.HideInCopy(part)
}

// hideExpiredKeysInAnswer is hideExpiredKeys for the answer to a write that is stored. doc may be nil.
func (n *Node) hideExpiredKeysInAnswer(space, id string, doc *session.Document) error {
	if doc == nil || !keyexpiry.MayHaveKeys(doc.Context) {
		return nil
	}
	if err := n.look(func(r session.Reader) error { return n.hideExpiredKeys(r, space, id, doc) }); err != nil {
		return fmt.Errorf("the write is stored, but its answer cannot be read: %w", err)
	}
	return nil
}
