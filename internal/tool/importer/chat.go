package importer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"net/http"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
)

// writeSameChat is [Importer.writeConversation], but writes into an existing session only if that session has the same chat.
func (im *Importer) writeSameChat(ctx context.Context, c *chatfile.Conversation) (grown bool, err error) {
	// Two chats of one name must not both find the session empty.
	lock := &im.nameLocks[crc32.ChecksumIEEE([]byte(c.ID))%uint32(len(im.nameLocks))]
	lock.Lock()
	defer lock.Unlock()
	if err := c.NameOpening(); err != nil {
		return false, err
	}
	grown, err = im.writeConversation(ctx, c, false)
	if !client.IsCode(err, "session_exists") || !c.MayJoin() {
		return grown, err
	}
	var stored session.Copy
	call := client.Call{Method: http.MethodGet, Path: client.Path(im.opts.Space, c.ID, "/copy?limit=32&missing=mark")}
	if err := im.opts.Client.Do(ctx, call, &stored); err != nil {
		return false, fmt.Errorf("compare with the session of that name: %w", err)
	}
	err = c.Join(&stored, func(body json.RawMessage) (bool, error) {
		_, err := im.sendImport(ctx, c.ID, large.ReplacePlaceholders(body, NotExported))
		if client.IsCode(err, "unknown_parent") {
			return false, nil
		}
		return err == nil, err
	})
	if err != nil {
		return false, err
	}
	return im.writeConversation(ctx, c, false)
}

// isNameTaken reports whether a conversation was refused because its name is that of another session.
func isNameTaken(err error) bool {
	return errors.Is(err, chatfile.ErrOtherChat) || client.IsCode(err, "session_exists")
}

// addLabels gives a conversation the labels of [Options.Labels]. A value that the file has stays, and is counted.
func (im *Importer) addLabels(c *chatfile.Conversation) {
	kept := false
	for key, value := range im.opts.Labels {
		c.AddLabel(key, value)
		kept = kept || c.Labels[key] != value
	}
	if kept {
		im.ownLabels.Add(1)
	}
}

// labelExistingSession gives an existing session the conversation's owner and the labels of [Options.Labels].
// The node adds only the labels that the session has never had.
func (im *Importer) labelExistingSession(ctx context.Context, c *chatfile.Conversation) error {
	add := maps.Clone(c.Labels)
	maps.DeleteFunc(add, func(key, value string) bool {
		return value == "" || key != session.UserLabel && im.opts.Labels[key] == ""
	})
	if len(add) == 0 {
		return nil
	}
	err := im.opts.Client.Do(ctx, client.Call{Priority: "import",
		Method: http.MethodPost, Path: client.Path(im.opts.Space, c.ID, "/labels"), Body: rawjson.MustMarshal(add),
	}, nil)
	if err != nil {
		return fmt.Errorf("add labels: %w", err)
	}
	return nil
}
