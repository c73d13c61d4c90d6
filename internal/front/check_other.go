//go:build !unix

package front

import "os"

// mayWrite reports only whether a directory exists: this system cannot be asked about the rest.
func mayWrite(dir string) error {
	_, err := os.Stat(dir)
	return err
}
