package inventory

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"syscall"
)

// Measure returns how many bytes each kind takes on the disk, below a data directory. It leaves out [Files], of which
// there can be millions: their holding keeps a count.
func Measure(data string) (map[string]uint64, error) {
	dir := os.DirFS(data)
	bytes := make(map[string]uint64)
	for _, k := range Kinds {
		if k.Name == Files {
			continue
		}
		for _, pattern := range k.Paths {
			for _, place := range []string{pattern, path.Join(CoreStore, pattern)} {
				n, err := allocated(dir, place)
				if err != nil {
					return nil, err
				}
				bytes[k.Name] += n
			}
		}
	}
	return bytes, nil
}

// allocated adds up the blocks of all that matches a pattern, since Badger's files are sparse. Files that vanish
// meanwhile, as in a compaction, count nothing.
func allocated(dir fs.FS, pattern string) (total uint64, err error) {
	names, err := fs.Glob(dir, pattern)
	for _, name := range names {
		if target, err := fs.ReadLink(dir, name); err == nil {
			if _, listed := OfPath(target); listed { // it is counted under its own name
				continue
			}
		}
		err = errors.Join(err, fs.WalkDir(dir, name, func(_ string, entry fs.DirEntry, err error) error {
			var info fs.FileInfo
			if err == nil {
				info, err = entry.Info()
			}
			if errors.Is(err, fs.ErrNotExist) {
				return nil
			}
			if err != nil {
				return err
			}
			if st, ok := info.Sys().(*syscall.Stat_t); ok {
				total += uint64(st.Blocks) * 512
			}
			return nil
		}))
	}
	return total, err
}
