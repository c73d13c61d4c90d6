// Package textfile decodes small text files as editors and shells save them: keys, tokens, certificates and
// configurations. Windows PowerShell writes UTF-16, and some editors put a byte order mark before UTF-8.
package textfile

import (
	"bytes"
	"errors"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Encodings names what [Decode] accepts, for messages.
const Encodings = "UTF-8, or UTF-16 with a byte order mark"

// The errors of [Decode]. None shows the content, which may be a secret.
var (
	ErrZeroByte  = errors.New("text with a zero byte (saved as UTF-32, or as UTF-16 without a byte order mark?)")
	ErrInnerMark = errors.New("text with a byte order mark after its start (joined from files that each have one?)")
	ErrBadUTF16  = errors.New("text in UTF-16 that is cut off or damaged")
)

// Decode returns the content of a text file in UTF-8, without its byte order mark. Only that mark selects UTF-16.
// Other content keeps its bytes, also those that are no UTF-8.
//
// Decode refuses text that a parser would misread. For example, PEM skips a certificate that follows a second mark.
func Decode(content []byte) ([]byte, error) {
	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), content)
	switch {
	case err != nil:
		return nil, err
	case bytes.Contains(text, []byte{0}):
		return nil, ErrZeroByte
	case bytes.Contains(text, []byte("\uFEFF")):
		return nil, ErrInnerMark
	case bytes.Contains(text, []byte("\uFFFD")) && !bytes.Contains(content, []byte("\uFFFD")): // the decoder replaced a unit
		return nil, ErrBadUTF16
	}
	return text, nil
}
