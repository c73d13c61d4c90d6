package redisapi

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
)

var errProtocol = errors.New("protocol error")

// maxSkipped is the longest argument that is read only to be refused. Redis takes no longer one either.
const maxSkipped = 512 << 20

// reader reads commands: arrays of bulk strings, or lines as people type them.
type reader struct {
	*bufio.Reader
	guest  bool   // the limits of guests hold
	memory *meter // of the commands that were read
}

// command reads the next one. It is empty for an empty line. A command that is too large is read to its
// end and gives errTooLarge, so that the connection can go on.
func (r reader) command() ([][]byte, error) {
	first, err := r.line()
	if err != nil {
		return nil, err
	}
	mostArgs, mostBytes, whose := MaxArgs, MaxCommand, ""
	if r.guest {
		mostArgs, mostBytes, whose = MaxGuestArgs, MaxGuestCommand, "unauthenticated "
	}
	if len(first) == 0 || first[0] != '*' {
		return r.inline(first, mostArgs)
	}
	n, err := length(first[1:], mostArgs, whose+"multibulk")
	if err != nil || n < 1 {
		return nil, err
	}
	args, total, skips := make([][]byte, 0, min(n, 64)), 0, false
	for range n {
		line, err := r.line()
		if err != nil {
			return nil, err
		}
		if len(line) == 0 || line[0] != '$' {
			return nil, fmt.Errorf("%w: expected '$', got %.1q", errProtocol, line)
		}
		size, err := length(line[1:], maxSkipped, whose+"bulk")
		if err != nil {
			return nil, err
		}
		skips = skips || size > MaxArg || total+size > mostBytes
		if size < 0 || skips && r.guest {
			return nil, fmt.Errorf("%w: invalid %sbulk length", errProtocol, whose)
		}
		if skips {
			if _, err := r.Discard(size + 2); err != nil {
				return nil, err
			}
			continue
		}
		total += size
		if err := r.memory.add(argMemory(size)); err != nil {
			return nil, err
		}
		arg := make([]byte, size+2)
		if _, err := io.ReadFull(r, arg); err != nil {
			return nil, err
		}
		if arg[size] != '\r' || arg[size+1] != '\n' {
			return nil, fmt.Errorf("%w: a bulk string does not end where it should", errProtocol)
		}
		args = append(args, arg[:size])
	}
	if skips {
		return nil, errTooLarge
	}
	return args, nil
}

// inline splits a line into at most so many arguments.
func (r reader) inline(line []byte, most int) (args [][]byte, err error) {
	for line = bytes.TrimLeft(line, spaces); len(line) > 0; line = bytes.TrimLeft(line, spaces) {
		var word []byte
		if word, line, err = inlineWord(line); err != nil {
			return nil, err
		}
		if len(args) == most {
			return nil, fmt.Errorf("%w: too big inline request", errProtocol)
		}
		if err := r.memory.add(valueBytes + len(word)); err != nil {
			return nil, err
		}
		args = append(args, word)
	}
	return args, nil
}

const spaces = " \t\r\n\v\f"

// inlineWord reads the first word of a line. Quotes keep spaces in a word, and a backslash within them escapes.
func inlineWord(line []byte) (word, rest []byte, err error) {
	word = []byte{}
	var quote byte
	for i := 0; i < len(line); i++ {
		c, rest := line[i], line[i+1:]
		switch {
		case quote == 0 && strings.IndexByte(spaces, c) >= 0:
			return word, rest, nil
		case quote == 0 && (c == '"' || c == '\''):
			quote = c
			continue
		case quote != 0 && c == quote && (len(rest) == 0 || strings.IndexByte(spaces, rest[0]) >= 0):
			return word, rest, nil
		case quote != 0 && c == quote:
			return nil, nil, errQuotes
		case c == '\\' && len(rest) > 0 && (quote == '"' || quote == '\'' && rest[0] == quote):
			c, i = rest[0], i+1
			if at := strings.IndexByte("nrtba", c); at >= 0 {
				c = "\n\r\t\b\a"[at]
			} else if b, err := hex.DecodeString(string(rest[1:min(3, len(rest))])); c == 'x' && err == nil && len(b) == 1 {
				c, i = b[0], i+2
			}
		}
		word = append(word, c)
	}
	if quote != 0 {
		return nil, nil, errQuotes
	}
	return word, nil, nil
}

var errQuotes = fmt.Errorf("%w: unbalanced quotes in request", errProtocol)

// line reads up to the end of a line. It holds until the next read.
func (r reader) line() ([]byte, error) {
	line, err := r.ReadSlice('\n')
	if errors.Is(err, bufio.ErrBufferFull) {
		return nil, fmt.Errorf("%w: too big inline request", errProtocol)
	}
	if err != nil {
		return nil, err
	}
	return bytes.TrimSuffix(line[:len(line)-1], []byte("\r")), nil
}

// whole reports whether another command has come already.
func (r reader) whole() bool {
	b, err := r.Peek(r.Buffered())
	if err != nil || len(b) == 0 {
		return false
	}
	left := 1
	for first := true; left > 0; first = false {
		end := bytes.IndexByte(b, '\n')
		if end < 0 {
			return false
		}
		line := bytes.TrimSuffix(b[:end], []byte("\r"))
		b = b[end+1:]
		if first && (len(line) == 0 || line[0] != '*') {
			return true
		}
		n := 0
		if len(line) > 1 {
			n, _ = strconv.Atoi(string(line[1:])) // what is no number is refused when it is read
		}
		switch {
		case first:
			left = max(n, 0)
			continue
		case n < 0 || n+2 > len(b):
			return n < 0
		}
		b = b[n+2:]
		left--
	}
	return true
}

func length(digits []byte, most int, what string) (int, error) {
	n, err := strconv.Atoi(string(digits))
	if err != nil || n > most {
		return 0, fmt.Errorf("%w: invalid %s length", errProtocol, what)
	}
	return n, nil
}

// Replies are values of these types, of string (a status), []byte (a bulk string), int64, float64, bool,
// nil and []any.
type (
	failure string          // with its code first, like "ERR no"
	pairs   []any           // a map: names and values in turn
	couples []any           // names and values in turn; version 3 has an array for each couple
	members []any           // a set
	pushed  []any           // what comes without having been asked for
	several []any           // replies of their own, one after the other
	noArray struct{}        // nil in place of an array, which version 2 writes as *-1
	version struct{ n int } // the connection speaks this version from here on
)

// writer writes replies as the version of the protocol wants them.
type writer struct {
	*bufio.Writer
	version int
}

func (w *writer) head(kind byte, n int64) {
	b := append(w.AvailableBuffer(), kind)
	b = append(strconv.AppendInt(b, n, 10), "\r\n"...)
	_, _ = w.Write(b) // the error stays until Flush
}

func (w *writer) text(kind byte, s string) {
	_ = w.WriteByte(kind)
	for i := range len(s) { // a line of its own must stay one
		if c := s[i]; c == '\r' || c == '\n' {
			_ = w.WriteByte(' ')
		} else {
			_ = w.WriteByte(c)
		}
	}
	_, _ = w.WriteString("\r\n")
}

func (w *writer) bulk(b []byte) {
	w.head('$', int64(len(b)))
	_, _ = w.Write(b)
	_, _ = w.WriteString("\r\n")
}

func (w *writer) reply(v any) {
	switch v := v.(type) {
	case nil:
		if w.version == 3 {
			_, _ = w.WriteString("_\r\n")
		} else {
			_, _ = w.WriteString("$-1\r\n")
		}
	case noArray:
		if w.version == 3 {
			w.reply(nil)
		} else {
			w.head('*', -1)
		}
	case string:
		w.text('+', v)
	case failure:
		w.text('-', string(v))
	case []byte:
		w.bulk(v)
	case int64:
		w.head(':', v)
	case int:
		w.head(':', int64(v))
	case []any:
		w.list('*', v)
	case members:
		w.list(w.kind('~'), v)
	case pushed:
		w.list(w.kind('>'), v)
	case pairs:
		if w.version != 3 {
			w.list('*', v)
			return
		}
		w.head('%', int64(len(v)/2))
		w.each(v)
	case couples:
		if w.version != 3 {
			w.list('*', v)
			return
		}
		w.head('*', int64(len(v)/2))
		for couple := range slices.Chunk(v, 2) {
			w.list('*', couple)
		}
	case several:
		w.each(v)
	case version:
		w.version = v.n
	default:
		w.text('-', fmt.Sprintf("ERR reply of type %T", v))
	}
}

// kind gives the kind that version 3 has, and version 2 writes as an array.
func (w *writer) kind(k byte) byte {
	if w.version == 3 {
		return k
	}
	return '*'
}

func (w *writer) list(kind byte, v []any) {
	w.head(kind, int64(len(v)))
	w.each(v)
}

func (w *writer) each(v []any) {
	for _, one := range v {
		w.reply(one)
	}
}
