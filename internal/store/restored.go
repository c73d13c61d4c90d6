package store

import (
	"fmt"
	"os"
	"path/filepath"
)

// Restored reports whether the open store in dir was made from a backup, and has not adopted an identity since. Such a
// store came without an identity, whereas a copied directory has the identity of its original.
func Restored(dir string) (bool, error) {
	text, err := os.ReadFile(filepath.Join(dir, identityFile))
	if err != nil {
		return false, fmt.Errorf("read identity: %w", err)
	}
	_, mark, ok := parseIdentity(string(text))
	return ok && mark == birthmark{}, nil
}
