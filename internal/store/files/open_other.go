//go:build !linux

package files

import "os"

// openQuietly opens a file for reading. On this system every read counts as a use.
func openQuietly(path string) (*os.File, error) { return os.Open(path) }
