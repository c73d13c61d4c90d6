package chatfile

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/causeway-sync/causeway/internal/format/textfile"
)

// listed names the documents of a file with their lines, faults by !.
func listed(t *testing.T, file []byte) string {
	t.Helper()
	var list []string
	for doc, err := range Documents(bytes.NewReader(file)) {
		if err != nil {
			t.Fatal(err)
		}
		var b bytes.Buffer
		for _, c := range doc.JSON {
			if c > ' ' {
				b.WriteByte(c)
			}
		}
		if doc.Err != nil {
			b.WriteByte('!')
		}
		list = append(list, fmt.Sprintf("%d %s", doc.Line, b.Bytes()))
	}
	return strings.Join(list, "\n")
}

func wide(order binary.AppendByteOrder, text string) []byte {
	var b []byte
	for _, u := range utf16.Encode([]rune(text)) {
		b = order.AppendUint16(b, u)
	}
	return b
}

func TestUTF16WithoutMarkIsRefused(t *testing.T) {
	t.Parallel()
	for _, order := range []binary.AppendByteOrder{binary.LittleEndian, binary.BigEndian} {
		var errs []error
		for _, err := range Documents(bytes.NewReader(wide(order, "{}\n{}\n"))) {
			errs = append(errs, err)
		}
		if len(errs) != 1 || !errors.Is(errs[0], textfile.ErrZeroByte) {
			t.Errorf("%v: got %v, want one error that names the encoding", order, errs)
		}
	}
}

// A file means the same however it was saved.
func TestDocumentsAsPeopleSaveThem(t *testing.T) {
	t.Parallel()
	const lines = "{\"id\":\"ä😀\"}\n{\"id\":2}\n"
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	if _, err := z.Write([]byte("\ufeff" + lines)); err != nil {
		t.Fatal(err)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	for name, file := range map[string][]byte{
		"plain": []byte(lines), "byte order mark": []byte("\ufeff" + lines), "CRLF": []byte(strings.ReplaceAll(lines, "\n", "\r\n")),
		"CR":              []byte(strings.ReplaceAll(lines, "\n", "\r")),
		"no last newline": []byte(strings.TrimSpace(lines)), "packed": packed.Bytes(),
		"UTF-16LE": wide(binary.LittleEndian, "\ufeff"+lines), "UTF-16BE": wide(binary.BigEndian, "\ufeff"+lines),
	} {
		if got := listed(t, file); got != "1 {\"id\":\"ä😀\"}\n2 {\"id\":2}" {
			t.Errorf("%s:\n%s", name, got)
		}
	}
	for in, want := range map[string]string{
		"\n\n{\"a\":1}\n  \n{\"b\":2}":                    "3 {\"a\":1}\n5 {\"b\":2}",
		"[{\"a\":1},{\"b\":2}]":                           "1 {\"a\":1}\n1 {\"b\":2}",
		"[\n {\n  \"a\": 1\n },\n {\n  \"b\": 2\n }\n]\n": "2 {\"a\":1}\n5 {\"b\":2}",
		"{\n \"a\": 1\n}\n{\n \"b\": 2\n}\n":              "1 {\"a\":1}\n4 {\"b\":2}",
		"{\"a\":1}\n{\"b\":\n{\"c\":3}\n":                 "1 {\"a\":1}\n2 !\n3 {\"c\":3}",
		"{\"a\":\n{\"b\":2}\n":                            "1 !\n2 {\"b\":2}",
		"[{\"role\":\"user\"},\n{\"role\":\"tool\"}]":     "1 [{\"role\":\"user\"},{\"role\":\"tool\"}]",
		"[{\"role\":\"user\"}]\n[{\"role\":\"tool\"}]\n":  "1 [{\"role\":\"user\"}]\n2 [{\"role\":\"tool\"}]",
		"[\n{\"a\":1},\n{\"b\":]\n":                       "2 {\"a\":1}\n3 !",
		"\n  [\n{\"a\":1},\n{\"b\":2}]":                   "3 {\"a\":1}\n4 {\"b\":2}",
		"[{\"a\":1}":                                      "1 {\"a\":1}\n1 !",
		"[{\"a\":1},":                                     "1 {\"a\":1}\n1 !",
		"[{\"role\":\"user\"}":                            "1 !",
		"":                                                "", "\n": "", "[]": "",
	} {
		if got := listed(t, []byte(in)); got != want {
			t.Errorf("%q gave\n%s\nwant\n%s", in, got, want)
		}
	}
}
