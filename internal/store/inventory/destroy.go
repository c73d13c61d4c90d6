package inventory

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// OrderFile is where an edge keeps the signed order to destroy its data. The edge does not start while the file is there.
const OrderFile = "erased"

// ErrOrdered says that an edge has an [OrderFile].
var ErrOrdered = errors.New("this edge was revoked with the order to erase its data")

// Ordered reports whether a data directory has an [OrderFile].
func Ordered(data string) bool { return disk.Exists(filepath.Join(data, OrderFile)) }

// Present lists what an edge's data directory has of [Kinds], apart from the [OrderFile] and empty directories.
// keys are the paths of [Secret] kinds, and rest are the others.
func Present(data string) (rest, keys []string, err error) {
	if _, err := os.ReadDir(data); err != nil { // Glob would hide the error
		return nil, nil, err
	}
	for _, k := range Kinds {
		for _, pattern := range k.Paths {
			names, err := fs.Glob(os.DirFS(data), pattern)
			if err != nil {
				return nil, nil, err
			}
			for _, name := range names {
				path := filepath.Join(data, name)
				switch inside, err := os.ReadDir(path); {
				case name == OrderFile || err == nil && len(inside) == 0:
				case k.Fate == Secret:
					keys = append(keys, path)
				default:
					rest = append(rest, path)
				}
			}
		}
	}
	return rest, keys, nil
}

// Destroy durably removes paths that [Present] gave. It goes on after an error.
func Destroy(paths []string) (err error) {
	for _, path := range paths {
		if slices.Contains([]string{"db", "files"}, filepath.Base(path)) { // these may be links to another disk
			err = errors.Join(err, empty(path))
		}
		if failed := os.RemoveAll(path); !errors.Is(failed, syscall.EBUSY) { // a mount point stays, empty
			err = errors.Join(err, failed)
		}
		err = errors.Join(err, disk.SyncDir(filepath.Dir(path)))
	}
	return err
}

func empty(dir string) error {
	inside, err := os.ReadDir(dir)
	for _, e := range inside {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
	}
	return errors.Join(err, disk.SyncDir(dir))
}
