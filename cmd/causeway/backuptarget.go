package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/causeway-sync/causeway/internal/store/backup"
	"github.com/causeway-sync/causeway/internal/store/disk"
)

// incompleteSuffix ends the name of a backup that --strict has failed. It may be the best copy that there is, so it is kept,
// but it must not replace a whole one.
const incompleteSuffix = ".incomplete"

// backupTarget is where the command puts a backup: a file, or standard output.
type backupTarget struct {
	name    string
	strict  bool
	earlier *earlierBackups // nil without --keep
	std     streams
}

// path returns the name that the file gets.
func (t backupTarget) path(whole bool) string {
	if t.strict && !whole {
		return t.name + incompleteSuffix
	}
	return t.name
}

// mayFollow refuses a target that a restore of the backup last may need.
func (t backupTarget) mayFollow(last backup.Head) error {
	for _, path := range []string{t.path(true), t.path(false)} {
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
func (t backupTarget) write(stream io.Reader, withVersions bool) (*looking, error) {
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
		if err == nil && t.earlier != nil {
			err = t.earlier.makeWay(look, part)
		}
		return t.path(backup.Whole(look.Head, look.End)), err
	})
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

// report prints the summary, and warns or fails if the backup is not whole.
func (t backupTarget) report(look *looking, asJSON bool) error {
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
	switch {
	case !t.strict:
		fmt.Fprintf(t.std.err, "causeway: warning: the backup is not whole (%s); --strict makes this a failure\n", plain(lack))
		return nil
	case t.name == standardStream:
		return fmt.Errorf("the backup is not whole (%s)", lack)
	}
	return fmt.Errorf("the backup is not whole (%s); it was written to %s", lack, t.path(false))
}
