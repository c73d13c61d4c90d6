package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/store/backup"
)

// earlierSuffix and a rising number end the name of a replaced backup. A date would let a wrong clock choose what is deleted.
const earlierSuffix = ".earlier-"

// earlierBackups are the files that --keep has saved from being replaced. A file is deleted only when a whole backup has all
// its writes, so no number of backups of an emptied node pushes the last good one out.
type earlierBackups struct {
	name string // of the newest backup
	keep uint
}

func (e earlierBackups) path(number int) string { return e.name + earlierSuffix + strconv.Itoa(number) }

// numbers returns those of the existing files, in ascending order.
func (e earlierBackups) numbers() ([]int, error) {
	files, err := os.ReadDir(filepath.Dir(e.name))
	var numbers []int
	for _, file := range files {
		number, err := strconv.Atoi(strings.TrimPrefix(file.Name(), filepath.Base(e.name)+earlierSuffix))
		if err == nil && file.Name() == filepath.Base(e.path(number)) {
			numbers = append(numbers, number)
		}
	}
	slices.Sort(numbers)
	return numbers, err
}

// makeWay saves the files that a new backup is about to replace. That backup is in the file part.
func (e earlierBackups) makeWay(next *looking, part string) error {
	numbers, err := e.numbers()
	if err != nil {
		return err
	}
	last := slices.Max(append(numbers, 0))
	info, err := os.Stat(e.name)
	if err == nil && info.Mode().IsRegular() && backup.Whole(next.Head, next.End) {
		last++
		err = os.Link(e.name, e.path(last))
		if err != nil && !errors.Is(err, os.ErrExist) { // some file systems have no hard links
			err = os.Rename(e.name, e.path(last))
		}
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if more, err := hasMore(e.name+incompleteSuffix, part); !more { // prune reports an unreadable file
		return err
	}
	return os.Rename(e.name+incompleteSuffix, e.path(last+1))
}

// prune deletes the oldest files that the newest backup has made needless. It fails if a file has writes that this backup lacks.
func (e earlierBackups) prune() error {
	numbers, err := e.numbers()
	if err != nil {
		return err
	}
	var needed []string
	var kept uint
	var errs []error
	for _, number := range slices.Backward(numbers) {
		switch more, err := hasMore(e.path(number), e.name); {
		case err != nil:
			errs = append(errs, err)
		case more:
			needed = append(needed, e.path(number))
		case kept < e.keep:
			kept++
		default:
			errs = append(errs, os.Remove(e.path(number)))
		}
	}
	if len(needed) > 0 {
		errs = append(errs, fmt.Errorf("the new backup %s lacks writes that these earlier ones have: %s. "+
			"If the node has lost data, restore the newest one from before the loss; causeway restore FILE shows what a file holds. "+
			"If the writes are meant to be gone, as after a space has moved, delete those files", e.name, strings.Join(needed, " ")))
	}
	return errors.Join(errs...)
}

// hasMore reports whether a file has writes that another backup lacks. An unreadable file may have some.
func hasMore(path, other string) (bool, error) {
	if info, err := os.Stat(path); errors.Is(err, os.ErrNotExist) || err == nil && info.Size() == 0 {
		return false, nil
	}
	included, err := includes(other, path)
	if err != nil {
		return true, fmt.Errorf("cannot compare the new backup with %s; move that file away: %w", path, err)
	}
	return !included, nil
}

// includes reports whether the backup in one file has all writes of that in another.
func includes(path, other string) (bool, error) {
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
	return indexes[0].Includes(indexes[1])
}
