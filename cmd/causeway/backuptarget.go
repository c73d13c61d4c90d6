package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/store/disk"
)

// incompleteSuffix ends the name of a backup that must not take the name that was asked for. It may still be the best copy
// that there is, so it is kept.
const incompleteSuffix = ".incomplete"

// backupTarget is where the command puts a backup: a file, or standard output.
type backupTarget struct {
	name        string
	acceptsGaps bool
	earlier     earlierBackups
	std         streams

	path    string // the name that the file has got
	refusal error  // why the file at name was not replaced, if it has more writes
}

// mayFollow refuses a target that a restore of the backup last may need.
func (t *backupTarget) mayFollow(last backup.Head) error {
	for _, path := range []string{t.name, t.name + incompleteSuffix} {
		if info, err := os.Stat(path); t.name == standardStream || err != nil || !info.Mode().IsRegular() {
			continue
		}
		replaced, err := new(backupSource).head(path, nil) // a file that is no backup is not needed
		if err == nil && (replaced.ID == last.ID && replaced.At.Equal(last.At) || last.MayNeed(replaced)) {
			return usagef("backup: the increment would replace %s, which a restore needs; name another file", path)
		}
	}
	return nil
}

// write checks a backup while it stores it.
func (t *backupTarget) write(stream io.Reader, withVersions bool) (*looking, error) {
	look := newLooking(withVersions)
	copyTo := func(w io.Writer) (err error) {
		buffered := bufio.NewWriterSize(w, 64<<10)
		if look.End, err = backup.Read(io.TeeReader(bufio.NewReaderSize(stream, 1<<20), buffered), look); err != nil {
			return err
		}
		return buffered.Flush()
	}
	if t.name == standardStream {
		return look, errors.Join(copyTo(t.std.out), syncIfFile(t.std.out))
	}
	part := partName(t.name)
	return look, disk.Write(part, 0o600, func(w io.Writer) (string, error) {
		err := writePacked(t.name, w, copyTo)
		if err == nil {
			err = t.makeWay(part, look.gaps())
		}
		return t.path, err
	})
}

// makeWay chooses the name of the new backup in the file part, and saves each better backup that it would displace.
func (t *backupTarget) makeWay(part string, gaps []string) error {
	last, unreadable := advantageOf(t.name, part, gaps)
	t.path = t.name + incompleteSuffix
	switch {
	case last.writes && !t.earlier.rotates:
		t.refusal = lacksWrites(t.path, t.name)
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
	if a, _ := advantageOf(t.name+incompleteSuffix, part, gaps); a.isBetter() { // prune reports an unreadable file
		return t.earlier.save(t.name + incompleteSuffix)
	}
	return nil
}

// removeNeedless deletes the backups that the stored one has superseded. It fails if another backup has more writes.
func (t *backupTarget) removeNeedless(gaps []string) error {
	if t.name == standardStream {
		return nil
	}
	var err error
	if t.path == t.name {
		err = disk.RemoveIfThere(t.name + incompleteSuffix)
	}
	return errors.Join(t.refusal, err, t.earlier.prune(t.path, gaps, t.std.err))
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

// report prints the summary, and fails if the backup has gaps that were not accepted.
func (t *backupTarget) report(look *looking, asJSON bool) error {
	summary := t.std.out
	if t.name == standardStream {
		summary = t.std.err
	}
	if err := look.print(summary, "backed up", asJSON); err != nil || backup.Whole(look.Head, look.End) {
		return err
	}
	lack := "PARTIAL: " + look.Partial
	if look.Partial == "" {
		lack = "LEFT OUT: " + look.LeftOut[0]
	}
	if len(look.LeftOut) > 1 {
		lack += "; the summary has more"
	}
	problem := fmt.Sprintf("the backup is not whole (%s)", lack)
	if t.name != standardStream {
		problem += "; it was written to " + t.path
	}
	if t.acceptsGaps {
		fmt.Fprintln(t.std.err, "causeway: warning:", plain(problem))
		return nil
	}
	return fmt.Errorf("%s. --partial accepts gaps", problem)
}
