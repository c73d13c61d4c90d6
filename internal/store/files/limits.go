package files

import (
	"fmt"
	"os"
	"strings"

	"github.com/causeway-sync/causeway/protocol"
)

// Bounds of what clients store in one session. Files of other nodes are always taken.
const (
	MaxFiles   = 10_000
	MaxUploads = 256 // that have begun and are not finished
)

// shortListing is the number of entries up to which a directory is listed for each upload. So small sessions take no memory.
const shortListing = 64

// An allowance says how many more files a directory can get before it may reach a bound. Each upload that begins and
// each new whole file takes one, and nothing gives one back. So an allowance is never too large, whatever is removed,
// and only a listing refuses an upload.
type allowance struct{ left int }

// admit returns [ErrTooMany] if a client may begin no further file in a session's directory.
func (s *Store) admit(dir string) error {
	s.naming.Lock()
	if s.spendAllowance(dir) {
		s.naming.Unlock()
		return nil
	}
	if s.allowances == nil {
		s.allowances = make(map[string]*allowance)
	}
	fresh := &allowance{} // files that come during the listing are taken off it
	s.allowances[dir] = fresh
	s.naming.Unlock()

	found, err := os.ReadDir(dir)
	places := 0
	if err == nil {
		places, err = freePlaces(found)
	}

	s.naming.Lock()
	defer s.naming.Unlock()
	fresh.left += places - 1
	if err != nil || len(found) <= shortListing {
		delete(s.allowances, dir)
	}
	return err
}

// spendAllowance takes one file off a directory's allowance, and reports whether the allowance covered that file. The
// caller holds s.naming.
func (s *Store) spendAllowance(dir string) bool {
	a := s.allowances[dir]
	if a == nil {
		return false
	}
	a.left--
	return a.left >= 0
}

// freePlaces returns how many files clients may begin in a directory with these entries, or [ErrTooMany].
func freePlaces(found []os.DirEntry) (int, error) {
	whole, open := 0, 0
	for _, e := range found {
		switch name := e.Name(); {
		case protocol.ValidFileID(name):
			whole++
		case strings.HasSuffix(name, infoSuffix):
		case strings.HasPrefix(name, newPrefix), strings.HasPrefix(name, upPrefix) && e.Type().IsRegular():
			open++ // a finished upload is a link to its file
		}
	}
	switch {
	case open >= MaxUploads:
		return 0, fmt.Errorf("%w: %d uploads are open", ErrTooMany, open)
	case whole+open >= MaxFiles:
		return 0, fmt.Errorf("%w: it has %d files", ErrTooMany, whole+open)
	}
	return min(MaxUploads-open, MaxFiles-whole-open), nil
}
