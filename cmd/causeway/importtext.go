package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/tool/exporter"
)

// text writes a text of a conversation. One that is here is changed only if the file says
// that its text is younger, or goes on where it ends.
func (im *importer) text(ctx context.Context, c *chatfile.Conversation, name string) error {
	here, err := im.client.Session(im.space, c.ID).Text(ctx, name)
	if err != nil && !exporter.IsGone(err) {
		return err
	}
	want, listed := c.Texts[name]
	if !listed { // the text is empty, and need only exist
		if doc, err := im.client.Session(im.space, c.ID).Document(ctx); err != nil || slices.Contains(doc.Texts, name) {
			return err
		}
	} else if here.Text == want {
		return nil
	}
	said := session.Said{Op: c.ID + ":text:" + name + ":" + strconv.Itoa(len(here.Text))}
	for _, change := range c.Changes {
		if change.Text == name {
			said = change.Said
		}
	}
	edit := replace(here.Text, want)
	if here.Text != "" {
		younger, err := im.younger(ctx, c.ID, name, &said)
		if err != nil || !younger && (!said.At.IsZero() || edit.Del > 0 || edit.Pos < utf8.RuneCountInString(here.Text)) {
			return err
		}
	}
	return im.edit(ctx, c.ID, name, here.Version, edit, said)
}

// younger reports whether a text was edited later than the one of the same name here.
func (im *importer) younger(ctx context.Context, id, name string, said *session.Said) (bool, error) {
	if said.At.IsZero() {
		return false, nil
	}
	var part session.Copy
	err := apiGet(ctx, im.client, client.Path(im.space, id, "/copy?limit=1"), &part)
	if err != nil {
		return false, err
	}
	for _, change := range part.Changes {
		if change.Text == name {
			return change.Op != said.Op && change.At.Before(said.At), nil
		}
	}
	return true, nil
}

// edit makes an edit in parts, each on what the one before it made.
func (im *importer) edit(ctx context.Context, id, name, base string, whole text.Edit, said session.Said) error {
	for number := 0; ; number++ {
		part := whole
		n := min(len(whole.Ins), session.MaxTextInsert)
		for n < len(whole.Ins) && !utf8.RuneStart(whole.Ins[n]) {
			n--
		}
		part.Ins, whole.Ins = whole.Ins[:n], whole.Ins[n:]
		whole.Pos, whole.Del = whole.Pos+utf8.RuneCountInString(part.Ins), 0
		edits := []text.Edit{part}
		if part == (text.Edit{}) { // an empty text comes into being by an edit that leaves nothing
			edits = []text.Edit{{Ins: " "}, {Del: 1}}
		}
		by := said
		if whole.Ins != "" { // the last part is the one that the text is known by
			by.Op = fmt.Sprintf("%s/%d", said.Op, number)
		}
		body, err := rawjson.Marshal(map[string]any{"text": struct {
			session.Said
			Name  string      `json:"name"`
			Base  string      `json:"base,omitempty"`
			Edits []text.Edit `json:"edits"`
		}{by, name, base, edits}})
		if err != nil {
			return err
		}
		done, err := im.write(ctx, id, body)
		if err != nil {
			return err
		}
		base = done.Version
		im.changes.Add(1)
		if whole.Ins == "" {
			return nil
		}
	}
}

// replace gives the edit that makes one text of another: of what lies between the
// beginning and the end that they share.
func replace(from, to string) text.Edit {
	a, b := []rune(from), []rune(to)
	begin := 0
	for begin < min(len(a), len(b)) && a[begin] == b[begin] {
		begin++
	}
	end := 0
	for end < min(len(a), len(b))-begin && a[len(a)-1-end] == b[len(b)-1-end] {
		end++
	}
	return text.Edit{Pos: begin, Del: len(a) - end - begin, Ins: string(b[begin : len(b)-end])}
}
