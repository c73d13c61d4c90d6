package chatfile

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/format/textfile"
)

// MaxBytes bounds one conversation in a file.
const MaxBytes = 64 << 20

// Document is one conversation in a file, as it stands there.
type Document struct {
	Line int // where it begins, from 1
	JSON json.RawMessage
	Err  error // why there is none; others may follow
}

// Documents yields the conversations of a file as people save them: one a line, one
// after the other over several lines, or in an array; in UTF-8, or in UTF-16 with a
// byte order mark; compressed by gzip or not. The error is that of reading.
func Documents(r io.Reader) iter.Seq2[Document, error] {
	return func(yield func(Document, error) bool) {
		in, err := opened(r)
		if err != nil {
			yield(Document{}, err)
			return
		}
		d := documents{in: in, yield: yield}
		if err := d.run(); err != nil && !errors.Is(err, errStop) {
			yield(Document{Line: d.line}, err)
		}
	}
}

// opened gives the text of a file as UTF-8.
func opened(r io.Reader) (*bufio.Reader, error) {
	in := bufio.NewReaderSize(r, 64<<10)
	if magic, _ := in.Peek(2); bytes.Equal(magic, []byte{0x1f, 0x8b}) {
		z, err := gzip.NewReader(in)
		if err != nil {
			return nil, fmt.Errorf("unpack: %w", err)
		}
		in = bufio.NewReaderSize(z, 64<<10)
	}
	if magic, _ := in.Peek(4); string(magic) == "PK\x03\x04" {
		return nil, errors.New("this is a ZIP archive: unpack it, and import the conversations.json in it")
	}
	in = bufio.NewReaderSize(transform.NewReader(in, unicode.BOMOverride(transform.Nop)), 64<<10)
	if begin, _ := in.Peek(2); bytes.Contains(begin, []byte{0}) {
		return nil, fmt.Errorf("got %w, want %s", textfile.ErrZeroByte, textfile.Encodings)
	}
	return in, nil
}

var (
	errStop    = errors.New("nobody wants more")
	errTooLong = fmt.Errorf("a conversation may take %d bytes", MaxBytes)
)

type documents struct {
	in    *bufio.Reader
	line  int // that was read last
	yield func(Document, error) bool
}

func (d *documents) give(doc Document) error {
	if !d.yield(doc, nil) {
		return errStop
	}
	return nil
}

// run reads lines, until the first of them turns out to be none.
func (d *documents) run() error {
	for begun := false; ; {
		if !begun && d.atArray() {
			return d.stream(d.in)
		}
		line, err := d.read()
		if errors.Is(err, io.EOF) && len(line) == 0 {
			return nil
		}
		if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, bufio.ErrTooLong) {
			return err
		}
		text := bytes.TrimSpace(line)
		if len(text) == 0 && err == nil {
			continue
		}
		if bytes.IndexByte(text, '\r') >= 0 && !json.Valid(text) { // lines may end so, too, and no text in JSON has it
			if err := d.returns(text); err != nil {
				return err
			}
			begun = true
			continue
		}
		var doc json.RawMessage
		fault := json.Unmarshal(text, &doc)
		if errors.Is(err, bufio.ErrTooLong) {
			fault = errTooLong
		} else if next, _ := d.in.Peek(1); fault != nil && !begun && len(next) > 0 && next[0] != '{' && text[0] == '{' {
			d.line--
			return d.stream(io.MultiReader(bytes.NewReader(line), d.in))
		}
		begun = true
		if err := d.give(Document{d.line, doc, fault}); err != nil {
			return err
		}
	}
}

// atArray reports whether the next line begins with an array, which may be indented.
func (d *documents) atArray() bool {
	begin, _ := d.in.Peek(64) // the read that follows reports an error
	return bytes.HasPrefix(bytes.TrimLeft(begin, " \t"), []byte("["))
}

// returns gives the documents of lines that end with a carriage return alone.
func (d *documents) returns(text []byte) error {
	d.line--
	for line := range bytes.SplitSeq(text, []byte("\r")) {
		d.line++
		line = bytes.TrimSpace(line)
		if len(line) == 0 {
			continue
		}
		var doc json.RawMessage
		fault := json.Unmarshal(line, &doc)
		if err := d.give(Document{d.line, doc, fault}); err != nil {
			return err
		}
	}
	return nil
}

// read gives the next line. Of one that is too long the rest is passed over.
func (d *documents) read() ([]byte, error) {
	var line []byte
	long := false
	for {
		piece, err := d.in.ReadSlice('\n')
		long = long || len(line)+len(piece) > MaxBytes
		if !long {
			line = append(line, piece...)
		}
		if errors.Is(err, bufio.ErrBufferFull) {
			continue
		}
		if len(piece) > 0 || len(line) > 0 {
			d.line++
		}
		if long {
			return nil, bufio.ErrTooLong
		}
		return line, err
	}
}

// stream reads values that go over lines, and arrays of conversations. What is damaged
// ends it: nobody can say where the next one begins.
func (d *documents) stream(r io.Reader) error {
	lines := lineCounter{in: r, line: d.line + 1}
	dec := json.NewDecoder(&lines)
	for {
		lines.begin = dec.InputOffset()
		err := d.value(dec, &lines)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if errors.Is(err, errTooLong) {
			return d.give(Document{Line: lines.at(lines.begin), Err: fmt.Errorf("%w; what is behind it was not read", err)})
		}
		if syntax, ok := errors.AsType[*json.SyntaxError](err); ok || errors.Is(err, io.ErrUnexpectedEOF) {
			at := lines.at(dec.InputOffset())
			if ok {
				at = lines.at(syntax.Offset)
			}
			return d.give(Document{Line: at, Err: fmt.Errorf("%w; what is behind it was not read", err)})
		}
		if err != nil {
			return err
		}
	}
}

func (d *documents) value(dec *json.Decoder, lines *lineCounter) error {
	begin := func(doc json.RawMessage) int { return lines.at(dec.InputOffset()) - bytes.Count(doc, []byte("\n")) }
	give := func(doc json.RawMessage) error { return d.give(Document{Line: begin(doc), JSON: doc}) }
	var doc json.RawMessage
	if b, err := firstByte(dec); err != nil || b != '[' {
		if err == nil {
			err = dec.Decode(&doc)
		}
		if err != nil {
			return err
		}
		return give(doc)
	}
	if _, err := dec.Token(); err != nil {
		return err
	}
	var items []json.RawMessage // of a list that is one conversation
	first := 0
	for dec.More() {
		doc = nil
		if err := dec.Decode(&doc); err != nil {
			return insideArray(err)
		}
		if len(items) > 0 || isItem(doc) {
			items = append(items, doc)
			if len(items) == 1 {
				first = begin(doc)
			}
			continue
		}
		if err := give(doc); err != nil {
			return err
		}
		lines.begin = dec.InputOffset()
	}
	if _, err := dec.Token(); err != nil {
		return insideArray(err)
	}
	if len(items) == 0 {
		return nil
	}
	all, err := rawjson.Marshal(items)
	if err != nil {
		return err
	}
	return d.give(Document{Line: first, JSON: all})
}

// insideArray makes an error of the end of the file: an array that is not closed was cut off.
func insideArray(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// firstByte looks at how the next value begins.
func firstByte(dec *json.Decoder) (byte, error) {
	if !dec.More() { // fills the buffer
		if _, err := dec.Token(); err != nil {
			return 0, err
		}
	}
	rest, err := io.ReadAll(io.LimitReader(dec.Buffered(), 4096))
	if err != nil {
		return 0, err
	}
	text := strings.TrimLeft(string(rest), " \t\r\n")
	if text == "" {
		return 0, nil
	}
	return text[0], nil
}

// lineCounter tells the line of an offset that was read, and reads no further than a
// conversation may go.
type lineCounter struct {
	in    io.Reader
	begin int64  // offset of the present conversation
	read  int64  // offset behind rest
	rest  []byte // what was read behind the offset that was asked for last
	line  int    // of the first byte of rest
}

func (l *lineCounter) Read(p []byte) (int, error) {
	left := l.begin + MaxBytes + 1 - l.read // the decoder may need a byte to see the end
	if left <= 0 {
		return 0, errTooLong
	}
	p = p[:min(int64(len(p)), left)]
	// After each read the decoder looks at all pending whitespace again, so large buffers are filled.
	n, err := l.in.Read(p)
	for err == nil && len(p) > 64<<10 && n < len(p) {
		var more int
		more, err = l.in.Read(p[n:])
		n += more
	}
	l.rest, l.read = append(l.rest, p[:n]...), l.read+int64(n)
	return n, err
}

func (l *lineCounter) at(offset int64) int {
	passed := min(max(offset-(l.read-int64(len(l.rest))), 0), int64(len(l.rest)))
	l.line += bytes.Count(l.rest[:passed], []byte("\n"))
	l.rest = l.rest[passed:]
	return l.line
}
