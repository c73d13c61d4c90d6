package session

import (
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Clients name a session as they like, and use a name again after its session was
// erased or has expired. A session is stored under a name of [ValidName]'s alphabet,
// which is taken for good. So a name has generations, each a session of its own:
//
//	ann                      the first session called "ann"
//	n~~ann~~1                the second
//	n~~ann~40example.org~~0  the first session called "ann@example.org"
//
// Between the marks stands the name, in which each byte but letters, digits and
// "._:-" is written as "~" and two hex digits. Nodes that do not know of this take
// the second session for one of another name.
//
// A long name leaves no room for the marks and the number. Its later sessions are
// stored and shown under its [ShortName], and the long name leads to them.
const (
	generationOpen = "n~~"
	generationMark = "~~"

	MaxGeneration = 1 << 32
)

// CheckSessionName returns an error unless s is valid UTF-8 without control characters, neither "." nor "..", and short enough to be stored.
func CheckSessionName(s string) error {
	switch {
	case s == "" || s == "." || s == "..":
		return fmt.Errorf("session name %q: %w", s, ErrInvalid)
	case !utf8.ValidString(s) || strings.ContainsFunc(s, unicode.IsControl):
		return fmt.Errorf("session name %.60q is not UTF-8 text without control characters: %w", s, ErrInvalid)
	}
	stored := SessionOf(s, 0)
	if name, generation, ok := parseGeneration(s); ok && len(SessionOf(name, 0)) <= MaxNameBytes {
		stored = SessionOf(name, generation)
	}
	if n := len(stored); n > MaxNameBytes {
		return &LimitError{Err: ErrTooBig, What: "session name, in which characters other than A-Z a-z 0-9 . _ : - count three for each byte,",
			Got: n, Max: MaxNameBytes}
	}
	return nil
}

// SessionOf returns the stored name of one generation of a name. For generation 0 the result may exceed [MaxNameBytes].
func SessionOf(name string, generation uint64) string {
	stored := markedName(name, generation)
	if generation > 0 && len(stored) > MaxNameBytes {
		return markedName(ShortName(name), generation)
	}
	return stored
}

// markedName is [SessionOf] without a bound on the length.
func markedName(name string, generation uint64) string {
	if _, _, marked := parseGeneration(name); generation == 0 && ValidName(name) && !marked {
		return name
	}
	b := make([]byte, 0, len(generationOpen)+len(name)+16)
	b = append(b, generationOpen...)
	for i := range len(name) {
		if c := name[i]; plainInName(c) {
			b = append(b, c)
		} else {
			b = append(b, '~', "0123456789ABCDEF"[c>>4], "0123456789ABCDEF"[c&15])
		}
	}
	return string(strconv.AppendUint(append(b, generationMark...), generation, 10))
}

func plainInName(c byte) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' ||
		c == '.' || c == '_' || c == ':' || c == '-'
}

// NameOf returns the name and the generation of a stored session.
func NameOf(session string) (name string, generation uint64) {
	if name, generation, ok := parseGeneration(session); ok {
		return name, generation
	}
	return session, 0
}

// parseGeneration parses an escaped name from [SessionOf]. It also accepts generation 0 of a name that needs no escaping, by which a
// client asks for the first session of that name.
func parseGeneration(s string) (name string, generation uint64, ok bool) {
	rest, ok := strings.CutPrefix(s, generationOpen)
	at := strings.LastIndex(rest, generationMark)
	if !ok || at <= 0 {
		return "", 0, false
	}
	digits := rest[at+len(generationMark):]
	generation, err := strconv.ParseUint(digits, 10, 64)
	if err != nil || generation > MaxGeneration || strconv.FormatUint(generation, 10) != digits {
		return "", 0, false
	}
	b := make([]byte, 0, at)
	for i := 0; i < at; i++ {
		c := rest[i]
		if c == '~' {
			if i+2 >= at {
				return "", 0, false
			}
			n, err := strconv.ParseUint(rest[i+1:i+3], 16, 8)
			if err != nil || plainInName(byte(n)) || strings.ToUpper(rest[i+1:i+3]) != rest[i+1:i+3] {
				return "", 0, false
			}
			c, i = byte(n), i+2
		} else if !plainInName(c) {
			return "", 0, false
		}
		b = append(b, c)
	}
	return string(b), generation, true
}

// newestKey is the key of the latest generation of a name. A name with one generation has no such record.
func newestKey(space, first string) []byte {
	return append(append([]byte(newestPrefix+space), 0), first...)
}

const newestPrefix = "i/"

// NewestAt returns the latest generation of a name. first is the stored name of generation 0.
func NewestAt(r Reader, space, first string) (uint64, error) {
	key := newestKey(space, first)
	b, err := r.Get(key)
	if err != nil || b == nil {
		return 0, err
	}
	p := Unpacker{Rest: b}
	generation := p.Uint()
	return generation, p.End(key)
}

// NoteGeneration records the generation of a session, if it is the latest of its name.
func NoteGeneration(tx Tx, space, session string) error {
	name, generation := NameOf(session)
	if generation == 0 {
		return nil
	}
	first := SessionOf(name, 0)
	newest, err := NewestAt(tx, space, first)
	if err != nil || newest >= generation {
		return err
	}
	return tx.Put(newestKey(space, first), binary.AppendUvarint(nil, generation))
}

// RemakeNewest rebuilds the damaged record of a name's latest generation.
func RemakeNewest(tx Tx, key []byte) error {
	space, first, ok := strings.Cut(strings.TrimPrefix(string(key), newestPrefix), "\x00")
	if !ok {
		return fmt.Errorf("key %q of a name: %w", key, ErrCorrupt)
	}
	name, _ := NameOf(first)
	newest := uint64(0)
	for session, err := range SessionsFrom(tx, space, strings.TrimSuffix(markedName(name, 1), "1")) {
		if err != nil {
			return fmt.Errorf("find sessions of a name: %w", err)
		}
		if _, generation := NameOf(session); generation > newest {
			newest = generation
		}
	}
	return tx.Put(key, binary.AppendUvarint(nil, newest))
}

// Locate returns the stored name of the latest session that was opened under a name. An [ExactName] selects its own generation.
func Locate(r Reader, space, name string) (string, error) {
	if called, generation, ok := parseGeneration(name); ok {
		return SessionOf(called, generation), nil
	}
	first := SessionOf(name, 0)
	newest, err := NewestOfName(r, space, name)
	if err != nil || newest == 0 {
		return first, err
	}
	return SessionOf(name, newest), nil
}

// ExactName returns a name that selects this session even after its name is reused.
func ExactName(session string) string {
	name, _ := NameOf(session)
	if session != name {
		return session
	}
	return strings.TrimSuffix(markedName(name, 1), "1") + "0"
}

// IsExact reports whether a client's name is one of [ExactName].
func IsExact(name string) bool {
	_, _, exact := parseGeneration(name)
	return exact
}

// ShownName returns the name that clients see: the session's name, or its [ExactName] if the name has a later session.
func ShownName(r Reader, space, session string) (string, error) {
	name, generation := NameOf(session)
	newest, err := NewestOfName(r, space, name)
	if err != nil || generation >= newest {
		return name, err
	}
	return ExactName(session), nil
}

// NextSession returns the stored name of the generation that follows a session.
func NextSession(session string) string {
	name, generation := NameOf(session)
	return SessionOf(name, generation+1)
}
