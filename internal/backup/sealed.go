package backup

import (
	"bufio"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/store/keyring"
)

// An encrypted backup is an envelope around a whole plain backup. The envelope is a row of records too: a copy of the
// head, the sealed pieces of the plain backup, and a copy of the end. So its checksums show a cut or damaged stream to
// a reader without the key. A reader with the key believes only what is inside.
//
// The envelope of a wide backup also has copies of the spaces, between its first pieces.
const (
	sealedMagic     = "causeway backup 1, encrypted"
	wideSealedMagic = "causeway backup 2, encrypted"
)

// ErrKey says that the key of an encrypted backup is missing.
var ErrKey = errors.New("the backup is encrypted")

// CheckKey returns [ErrKey] unless the backup can be read with the keys, which may be nil.
func (h Head) CheckKey(keys *keyring.Ring) error {
	switch {
	case h.Key == "" || slices.Contains(keys.IDs(), h.Key):
		return nil
	case keys == nil:
		return fmt.Errorf("%w with the key %.40s: name the node's store_key with --store-key", ErrKey, h.Key)
	}
	return fmt.Errorf("%w with the key %.40s, but --store-key has only %s", ErrKey, h.Key, strings.Join(keys.IDs(), " and "))
}

// keyID returns [Head.Key] for a node with these keys, which may be nil.
func keyID(keys *keyring.Ring) string {
	if keys == nil {
		return ""
	}
	return keys.IDs()[0]
}

// serialBytes is enough for what an [envelopeHead] adds to a head.
const serialBytes = 64

// envelopeHead is the first record of an envelope.
type envelopeHead struct {
	Head
	Serial string `json:"serial"` // random, so that no two backups have the same head
}

// places binds each piece to the readable records before it, and to its position.
type places struct {
	head  [sha256.Size]byte
	count uint64
}

func (p *places) next() []byte {
	p.count++
	return binary.BigEndian.AppendUint64(append([]byte("backup\x00"), p.head[:]...), p.count)
}

// bind makes the later pieces depend on a readable record.
func (p *places) bind(k kind, key, value []byte) {
	keyHash, valueHash := sha256.Sum256(key), sha256.Sum256(value)
	p.head = sha256.Sum256(slices.Concat(p.head[:], []byte{byte(k)}, keyHash[:], valueHash[:]))
}

// sealer writes the pieces of an envelope.
type sealer struct {
	envelope recorder
	keys     *keyring.Ring
	places   places
	piece    []byte
}

// beginEnvelope writes the head of an envelope, and has all further records of w go into it.
func (w *writer) beginEnvelope(h Head) error {
	head, err := json.Marshal(envelopeHead{h, rand.Text()})
	if err != nil {
		return err
	}
	w.sealer = &sealer{envelope: w.recorder, keys: w.keys, places: places{head: sha256.Sum256(head)}}
	w.recorder = recorder{to: bufio.NewWriterSize(w.sealer, partSize)}
	return w.sealer.envelope.put(aHead, []byte(h.magic(true)), head)
}

// putOpen writes a record that can be read without the key.
func (s *sealer) putOpen(k kind, key, value []byte) error {
	s.places.bind(k, key, value)
	return s.envelope.put(k, key, value)
}

func (s *sealer) Write(b []byte) (n int, err error) {
	for plain := range slices.Chunk(b, partSize) {
		s.piece = s.keys.Seal(s.piece[:0], plain, s.places.next())
		if err := s.envelope.put(aPiece, nil, s.piece); err != nil {
			return n, err
		}
		n += len(plain)
	}
	return n, nil
}

// readEnvelope reads what follows the head of an envelope.
func (x *Index) readEnvelope(keys *keyring.Ring, to Target) (End, error) {
	o := &opener{envelope: x.from, keys: keys, places: places{head: x.hash}}
	if keys == nil {
		err := x.giveTo(to)
		if err == nil {
			_, err = io.Copy(io.Discard, o)
		}
		return o.end, err
	}
	if err := x.Head.CheckKey(keys); err != nil {
		return End{}, err
	}
	end, err := Read(o, to)
	if err == nil {
		_, err = io.Copy(io.Discard, o)
	}
	return end, err
}

// opener reads what is inside an envelope. Without keys it checks the envelope, and gives nothing.
type opener struct {
	envelope *reader
	keys     *keyring.Ring
	places   places
	piece    []byte
	left     []byte // of piece
	end      End
	err      error
}

func (o *opener) Read(b []byte) (int, error) {
	for len(o.left) == 0 && o.err == nil {
		o.err = o.next()
	}
	n := copy(b, o.left)
	o.left = o.left[n:]
	return n, o.err
}

func (o *opener) next() error {
	k, key, value, err := o.envelope.next()
	switch {
	case err != nil:
		return err
	case k == anErr:
		return unfinishedError(value)
	case k == anEnd:
		if err := json.Unmarshal(value, &o.end); err != nil {
			return fmt.Errorf("%w: its end: %w", ErrDamaged, err)
		}
		return io.EOF
	case o.keys != nil && (k == aSpace || k == aPart):
		o.places.bind(k, key, value)
		return nil
	case k != aPiece:
		return fmt.Errorf("%w: it has a record of kind %q", ErrDamaged, k)
	case o.keys == nil:
		return nil
	}
	if o.piece, err = o.keys.Open(o.piece[:0], value, o.places.next()); err != nil {
		return fmt.Errorf("%w: it was changed after it was written", ErrDamaged)
	}
	o.left = o.piece
	return nil
}
