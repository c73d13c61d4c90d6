package credentials

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// A restore does not write into [Dir], which may not be there yet: the node may get its keys, or join, afterwards. It leaves
// what the backup has in these files of the data directory, a JSON value a line. The node adds that to what it has when it
// next starts, so that nothing newer is dropped.
const (
	RestoredRecords = Dir + ".restored-records" // each a [trust.Record]
	RestoredTokens  = Dir + ".restored-tokens"  // each a revocation of tokens that only this node knows
)

// KeepRestored adds lines to one of the files above.
func KeepRestored(data, file string, lines [][]byte) error {
	earlier, err := readLines(filepath.Join(data, file))
	if err != nil {
		return err
	}
	return WriteFile(data, file, bytes.Join(slices.Concat(earlier, lines), []byte("\n")))
}

// TakeRestored gives the lines of one of the files above to take, if there are any. It deletes the file when take has succeeded.
func TakeRestored(data, file string, take func(lines [][]byte) error) error {
	name := filepath.Join(data, file)
	lines, err := readLines(name)
	if err != nil || len(lines) == 0 {
		return err
	}
	if err := take(lines); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return os.Remove(name)
}

// readLines returns the lines of a file that are not empty. A file that is not there has none.
func readLines(name string) ([][]byte, error) {
	text, err := os.ReadFile(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("credentials: %w", err)
	}
	return bytes.FieldsFunc(text, func(c rune) bool { return c == '\n' }), nil
}
