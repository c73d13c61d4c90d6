package client

import (
	"context"
	"errors"
	"net/url"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/session"
)

// Text reads a shared text. One that nobody has written yet is empty.
func (s *Session) Text(ctx context.Context, name string) (session.Text, error) {
	t := session.Text{Name: name}
	err := s.get(ctx, "/texts/"+url.PathEscape(name), &t)
	if IsCode(err, "text_not_found") && !errors.Is(err, ErrUnreachable) {
		err = nil // all nodes say so
	}
	return t, err
}

// Edit makes edits, each on what the one before it left, on the text that you
// have, and gives the text as it is now: with yours and with what others did
// meanwhile. Places are code points. After base_unknown and base_too_old, read the
// text again.
func (s *Session) Edit(ctx context.Context, t session.Text, edits ...text.Edit) (session.Text, error) {
	mine, err := text.Patch(t.Text, edits...)
	if err != nil {
		return t, err
	}
	var done struct {
		Version string      `json:"version"`
		Edits   []text.Edit `json:"edits"`
	}
	body := struct {
		Base  string      `json:"base,omitempty"`
		Edits []text.Edit `json:"edits"`
	}{t.Version, edits}
	writeErr := s.write(ctx, "/texts/"+url.PathEscape(t.Name)+"/edits", body, &done)
	if !isStored(writeErr) {
		return t, writeErr
	}
	if t.Version == "" { // somebody else may have begun it meanwhile
		t, err = s.Text(ctx, t.Name)
		return t, errors.Join(writeErr, err)
	}
	ours, err := text.Patch(mine, done.Edits...)
	if err != nil {
		return t, err
	}
	return session.Text{Name: t.Name, Text: ours, Version: done.Version, Conflicts: t.Conflicts}, writeErr
}
