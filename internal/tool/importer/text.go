package importer

import (
	"context"
	"fmt"
	"net/http"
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

// writeText writes a text of a conversation. It changes a stored text only if the file's text was edited later, or continues
// the stored text.
func (im *Importer) writeText(ctx context.Context, c *chatfile.Conversation, name string) error {
	stored, err := im.opts.Client.Session(im.opts.Space, c.ID).Text(ctx, name)
	if err != nil && !exporter.IsGone(err) {
		return err
	}
	want, listed := c.Texts[name]
	if !listed { // the text is empty, and need only exist
		if doc, err := im.opts.Client.Session(im.opts.Space, c.ID).Document(ctx); err != nil || slices.Contains(doc.Texts, name) {
			return err
		}
	} else if stored.Text == want {
		return nil
	}
	said := session.Said{Op: c.ID + ":text:" + name + ":" + strconv.Itoa(len(stored.Text))}
	for _, change := range c.Changes {
		if change.Text == name {
			said = change.Said
		}
	}
	edit := editBetween(stored.Text, want)
	if stored.Text != "" {
		newer, err := im.isNewerText(ctx, c.ID, name, &said)
		if err != nil || !newer && (!said.At.IsZero() || edit.Del > 0 || edit.Pos < utf8.RuneCountInString(stored.Text)) {
			return err
		}
	}
	return im.sendEdit(ctx, c.ID, name, stored.Version, edit, said)
}

// isNewerText reports whether a text was edited later than the stored text of the same name.
func (im *Importer) isNewerText(ctx context.Context, id, name string, said *session.Said) (bool, error) {
	if said.At.IsZero() {
		return false, nil
	}
	var part session.Copy
	err := im.opts.Client.Do(ctx, client.Call{Method: http.MethodGet, Path: client.Path(im.opts.Space, id, "/copy?limit=1")}, &part)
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

// sendEdit sends an edit in parts. Each part builds on the version that the previous part made.
func (im *Importer) sendEdit(ctx context.Context, id, name, base string, whole text.Edit, said session.Said) error {
	for number := 0; ; number++ {
		part := whole
		n := min(len(whole.Ins), session.MaxTextInsert)
		for n < len(whole.Ins) && !utf8.RuneStart(whole.Ins[n]) {
			n--
		}
		part.Ins = whole.Ins[:n]
		whole.Ins = whole.Ins[n:]
		whole.Pos += utf8.RuneCountInString(part.Ins)
		whole.Del = 0
		edits := []text.Edit{part}
		if part == (text.Edit{}) { // an edit that leaves nothing creates an empty text
			edits = []text.Edit{{Ins: " "}, {Del: 1}}
		}
		by := said
		if whole.Ins != "" { // only the last part has the text's own op id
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
		done, err := im.sendImport(ctx, id, body)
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

// editBetween returns the edit that turns one text into another. It replaces what lies between their common prefix and suffix.
func editBetween(from, to string) text.Edit {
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
