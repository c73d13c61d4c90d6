package client

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"time"
)

const (
	refusedFolder   = "refused/"
	maxRefused      = 100
	maxRefusedBytes = 16 << 20

	checkEvery = time.Hour   // whether an erasure covers a copy
	checkAgain = time.Minute // if no node has told
	noVersion  = `""`        // no session is at the empty version
)

// Refusal is a message of an [Outbox] that a node has refused.
type Refusal struct {
	Space, Session string
	Draft          Draft // has its text in Content; see [TextOf]. It is empty for a clearing.
	Err            error

	number uint64
}

// Refused returns the refused messages, oldest first. Beyond 100 messages or 16 MiB, each refusal drops the oldest
// others. The copies of a session are dropped when the client erases the session, or learns that it was erased. [Outbox.Run]
// asks about them at its start, and then hourly.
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

// watchRefused has the copies dropped that another program's erasure covers, until ctx ends.
func (o *Outbox) watchRefused(ctx context.Context) {
	for ctx.Err() == nil {
		next := checkEvery
		letters, err := o.refusedLetters()
		if err != nil {
			warnOfCopies(err)
		}
		for _, l := range letters {
			if err := o.askAbout(ctx, l); err != nil && !blames(err) {
				next = checkAgain
			}
		}
		_ = pause(ctx, next) // the loop ends with ctx
	}
}

// askAbout has a node judge a refused letter again: it sends the letter's labels and age, on a condition that never holds. So
// nothing is written, and the answer is session_erased if an erasure covers the letter. That answer drops the copies.
func (o *Outbox) askAbout(ctx context.Context, l *letter) error {
	s := o.client.Session(l.Space, l.Session)
	s.Actor, s.queued = l.Actor, true
	labels := map[string]string{}
	maps.Copy(labels, l.Labels)
	call, err := s.post("/labels", labels)
	if err != nil {
		return err
	}
	call.Method, call.IfMatch, call.age = http.MethodPatch, noVersion, o.ageOf(l, time.Now())
	if err = o.client.Do(ctx, call, nil); refusedWith(err, http.StatusForbidden) { // the token may not change labels
		_, err = s.MarkedDocument(ctx)
	}
	return err
}
