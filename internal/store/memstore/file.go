package memstore

import (
	"math/rand/v2"
	"slices"
)

// sectorBytes is how much a disk writes whole or not at all. It is less than on a real disk, so that small records tear too.
const sectorBytes = 64

// file is a simulated [journal.File]. What Write has returned nil for is durable.
type file struct {
	content []byte
	fault   *syncFault

	unsynced []byte // of the write that failed; a crash decides what the disk has of it
	at       int
}

// syncFault is a failure that waits for a write to either file.
type syncFault struct {
	err    error
	random *rand.Rand
}

// Reserve is described at [journal.File].
func (f *file) Reserve(size int64) error {
	if missing := int(size) - len(f.content); missing > 0 {
		f.content = append(f.content, make([]byte, missing)...)
	}
	return nil
}

// Write is described at [journal.File]. A fault lets some writes pass, so that it can hit any piece of a long record.
func (f *file) Write(p []byte, at int64) error {
	if err := f.fault.err; err != nil && f.fault.random.IntN(3) > 0 {
		f.fault.err, f.unsynced, f.at = nil, slices.Clone(p), int(at)
		return err
	}
	copy(f.content[at:], p)
	return nil
}

// crash cuts the power. A disk writes sectors in any order, so it may have any of those that were not synced.
func (f *file) crash(random *rand.Rand) {
	lost := random.IntN(4) // of four sectors, on average
	for p, at := f.unsynced, f.at; len(p) > 0; {
		n := min(sectorBytes-at%sectorBytes, len(p))
		if random.IntN(4) >= lost {
			copy(f.content[at:], p[:n])
		}
		p, at = p[n:], at+n
	}
	f.unsynced = nil
}
