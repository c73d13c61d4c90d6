package migrate

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/migrate/legacy"
)

// hasNames reports whether the index of names is complete. [legacy.Upgrade] writes the marker.
func hasNames(r session.Reader) (bool, error) {
	marker, err := r.Get([]byte("n/names"))
	return marker != nil, err
}

// indexNames notes the latest session of each name that was used more than once. The first release did not keep that
// index.
func indexNames(update Update) error { return update(legacy.Upgrade) }
