package backup

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// Space is what a backup says of one space.
type Space struct {
	Name     string `json:"-"`
	Version  string `json:"version"`            // what the backup holds of the space
	Position []byte `json:"position,omitempty"` // for the next increment; nil if [Head.Position] has it
}

// maxSpaceBytes bounds the record of a space. It is enough for about 12 million feeds.
const maxSpaceBytes = 256 << 20

// Index is the beginning of a backup: its head, and its spaces in ascending order. It needs no key, and holds one record
// at a time. The spaces can be read only once.
type Index struct {
	Head Head

	from   *reader
	sealed bool              // from reads an envelope
	hash   [sha256.Size]byte // of the envelope's head
	inHead []string          // the names in Head.Spaces
	taken  int               // spaces
	last   string            // name of the last one
}

// OpenIndex reads the head of a backup. It returns [ErrDamaged].
func OpenIndex(from io.Reader) (*Index, error) {
	_, inside := from.(*opener)
	r := &reader{from: from}
	k, key, value, err := r.next()
	if err != nil && inside {
		return nil, err
	}
	if err != nil || k != aHead || !slices.Contains(magics, string(key)) {
		return nil, fmt.Errorf("this is no backup that this version can read: %w", cmp.Or(err, ErrDamaged))
	}
	var h Head
	if err := json.Unmarshal(value, &h); err != nil {
		return nil, fmt.Errorf("%w: its head: %w", ErrDamaged, err)
	}
	x := indexOf(h)
	x.from, x.sealed = r, string(key) == sealedMagic || string(key) == wideSealedMagic
	switch {
	case (h.Key != "") != (x.sealed || inside):
		return nil, fmt.Errorf("%w: its head is wrong about its encryption", ErrDamaged)
	case string(key) != h.magic(x.sealed), h.SpaceRecords < 0, h.Wide() && len(h.Spaces) > 0:
		return nil, fmt.Errorf("%w: its head is wrong about being an increment, or about its spaces", ErrDamaged)
	}
	if x.sealed {
		x.hash = sha256.Sum256(value)
	}
	return x, nil
}

func indexOf(h Head) *Index { return &Index{Head: h, inHead: slices.Sorted(maps.Keys(h.Spaces))} }

// Next returns the next space, or [io.EOF] after the last one.
func (x *Index) Next() (Space, error) {
	if x.taken == x.Head.SpaceCount() {
		return Space{}, io.EOF
	}
	x.taken++
	if !x.Head.Wide() {
		name := x.inHead[x.taken-1]
		return Space{Name: name, Version: x.Head.Spaces[name]}, nil
	}
	k, key, value, err := x.from.next()
	for err == nil && x.sealed && k == aPiece {
		k, key, value, err = x.from.next()
	}
	s := Space{Name: string(key)}
	switch {
	case err != nil:
		return s, err
	case k == anErr:
		return s, unfinishedError(value)
	case k != aSpace || s.Name <= x.last:
		return s, fmt.Errorf("%w: a space is missing or out of order", ErrDamaged)
	}
	x.last = s.Name
	text, err := io.ReadAll(io.LimitReader(&content{r: x.from, counts: new(Counts)}, maxSpaceBytes+1))
	if err != nil {
		return s, err
	}
	if len(text) > maxSpaceBytes || json.Unmarshal(text, &s) != nil {
		return s, fmt.Errorf("%w: the record of the space %.100s", ErrDamaged, s.Name)
	}
	return s, nil
}

// each calls take for the remaining spaces.
func (x *Index) each(take func(Space) error) error {
	for {
		s, err := x.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = take(s)
		}
		if err != nil {
			return err
		}
	}
}

// Includes reports whether this backup has every op of another one. An erased op counts as held, and a lost one does not.
// It reads the spaces of both.
func (x *Index) Includes(other *Index) (bool, error) {
	var own Space
	includes := x.Head.Lost <= other.Head.Lost
	err := other.each(func(s Space) (err error) {
		for err == nil && own.Name < s.Name {
			own, err = x.Next()
		}
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		held := ""
		if own.Name == s.Name {
			held = own.Version
		}
		includes = includes && versionIncludes(held, s.Version)
		return nil
	})
	return includes && err == nil, err
}

// versionIncludes is false if either version is malformed, so that nobody deletes a backup on that ground.
func versionIncludes(held, wanted string) bool {
	h, heldErr := vclock.ParseRecord(held)
	w, wantedErr := vclock.ParseRecord(wanted)
	return heldErr == nil && wantedErr == nil && h.Includes(w)
}

// Stream returns the index of a wide backup as a node takes it for an increment: the records of the head and of the
// spaces. It reads the spaces as it goes.
func (x *Index) Stream() (io.Reader, error) {
	s := &indexStream{index: x}
	s.out.to = bufio.NewWriter(&s.ready)
	head, err := json.Marshal(x.Head)
	if err != nil {
		return nil, err
	}
	return s, errors.Join(s.out.put(aHead, []byte(x.Head.magic(x.sealed)), head), s.out.to.Flush())
}

type indexStream struct {
	index *Index
	out   recorder
	ready bytes.Buffer // written by out, and not yet read
}

func (s *indexStream) Read(b []byte) (int, error) {
	if s.ready.Len() == 0 {
		space, err := s.index.Next()
		if err != nil {
			return 0, err
		}
		if err := errors.Join(space.write(s.out.put), s.out.to.Flush()); err != nil {
			return 0, err
		}
	}
	return s.ready.Read(b)
}

// write gives the records of a space to put. They are parts, like those of a file, because a space may outgrow one record.
func (s Space) write(put func(k kind, key, value []byte) error) error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	if len(text) > maxSpaceBytes {
		return fmt.Errorf("the feeds of the space %s take %d bytes, and a backup allows %d", s.Name, len(text), maxSpaceBytes)
	}
	if err := put(aSpace, []byte(s.Name), nil); err != nil {
		return err
	}
	for part := range slices.Chunk(text, partSize) {
		if err := put(aPart, nil, part); err != nil {
			return err
		}
	}
	return put(aPart, nil, nil)
}
