package disk

import (
	"compress/gzip"
	"crypto/rand"
	"errors"
	"io"
	"os"
	"strings"
)

// WriteOutput writes a command's output file durably, whole or not at all. It compresses the file if the name ends in .gz.
func WriteOutput(name string, perm os.FileMode, write func(io.Writer) error) error {
	return Write(PartName(name), perm, func(w io.Writer) (string, error) { return name, CompressByName(name, w, write) })
}

// PartSuffix and some random letters end the name of a file that is being written.
const PartSuffix = ".part-"

// PartName returns a temporary name for a file. Commands that run at the same time get different ones.
func PartName(name string) string { return name + PartSuffix + rand.Text()[:10] }

// CompressByName passes what write writes on to a writer. It compresses the bytes if name ends in .gz.
func CompressByName(name string, to io.Writer, write func(io.Writer) error) error {
	if !strings.HasSuffix(name, ".gz") {
		return write(to)
	}
	z := gzip.NewWriter(to)
	return errors.Join(write(z), z.Close())
}
