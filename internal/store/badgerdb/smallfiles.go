package badgerdb

import (
	"errors"
	"maps"
	"os"
)

// Badger begins a new value log file at each start and keeps all of them open. It removes only those that are mostly
// dead. So the collector merges small files, or each restart would cost a file descriptor for good.
const (
	smallFileBytes = 1 << 20
	mergeMin       = 16      // small files; fewer are left as they are
	mergeMax       = 256     // files that one start verifies and marks
	smallMark      = 1 << 40 // stated as the dead bytes of a small file, so that the collector picks it first
)

// markSmallFiles reports whether it has marked small value log files for the collector. Badger must be closed.
func markSmallFiles(dir string) (marked bool, err error) {
	small, err := smallFiles(dir)
	if err != nil || len(small) == 0 {
		return false, err
	}
	stats, err := readDiscards(dir)
	if errors.Is(err, os.ErrNotExist) { // Badger makes them anew
		return false, nil
	}
	if err != nil {
		return false, err
	}
	count := len(stats)
	maps.DeleteFunc(stats, func(_ int, dead uint64) bool { return dead >= smallMark })
	if unfinished := len(stats) < count; !unfinished && len(small) < mergeMin {
		return false, nil
	}
	for _, id := range small[:min(len(small), mergeMax)] {
		if _, err := keysOf(valuePath(dir, id)); err == nil { // a damaged file stays, and must not hold up the others
			stats[id], marked = smallMark, true
		}
	}
	return marked, stats.write(dir)
}

// smallFiles lists the value log files that are worth merging, the oldest first.
func smallFiles(dir string) (small []int, err error) {
	ids, err := valueFiles(dir)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		info, err := os.Stat(valuePath(dir, id))
		if err != nil {
			return nil, err
		}
		if info.Size() > logHeaderBytes && info.Size() < smallFileBytes { // Badger removes empty ones
			small = append(small, id)
		}
	}
	return small, nil
}
