package backup

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/protocol"
)

// Target takes what a backup holds. What it is given is its own.
type Target interface {
	Begin(h Head) error
	Entry(key, value []byte) error
	File(f protocol.File, content io.Reader) error
}

// SpaceTarget is a [Target] that also takes the spaces, in ascending order. They come between the head and the entries.
type SpaceTarget interface {
	Target
	Space(s Space) error
}

// Read gives all that a backup holds to the target, checked. Only when it returns
// without an error was the backup whole. It returns [ErrDamaged].
//
// Of an encrypted backup the target gets only the head and the spaces, and only the checksums are compared.
func Read(from io.Reader, to Target) (End, error) { return ReadWith(nil, from, to) }

// ReadWith is [Read], but decrypts an encrypted backup unless keys is nil. It also returns [ErrKey].
func ReadWith(keys *keyring.Ring, from io.Reader, to Target) (c End, err error) {
	x, err := OpenIndex(from)
	if err != nil {
		return c, err
	}
	if x.sealed {
		return x.readEnvelope(keys, to)
	}
	if err := x.giveTo(to); err != nil {
		return c, err
	}
	r := x.from
	for {
		k, key, value, err := r.next()
		if err != nil {
			return c, err
		}
		switch k {
		case anItem:
			c.Entries++
			c.Bytes += int64(len(key) + len(value))
			err = to.Entry(key, value)
		case aFile:
			c.Files++
			err = r.file(string(key), to, &c.Counts)
		case anEnd:
			return ended(value, c.Counts)
		case anErr:
			err = unfinishedError(value)
		default:
			err = fmt.Errorf("%w: it has a record of kind %q", ErrDamaged, k)
		}
		if err != nil {
			return c, err
		}
	}
}

// giveTo reads the spaces, and gives the head and the spaces to a target.
func (x *Index) giveTo(to Target) error {
	if err := to.Begin(x.Head); err != nil {
		return err
	}
	if to, ok := to.(SpaceTarget); ok {
		return x.each(to.Space)
	}
	return x.each(func(Space) error { return nil })
}

// ended reads the last record, and compares it with what was read.
func ended(value []byte, read Counts) (end End, err error) {
	if err := json.Unmarshal(value, &end); err != nil || end.Counts != read {
		return End{Counts: read}, fmt.Errorf("%w: it has %+v and should have %+v", ErrDamaged, read, end.Counts)
	}
	return end, nil
}

func (r *reader) file(name string, to Target, c *Counts) error {
	parts := strings.Split(name, "\x00")
	if len(parts) != 3 {
		return fmt.Errorf("%w: name of a file", ErrDamaged)
	}
	body := &content{r: r, counts: c}
	if err := to.File(protocol.File{Space: parts[0], Session: parts[1], ID: parts[2]}, body); err != nil {
		return err
	}
	_, err := io.Copy(io.Discard, body)
	return err
}

// content reads the parts of a file, or of the record of a space.
type content struct {
	r      *reader
	counts *Counts
	left   []byte
	ended  bool
}

func (p *content) Read(b []byte) (int, error) {
	for len(p.left) == 0 {
		if p.ended {
			return 0, io.EOF
		}
		k, _, value, err := p.r.next()
		switch {
		case err != nil:
			return 0, err
		case k == anErr:
			return 0, unfinishedError(value)
		case k != aPart:
			return 0, fmt.Errorf("%w: a file or a space does not end", ErrDamaged)
		}
		p.left, p.ended = value, len(value) == 0
		p.counts.Bytes += int64(len(value))
	}
	n := copy(b, p.left)
	p.left = p.left[n:]
	return n, nil
}
