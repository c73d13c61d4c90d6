package disk

import (
	"errors"
	"fmt"
	"strings"
)

// The errors that package store shares with badgerdb. Package store describes them, under the same names.
var (
	ErrReserve = errors.New("store: writes are refused for want of space")
	ErrShort   = errors.New("store: no writes at present")
	ErrFailed  = errors.New("store: a commit failed, the store takes no more writes")
	ErrClosed  = errors.New("store: closed")
)

// DamageError says that the store cannot be opened because a file is damaged.
type DamageError struct {
	File string // path of the file, or of the directory if it is not known
	Err  error
	Hint string // what the operator can do
}

func (e *DamageError) Error() string {
	return fmt.Sprintf("store file %s is damaged: %v (%s)", e.File, e.Err, e.Hint)
}

// Unwrap gives the cause.
func (e *DamageError) Unwrap() error { return e.Err }

const damageHint = "move the data directory aside and start with an empty one; " +
	"what the core or other nodes hold is fetched again"

// Damaged blames a file for err, unless err names a damaged file already.
func Damaged(file string, err error) *DamageError {
	if known, ok := errors.AsType[*DamageError](err); ok {
		return known
	}
	return &DamageError{File: file, Err: err, Hint: damageHint}
}

// FileIn finds the path below dir that Badger's message names, or gives dir.
func FileIn(message, dir string) string {
	at := strings.Index(message, dir)
	if at < 0 {
		return dir
	}
	path := message[at:]
	if end := strings.IndexAny(path, "\"\n ,"); end > 0 {
		path = path[:end]
	}
	return strings.TrimRight(path, ":.")
}
