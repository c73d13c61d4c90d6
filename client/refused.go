package client

import (
	"errors"
	"slices"
)

const (
	refusedFolder   = "refused/"
	maxRefused      = 100
	maxRefusedBytes = 16 << 20
)

// Refusal is a message of an [Outbox] that a node has refused.
type Refusal struct {
	Space, Session string
	Draft          Draft // has its text in Content; see [TextOf]. It is empty for a clearing.
	Err            error

	number uint64
}

// Refused returns the refused messages, oldest first. Beyond 100 messages or 16 MiB, each refusal drops the oldest
// others. The copies of a session are dropped when the client erases the session, or learns that it was erased.
func (o *Outbox) Refused() ([]Refusal, error) {
	letters, err := o.refusedLetters()
	var list []Refusal
	for _, l := range letters {
		d, undecodable := l.draft()
		err = errors.Join(err, undecodable)
		list = append(list, Refusal{l.Space, l.Session, d, l.Refusal, l.Number})
	}
	return list, err
}

// Discard removes a message that [Outbox.Refused] has returned.
func (o *Outbox) Discard(r Refusal) error { return o.discard(r.number) }

func (o *Outbox) discard(number uint64) error {
	return o.storage.remove(refusedFolder + fileOf(number))
}

// refusedLetters returns the readable copies, and the errors of the others.
func (o *Outbox) refusedLetters() (letters []*letter, err error) {
	numbers, err := listLetters(o.storage, refusedFolder)
	for _, number := range numbers {
		l, unreadable := readLetter(o.storage, refusedFolder, number)
		err = errors.Join(err, unreadable)
		if l != nil {
			letters = append(letters, l)
		}
	}
	return letters, err
}

// keepRefused stores a copy of a letter, unless its session was erased.
func (o *Outbox) keepRefused(l *letter, refusal *Problem) error {
	if refusal.Code == "session_erased" {
		return nil
	}
	l.Refusal = refusal
	return o.storage.exclusively(func(last uint64) (uint64, error) {
		if err := writeLetter(o.storage, refusedFolder, l); err != nil {
			return last, err
		}
		return last, o.boundRefused(l)
	})
}

// boundRefused drops the oldest copies other than kept, until the rest are within the bounds.
func (o *Outbox) boundRefused(kept *letter) error {
	numbers, err := listLetters(o.storage, refusedFolder)
	count, total := 1, kept.size()
	for _, number := range slices.Backward(numbers) {
		if number == kept.Number {
			continue
		}
		size, failed := o.storage.size(refusedFolder + fileOf(number))
		count++
		total += size
		if count > maxRefused || total > maxRefusedBytes {
			failed = o.discard(number)
		}
		err = errors.Join(err, unlessMissing(failed))
	}
	return err
}
