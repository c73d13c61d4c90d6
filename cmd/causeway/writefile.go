package main

import (
	"compress/gzip"
	"crypto/rand"
	"errors"
	"io"
	"os"
	"strings"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// writeFile writes a file durably, whole or not at all. It compresses the file if the name ends in .gz.
func writeFile(name string, rights os.FileMode, write func(io.Writer) error) error {
	return disk.Write(partName(name), rights, func(w io.Writer) (string, error) { return name, writePacked(name, w, write) })
}

// partSuffix and some random letters end the name of a file that is being written.
const partSuffix = ".part-"

// partName returns a temporary name for a file. Commands that run at the same time get different ones.
func partName(name string) string { return name + partSuffix + rand.Text()[:10] }

// writePacked compresses what write writes, if name ends in .gz.
func writePacked(name string, to io.Writer, write func(io.Writer) error) error {
	if !strings.HasSuffix(name, ".gz") {
		return write(to)
	}
	z := gzip.NewWriter(to)
	return errors.Join(write(z), z.Close())
}
