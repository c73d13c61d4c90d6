package main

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

// sameChat is [importer.conversation], but writes into an existing session only if that session has the same chat.
func (im *importer) sameChat(ctx context.Context, c *chatfile.Conversation) (grown bool, err error) {
	// Two chats of one name must not both find the session empty.
	lock := &im.nameLocks[crc32.ChecksumIEEE([]byte(c.ID))%uint32(len(im.nameLocks))]
	lock.Lock()
	defer lock.Unlock()
	if err := c.NameOpening(); err != nil {
		return false, err
	}
	grown, err = im.conversation(ctx, c, false)
	if !client.IsCode(err, "session_exists") || !c.MayJoin() {
		return grown, err
	}
	var stored session.Copy
	if err := apiGet(ctx, im.client, client.Path(im.space, c.ID, "/copy?limit=32&missing=mark"), &stored); err != nil {
		return false, fmt.Errorf("compare with the session of that name: %w", err)
	}
	err = c.Join(&stored, func(body json.RawMessage) (bool, error) {
		_, err := im.write(ctx, c.ID, large.ReplacePlaceholders(body, notExported))
		if client.IsCode(err, "unknown_parent") {
			return false, nil
		}
		return err == nil, err
	})
	if err != nil {
		return false, err
	}
	return im.conversation(ctx, c, false)
}

// isNameTaken reports whether a conversation was refused because its name is that of another session.
func isNameTaken(err error) bool {
	return errors.Is(err, chatfile.ErrOtherChat) || client.IsCode(err, "session_exists")
}

// setLabel takes one --label.
func (o *importOptions) setLabel(s string) error {
	one := labels{}
	if err := one.set(s); err != nil {
		return err
	}
	for key, value := range one {
		if value == "" || o.labels[key] != "" {
			return fmt.Errorf("got %q, want one value for each key, and no empty one", s)
		}
	}
	maps.Copy(o.labels, one)
	return nil
}

// label gives a conversation the labels of --label. A value that the file has stays, and is counted.
func (im *importer) label(c *chatfile.Conversation) {
	kept := false
	for key, value := range im.labels {
		c.AddLabel(key, value)
		kept = kept || c.Labels[key] != value
	}
	if kept {
		im.ownLabels.Add(1)
	}
}

// labelExisting gives a session that was there the conversation's owner and the labels of --label. The node adds only the
// labels that the session has never had.
func (im *importer) labelExisting(ctx context.Context, c *chatfile.Conversation) error {
	add := maps.Clone(c.Labels)
	maps.DeleteFunc(add, func(key, value string) bool { return value == "" || key != session.UserLabel && im.labels[key] == "" })
	if len(add) == 0 {
		return nil
	}
	err := im.client.Do(ctx, client.Call{Priority: "import",
		Method: http.MethodPost, Path: client.Path(im.space, c.ID, "/labels"), Body: rawjson.MustMarshal(add),
	}, nil)
	if err != nil {
		return fmt.Errorf("add labels: %w", err)
	}
	return nil
}
