package backups

import (
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// advantage is what a stored backup has over a newer one.
type advantage struct {
	writes   bool     // the stored backup has writes that the newer one lacks, or cannot be read
	fills    []string // the gaps of the newer backup whose content the stored one has, or may have
	sameGaps bool     // the stored backup names every gap of the newer one too
}

func (a advantage) isBetter() bool { return a.writes || len(a.fills) > 0 }

// holdsData reports whether path is a regular file that is not empty.
func holdsData(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular() && info.Size() > 0
}

// findAdvantage compares the backup at path with a newer one that has some gaps. It reads the whole file only if there are gaps.
// Together with an error it returns an advantage, because an unreadable file may be the backup of a later release.
func findAdvantage(path, newer string, gaps []string) (advantage, error) {
	if !holdsData(path) {
		return advantage{}, nil
	}
	var a advantage
	included, err := includesWrites(newer, path)
	if err == nil && len(gaps) > 0 {
		a, err = findFills(path, gaps)
	}
	if err != nil {
		return advantage{writes: true}, fmt.Errorf("cannot compare the new backup with %s; move that file away: %w", path, err)
	}
	a.writes = !included
	return a, nil
}

// includesWrites reports whether the backup in one file has all writes of that in another. An increment does not have those of a
// full backup, and an edge's backup does not have a core node's list of nodes and revocations.
func includesWrites(path, other string) (bool, error) {
	var indexes [2]*backup.Index
	for i, name := range []string{path, other} {
		from, file, err := openPacked(name)
		if err != nil {
			return false, err
		}
		defer func() { _ = file.Close() }() // it was only read
		if indexes[i], err = backup.OpenIndex(from); err != nil {
			return false, err
		}
	}
	own, wanted := indexes[0].Head, indexes[1].Head
	if own.Since != nil && wanted.Since == nil || own.Role != "core" && wanted.Role == "core" {
		return false, nil
	}
	return indexes[0].Includes(indexes[1])
}

// findFills looks for the content of some gaps in a backup. An encrypted backup does not show its files, so it may fill any gap
// that it does not name.
func findFills(path string, gaps []string) (a advantage, _ error) {
	from, file, err := openPacked(path)
	if err != nil {
		return a, err
	}
	defer func() { _ = file.Close() }() // it was only read
	search := fileSearch{found: map[string]bool{}}
	for _, gap := range gaps {
		search.found[session.FileNamesIn.FindString(gap)] = false
	}
	if search.End, err = backup.Read(from, &search); err != nil {
		return a, err
	}
	named := session.Among(search.gaps())
	a.fills = slices.DeleteFunc(slices.Clone(gaps), named)
	a.sameGaps = len(a.fills) == 0
	a.fills = slices.DeleteFunc(a.fills, func(gap string) bool {
		if gap == stillReceiving { // writes and files are compared, and only a core node has more than those
			return search.Role != "core"
		}
		id := session.FileNamesIn.FindString(gap)
		return id != "" && search.Key == "" && !search.found[id]
	})
	return a, nil
}

// fileSearch notes which of some files a backup has.
type fileSearch struct {
	summaryTarget
	found map[string]bool // has a key for each id that is looked for
}

// File implements [backup.Target].
func (s *fileSearch) File(f protocol.File, _ io.Reader) error {
	if _, wanted := s.found[f.ID]; wanted {
		s.found[f.ID] = true
	}
	return nil
}
