package backups

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/store/disk"
)

// IncompleteSuffix ends the name of a backup that must not take the name that was asked for. It may still be the best copy
// that there is, so it is kept.
const IncompleteSuffix = ".incomplete"

// NeededError says that an increment would replace a backup that a restore of the increment needs.
type NeededError struct{ Path string }

func (e *NeededError) Error() string {
	return fmt.Sprintf("the increment would replace %s, which a restore needs", e.Path)
}

// target is where [Take] puts a backup: a file, or the output stream.
type target struct {
	name        string
	acceptsGaps bool
	earlier     earlierBackups
	output      io.Writer

	path    string // the name that the file has got
	refusal error  // why the file at name was not replaced, if it has more writes
}

// checkNotNeededBy returns a [*NeededError] if a restore of the backup with the head last may need the target file.
func (t *target) checkNotNeededBy(last backup.Head) error {
	for _, path := range []string{t.name, t.name + IncompleteSuffix} {
		if info, err := os.Stat(path); t.name == Stream || err != nil || !info.Mode().IsRegular() {
			continue
		}
		replaced, err := new(backupSource).readHead(path, nil) // a file that is no backup is not needed
		if err == nil && (replaced.ID == last.ID && replaced.At.Equal(last.At) || last.MayNeed(replaced)) {
			return &NeededError{Path: path}
		}
	}
	return nil
}

// write checks a backup while it stores it.
func (t *target) write(stream io.Reader, withVersions bool) (*Summary, error) {
	read := newSummaryTarget(withVersions)
	copyTo := func(w io.Writer) (err error) {
		buffered := bufio.NewWriterSize(w, 64<<10)
		if read.End, err = backup.Read(io.TeeReader(bufio.NewReaderSize(stream, 1<<20), buffered), read); err != nil {
			return err
		}
		return buffered.Flush()
	}
	if t.name == Stream {
		return &read.Summary, errors.Join(copyTo(t.output), syncIfFile(t.output))
	}
	part := disk.PartName(t.name)
	return &read.Summary, disk.Write(part, 0o600, func(w io.Writer) (string, error) {
		err := disk.CompressByName(t.name, w, copyTo)
		if err == nil {
			err = t.choosePath(part, read.gaps())
		}
		return t.path, err
	})
}

// choosePath chooses the name of the new backup in the file part, and saves each better backup that it would displace.
func (t *target) choosePath(part string, gaps []string) error {
	last, unreadable := findAdvantage(t.name, part, gaps)
	t.path = t.name + IncompleteSuffix
	switch {
	case last.writes && !t.earlier.rotates:
		t.refusal = lacksWritesError(t.path, t.name)
		if unreadable != nil {
			t.refusal = fmt.Errorf("%w. The new backup is %s", unreadable, t.path)
		}
	case len(gaps) == 0 || t.acceptsGaps || last.sameGaps:
		t.path = t.name
	}
	if t.path == t.name && (last.isBetter() || t.earlier.rotates && holdsData(t.name)) {
		if err := t.earlier.save(t.name); err != nil {
			return err
		}
	}
	if a, _ := findAdvantage(t.name+IncompleteSuffix, part, gaps); a.isBetter() { // prune reports an unreadable file
		return t.earlier.save(t.name + IncompleteSuffix)
	}
	return nil
}

// removeSuperseded deletes the backups that the stored one has superseded, and returns those that may fill its gaps. It fails
// if another backup has more writes.
func (t *target) removeSuperseded(gaps []string) ([]Kept, error) {
	if t.name == Stream {
		return nil, nil
	}
	var removeErr error
	if t.path == t.name {
		removeErr = disk.RemoveIfThere(t.name + IncompleteSuffix)
	}
	kept, pruneErr := t.earlier.prune(t.path, gaps)
	return kept, errors.Join(t.refusal, removeErr, pruneErr)
}

// syncIfFile syncs an output that was redirected to a file.
func syncIfFile(out io.Writer) error {
	file, ok := out.(*os.File)
	if !ok {
		return nil
	}
	if info, err := file.Stat(); err != nil || !info.Mode().IsRegular() {
		return err
	}
	return file.Sync()
}
