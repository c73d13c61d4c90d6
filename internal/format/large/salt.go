package large

import (
	"crypto/sha256"
	"fmt"
	"regexp"
)

// Salt returns the first line of a file of values, for [Packer.Salt]. Equal seeds give equal lines.
//
// HAZARD: [IsFile] knows the stored files of every release by this line, so its form must not change.
func Salt(seed string) []byte {
	return fmt.Appendf(nil, "causeway values %x\n", sha256.Sum256([]byte(seed)))
}

var saltPattern = regexp.MustCompile(`^causeway values [0-9a-f]{64}\n`)

// IsFile reports whether a file that begins with head holds large values, and so is no attachment. It needs none of the
// ops that refer to the file, which a node may lack.
func IsFile(head []byte) bool { return saltPattern.Match(head) }
