package node

import (
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// Locate implements [service.Service].
func (n *Node) Locate(space, name string) (id string, err error) {
	err = n.look(func(r session.Reader) error {
		id, err = session.Locate(r, space, name)
		return err
	})
	return id, err
}

// nameDocuments has documents say what clients call their sessions.
func nameDocuments(r session.Reader, docs []session.Document) (err error) {
	for i := range docs {
		if docs[i].ID, err = session.ShownName(r, docs[i].Space, docs[i].ID); err != nil {
			return err
		}
	}
	return nil
}

// nameDigest does the same for a digest.
func nameDigest(r session.Reader, d *service.Digest) (err error) {
	if d.Session != "" {
		d.Session, err = session.ShownName(r, d.Space, d.Session)
	}
	for i := 0; i < len(d.Each) && err == nil; i++ {
		d.Each[i].Session, err = session.ShownName(r, d.Space, d.Each[i].Session)
	}
	return err
}

// firstOfName returns the first session with the name of a session. Followers watch that one, so that they also learn of a
// session that continues theirs.
func firstOfName(id string) string {
	if name, generation := session.NameOf(id); generation > 0 {
		return session.SessionOf(name, 0)
	}
	return id
}

// continuation is [session.Continuation].
func continuation(r session.Reader, space, id string) (string, error) {
	m, err := session.HeadAt(r, space, id)
	if err == nil {
		id, _, err = session.Continuation(r, space, id, m)
	}
	return id, err
}
