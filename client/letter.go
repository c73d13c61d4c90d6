package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// letter is a write in an outbox. Its file has a checksum, then JSON.
type letter struct {
	Number     uint64            `json:"number"`
	Space      string            `json:"space"`
	Session    string            `json:"session"`
	Actor      string            `json:"actor,omitempty"`
	Durability string            `json:"durability,omitempty"`
	Labels     map[string]string `json:"labels,omitempty"`
	Draft      json.RawMessage   `json:"draft,omitempty"` // the body of the request
	ClearKey   string            `json:"clear,omitempty"` // the idempotency key of a clearing, which has no draft
	Refusal    *Problem          `json:"refusal,omitempty"`
	Taken      postmark          `json:"taken,omitzero"`
	// Version names the session that the letter was made for; see [seen.madeFor].
	Version string `json:"version,omitempty"`
	// BehindClear says that the letter was queued behind a clearing. It is older than that clearing, but is no retry.
	BehindClear bool `json:"behind_clear,omitempty"`

	id string // of the message
}

// path returns the path of the letter's session.
func (l *letter) path() string { return (&Session{Space: l.Space, ID: l.Session}).path("") }

func (l *letter) size() int { return max(4<<10, len(l.Draft)) }

func fileOf(number uint64) string { return fmt.Sprintf("%d.json", number) }

// numberOf is the inverse of fileOf. ok is false for a foreign name.
func numberOf(name string) (number uint64, ok bool) {
	number, err := strconv.ParseUint(strings.TrimSuffix(name, ".json"), 10, 63)
	return number, err == nil && name == fileOf(number)
}

// listLetters returns the numbers of the letters in a folder, in order.
func listLetters(s storage, folder string) (numbers []uint64, err error) {
	names, err := s.list(folder)
	for _, name := range names {
		if number, ok := numberOf(name); ok {
			numbers = append(numbers, number)
		}
	}
	slices.Sort(numbers)
	return numbers, err
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func checksum(b []byte) string { return fmt.Sprintf("%08x ", crc32.Checksum(b, castagnoli)) }

func writeLetter(s storage, folder string, l *letter) error {
	b, err := rawjson.Marshal(l)
	if err != nil {
		return err
	}
	return s.write(folder+fileOf(l.Number), append([]byte(checksum(b)), b...))
}

// readLetter returns nil without an error if the letter is gone.
func readLetter(s storage, folder string, number uint64) (*letter, error) {
	name := folder + fileOf(number)
	b, err := s.read(name)
	if err != nil {
		return nil, unlessMissing(err)
	}
	var l letter
	var members map[string]json.RawMessage
	whole := len(b) > 9 && string(b[:9]) == checksum(b[9:]) && json.Unmarshal(b[9:], &l) == nil && l.Number == number
	if whole && l.ClearKey == "" {
		whole = json.Unmarshal(l.Draft, &members) == nil && json.Unmarshal(members["id"], &l.id) == nil
	}
	if !whole {
		return nil, fmt.Errorf("%s is damaged, or none of ours: move it away to go on without it", name)
	}
	return &l, nil
}

// draft decodes the message. Members that [Draft] has no field for go to More.
func (l *letter) draft() (d Draft, err error) {
	if l.ClearKey != "" {
		return d, nil
	}
	var more, known map[string]json.RawMessage
	if err := errors.Join(json.Unmarshal(l.Draft, &d), json.Unmarshal(l.Draft, &more)); err != nil {
		return d, err
	}
	err = json.Unmarshal(rawjson.MustMarshal(d), &known)
	for name := range known {
		delete(more, name)
	}
	if len(more) > 0 {
		d.More = rawjson.MustMarshal(more)
	}
	return d, err
}
