package backup

import (
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
)

// SaveStore begins a backup, and writes all records that r shows into it.
func SaveStore(r session.Reader, to inventory.Backup) error {
	spaces, err := replica.Spaces(r)
	if err != nil {
		return err
	}
	versions := make(map[string]string, len(spaces))
	for _, name := range spaces {
		at, err := replica.Vector(r, name)
		if err != nil {
			return err
		}
		versions[name] = at.String()
	}
	if err := to.Begin(versions); err != nil {
		return err
	}
	for e, err := range r.Scan(nil, nil, false) {
		if err == nil && !store.Own(e.Key) {
			err = to.Entry(e.Key, e.Value)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
