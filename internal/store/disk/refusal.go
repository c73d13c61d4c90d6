package disk

import (
	"errors"
	"fmt"
	"strings"
	"syscall"
)

// RefusedError says that the operating system refuses what the store needs. What the
// store holds is not damaged.
type RefusedError struct {
	File string // path of the file, or of the directory if it is not known
	Err  error
	Hint string // what the operator can do
}

func (e *RefusedError) Error() string {
	return fmt.Sprintf("store cannot use %s: %v (%s)", e.File, e.Err, e.Hint)
}

// Unwrap gives the cause.
func (e *RefusedError) Unwrap() error { return e.Err }

const (
	rightsHint = "let the user that runs causeway read and write the data directory and all files in it"
	spaceHint  = "make room on the disk; df and df -i show what is full"
)

// refusals are what the operating system can refuse, with what helps.
var refusals = []struct {
	errno syscall.Errno
	hint  string
}{
	{syscall.EACCES, rightsHint},
	{syscall.EPERM, rightsHint},
	{syscall.EROFS, "mount the file system for writing; the kernel's log says why it is read-only"},
	{syscall.ENOSPC, spaceHint},
	{syscall.EDQUOT, "raise the disk quota of the user that runs causeway"},
	{syscall.EMFILE, "raise the limit of open files: LimitNOFILE= of the unit, ulimit -n"},
	{syscall.ENFILE, "the whole machine has too many open files: find who holds them, or raise fs.file-max"},
	{syscall.ENOMEM, "leave the process more memory; vm.max_map_count bounds its mapped files"},
	{syscall.EIO, "check the disk, the kernel's log names its errors; save the directory before you repair anything"},
}

// Refused gives a [RefusedError] if the operating system's refusal is behind err, else err.
func Refused(dir string, err error) error {
	for _, r := range refusals {
		// Badger passes some errors on as text only.
		if !errors.Is(err, r.errno) && !strings.Contains(err.Error(), r.errno.Error()) {
			continue
		}
		file := FileIn(err.Error(), dir)
		if damage, ok := errors.AsType[*DamageError](err); ok {
			file, err = damage.File, damage.Err
		}
		return &RefusedError{File: file, Err: err, Hint: r.hint}
	}
	return err
}

// Short says that a commit was refused before anything was written.
func Short(err error) error {
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		return fmt.Errorf("%w: %w", ErrReserve, err)
	}
	return fmt.Errorf("%w: %w", ErrShort, err)
}

// Passing reports whether err says that nothing was written and that
// the same may succeed later.
func Passing(err error) bool { return errors.Is(err, ErrReserve) || errors.Is(err, ErrShort) }
