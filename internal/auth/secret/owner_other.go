//go:build !unix

package secret

import "io/fs"

// ofRoot reports whether a file belongs to root.
func ofRoot(fs.FileInfo) bool { return false }
