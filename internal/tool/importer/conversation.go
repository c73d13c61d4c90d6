package importer

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
)

// Write writes what the session with the conversation's id lacks, without the files: see [Importer.UploadFiles]. It deletes
// from c the turns that were removed from the session.
func (im *Importer) Write(ctx context.Context, c *chatfile.Conversation) error {
	_, err := im.writeConversation(ctx, c, false)
	return err
}

// Merge is [Importer.Write] for a session that somebody else has opened under the conversation's id.
func (im *Importer) Merge(ctx context.Context, c *chatfile.Conversation) error {
	_, err := im.writeConversation(ctx, c, true)
	return err
}

// NotExported is imported in place of a value that an export lacks. A placeholder would promise that the value arrives.
const NotExported = `"[causeway: this content was missing from the export]"`

// writeConversation writes what the session lacks, and reports whether it added messages to an existing session. With
// merge, somebody else may have opened that session. The turns that were removed from the session are deleted from c,
// so that their files are not uploaded again.
func (im *Importer) writeConversation(ctx context.Context, c *chatfile.Conversation, merge bool) (grown bool, err error) {
	opened := false
	var removed []string
	for part, err := range c.Parts() {
		if err == nil && merge {
			part, err = withoutOpening(part)
		}
		if err != nil {
			return false, err
		}
		done, err := im.sendImport(ctx, c.ID, large.ReplacePlaceholders(part, NotExported))
		if err != nil {
			return false, err
		}
		opened = opened || done.Opened
		grown = grown || done.Messages > 0
		if done.Removed != nil {
			removed = append(removed, *done.Removed...)
		}
	}
	if !opened {
		if err := im.labelExistingSession(ctx, c); err != nil {
			return false, err
		}
	}
	im.turns.Add(int64(len(c.Turns)))
	im.removed.Add(int64(len(removed)))
	isRemoved := session.Among(removed)
	c.Turns = slices.DeleteFunc(c.Turns, func(t chatfile.Turn) bool { return isRemoved(t.ID) })
	return grown && !opened, im.writeTextsAndEnd(ctx, c)
}

// withoutOpening returns a part of a copy for a session that somebody else has opened.
func withoutOpening(part []byte) ([]byte, error) {
	var members map[string]json.RawMessage
	if err := json.Unmarshal(part, &members); err != nil {
		return nil, err
	}
	delete(members, "session")
	return rawjson.Marshal(members)
}

// writeTextsAndEnd writes the texts of a conversation, and ends it if [Options.End] is set.
func (im *Importer) writeTextsAndEnd(ctx context.Context, c *chatfile.Conversation) error {
	names := slices.Sorted(maps.Keys(c.Texts))
	for _, change := range c.Changes {
		if _, listed := c.Texts[change.Text]; change.Text != "" && !listed { // the text is empty
			names = append(names, change.Text)
		}
	}
	for _, name := range names {
		if err := im.writeText(ctx, c, name); err != nil {
			return fmt.Errorf("text %s: %w", name, err)
		}
	}
	if !im.opts.End {
		return nil
	}
	err := im.opts.Client.Do(ctx, client.Call{Priority: "import",
		Method: http.MethodPost, Path: client.Path(im.opts.Space, c.ID, "/transitions"),
		Body: []byte(`{"to":"ended"}`), Key: "import:" + c.ID + ":ended",
	}, nil)
	if client.IsCode(err, "illegal_transition") { // it has ended
		return nil
	}
	return err
}

// importAnswer is what a node answers to a call of the import.
type importAnswer struct {
	session.Imported
	Version string `json:"version"`
}

// sendImport sends one request of the import, and counts what was new.
func (im *Importer) sendImport(ctx context.Context, id string, body []byte) (done importAnswer, err error) {
	err = im.opts.Client.Do(ctx, client.Call{Priority: "import",
		Method: http.MethodPost, Path: client.Path(im.opts.Space, id, "/import"), Body: body,
	}, &done)
	if err != nil {
		return done, err
	}
	if done.Opened {
		im.opened.Add(1)
	}
	im.messages.Add(int64(done.Messages))
	im.changes.Add(int64(done.Changes))
	return done, nil
}
