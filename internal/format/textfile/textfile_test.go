package textfile

import (
	"encoding/binary"
	"errors"
	"testing"
	"unicode/utf16"
)

const mark = "\uFEFF"

func inUTF16(order binary.AppendByteOrder, text string) string {
	var content []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		content = order.AppendUint16(content, unit)
	}
	return string(content)
}

func TestDecode(t *testing.T) {
	t.Parallel()
	const text = "# Schlüssel 🙂\r\nMDEy\r\n"
	for content, want := range map[string]string{
		"":                                      "",
		"a":                                     "a",
		mark:                                    "",
		text:                                    text,
		mark + text:                             text,
		"# \uFFFD":                              "# \uFFFD",
		mark + "# Schl\xfcssel\nkey":            "# Schl\xfcssel\nkey",
		inUTF16(binary.LittleEndian, mark+text): text,
		inUTF16(binary.BigEndian, mark+text):    text,
	} {
		if got, err := Decode([]byte(content)); err != nil || string(got) != want {
			t.Errorf("Decode(%q) = %q, %v; want %q", content, got, err, want)
		}
	}
}

func TestDecodeNamesTheCause(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		content string
		want    error
	}{
		"UTF-16LE without a mark": {inUTF16(binary.LittleEndian, "a\n"), ErrZeroByte},
		"UTF-16BE without a mark": {inUTF16(binary.BigEndian, "a\n"), ErrZeroByte},
		"UTF-32":                  {"\xff\xfe\x00\x00a\x00\x00\x00", ErrZeroByte},
		"UTF-16 after UTF-8":      {"a\n" + inUTF16(binary.LittleEndian, "b\n"), ErrZeroByte},
		"joined UTF-8":            {"a\n" + mark + "b\n", ErrInnerMark},
		"joined UTF-16":           {inUTF16(binary.LittleEndian, mark+"a\n"+mark+"b\n"), ErrInnerMark},
		"half a unit":             {inUTF16(binary.BigEndian, mark+"a") + "\x00", ErrBadUTF16},
	} {
		if got, err := Decode([]byte(c.content)); !errors.Is(err, c.want) {
			t.Errorf("%s: got %q, %v; want %v", name, got, err, c.want)
		}
	}
}
