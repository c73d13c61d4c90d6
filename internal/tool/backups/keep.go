package backups

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
)

// One of these suffixes and a rising number end the name of a replaced backup. A date would let a wrong clock choose what is
// deleted. There are two suffixes, so that a run without [Options.Rotate] leaves the files of a run with it alone.
const (
	EarlierSuffix = ".earlier-"
	keptSuffix    = ".kept-"
)

// earlierBackups are the files that were saved from being replaced. A file is deleted only when newer backups have all that it
// has, so no number of backups of an emptied node pushes the last good one out.
type earlierBackups struct {
	name    string // see [Options.Name]
	rotates bool   // see [Options.Rotate]
	keep    uint
}

func (e earlierBackups) prefix() string {
	if e.rotates {
		return e.name + EarlierSuffix
	}
	return e.name + keptSuffix
}

func (e earlierBackups) path(number int) string { return e.prefix() + strconv.Itoa(number) }

// numbers returns the numbers of the existing files, in ascending order.
func (e earlierBackups) numbers() ([]int, error) {
	files, err := os.ReadDir(filepath.Dir(e.name))
	if errors.Is(err, os.ErrPermission) && !e.rotates { // a directory that may only be written keeps all its files
		return nil, nil
	}
	var numbers []int
	for _, file := range files {
		number, err := strconv.Atoi(strings.TrimPrefix(file.Name(), filepath.Base(e.prefix())))
		if err == nil && file.Name() == filepath.Base(e.path(number)) {
			numbers = append(numbers, number)
		}
	}
	slices.Sort(numbers)
	return numbers, err
}

// save gives a file the next number. Where it can, it leaves the file under its old name too.
func (e earlierBackups) save(path string) error {
	numbers, err := e.numbers()
	if err != nil {
		return err
	}
	number := slices.Max(append(numbers, 0)) + 1
	for holdsData(e.path(number)) { // the directory could not be listed
		number++
	}
	err = os.Link(path, e.path(number))
	if err != nil && !errors.Is(err, os.ErrExist) { // some file systems have no hard links
		err = os.Rename(path, e.path(number))
	}
	return err
}

// prune deletes the oldest files that the backup at newest has made needless. Of the files that can fill one of its gaps, it
// keeps and returns the latest. It fails if a file has writes that the newest backup lacks.
func (e earlierBackups) prune(newest string, gaps []string) ([]Kept, error) {
	numbers, err := e.numbers()
	if err != nil {
		return nil, err
	}
	var needed []string
	var fillers []Kept
	var kept uint
	var errs []error
	for _, number := range slices.Backward(numbers) {
		switch a, err := findAdvantage(e.path(number), newest, gaps); {
		case err != nil:
			errs = append(errs, err)
		case a.writes:
			needed = append(needed, e.path(number))
		case len(a.fills) > 0:
			fillers = append(fillers, Kept{Path: e.path(number), Fills: a.fills})
			gaps = slices.DeleteFunc(slices.Clone(gaps), session.Among(a.fills))
		case kept < e.keep:
			kept++
		default:
			errs = append(errs, os.Remove(e.path(number)))
		}
	}
	if len(needed) > 0 {
		errs = append(errs, lacksWritesError(newest, needed...))
	}
	return fillers, errors.Join(errs...)
}

func lacksWritesError(newest string, earlier ...string) error {
	return fmt.Errorf("the new backup %s lacks writes that these earlier ones have: %s. "+
		"If the node has lost data, restore the newest one from before the loss; causeway restore FILE shows what a file holds. "+
		"If the writes are meant to be gone, as after a space has moved, delete those files", newest, strings.Join(earlier, " "))
}
