package backup

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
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

// Read gives all that a backup holds to the target, checked. Only when it returns
// without an error was the backup whole. It returns [ErrDamaged].
//
// Of an encrypted backup the target gets only the head, and only the checksums are compared.
func Read(from io.Reader, to Target) (End, error) { return ReadWith(nil, from, to) }

// ReadWith is [Read], but decrypts an encrypted backup unless keys is nil. It also returns [ErrKey].
func ReadWith(keys *keyring.Ring, from io.Reader, to Target) (c End, err error) {
	_, inside := from.(*opener)
	r := &reader{from: from}
	k, key, value, err := r.next()
	if err != nil && inside {
		return c, err
	}
	if err != nil || k != aHead || !slices.Contains([]string{magic, incrementMagic, sealedMagic}, string(key)) {
		return c, fmt.Errorf("this is no backup that this version can read: %w", cmp.Or(err, ErrDamaged))
	}
	var h Head
	if err := json.Unmarshal(value, &h); err != nil {
		return c, fmt.Errorf("%w: its head: %w", ErrDamaged, err)
	}
	sealed := string(key) == sealedMagic
	if (h.Key != "") != (sealed || inside) {
		return c, fmt.Errorf("%w: its head is wrong about its encryption", ErrDamaged)
	}
	if sealed {
		return r.readEnvelope(value, h, keys, to)
	}
	if string(key) != h.magic() {
		return c, fmt.Errorf("%w: its head is wrong about being an increment", ErrDamaged)
	}
	if err := to.Begin(h); err != nil {
		return c, err
	}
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
			err = fmt.Errorf("the node could not finish the backup: %s", value)
		default:
			err = fmt.Errorf("%w: it has a record of kind %q", ErrDamaged, k)
		}
		if err != nil {
			return c, err
		}
	}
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

// content reads the parts of a file.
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
			return 0, fmt.Errorf("the node could not finish the backup: %s", value)
		case k != aPart:
			return 0, fmt.Errorf("%w: a file does not end", ErrDamaged)
		}
		p.left, p.ended = value, len(value) == 0
		p.counts.Bytes += int64(len(value))
	}
	n := copy(b, p.left)
	p.left = p.left[n:]
	return n, nil
}
