package badgerdb

import "os"

// Badger begins a new value log file at each start and keeps all of them open. It removes only those that are mostly
// dead. So the collector merges small files, or each restart would cost a file descriptor for good.
const (
	smallFileBytes = 1 << 20
	mergeMin       = 16  // small files; fewer are left as they are
	mergeMax       = 256 // files that one start verifies and marks
)

// markSmallFiles replaces the marks of an earlier run by marks for small files, and reports whether there are any.
func markSmallFiles(dir string, stats discards) (marked bool, err error) {
	unfinished := false
	for id, dead := range stats {
		stats[id], unfinished = dead%firstMark, unfinished || dead >= firstMark
	}
	small, err := smallFiles(dir)
	if err != nil || !unfinished && len(small) < mergeMin {
		return false, err
	}
	for _, id := range small[:min(len(small), mergeMax)] {
		if _, err := keysOf(valuePath(dir, id)); err == nil { // a file that cannot be read stays, and must not hold up the others
			stats[id], marked = firstMark, true
		}
	}
	return marked, nil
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
