package importer

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/tool/exporter"
)

// An export can have several sessions of one name. The earlier ones have exact names, and the present one has the plain name.

// generationsAfter returns, for each name with earlier sessions in the files, the generation that follows them.
func generationsAfter(files []string) (map[string]uint64, error) {
	after := map[string]uint64{}
	for _, file := range files {
		if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
			continue // a pipe can be read only once, and the import reports a file that cannot be read
		}
		f, err := os.Open(file)
		if err != nil {
			return nil, fmt.Errorf("import: %w", err)
		}
		for doc := range chatfile.Documents(f) { // the import reports bad documents
			var c struct{ ID string }
			if bytes.Contains(doc.JSON, []byte(`"n~~`)) && json.Unmarshal(doc.JSON, &c) == nil && session.IsExact(c.ID) {
				name, generation := session.NameOf(c.ID)
				after[name] = max(after[name], generation+1)
			}
		}
		_ = f.Close() // it was only read
	}
	return after, nil
}

// writeAfterEarlierSessions is [Importer.writeSameChat], but leaves room for the earlier sessions of the conversation's name.
func (im *Importer) writeAfterEarlierSessions(ctx context.Context, c *chatfile.Conversation) (grown bool, err error) {
	generation, follows := im.generations[c.ID]
	if follows {
		_, err = im.opts.Client.Session(im.opts.Space, c.ID).Document(ctx)
		if !client.IsCode(err, "session_not_found") {
			grown, err = im.writeSameChat(ctx, c)
			if !isNameTaken(err) {
				return grown, err
			}
		}
		c.ID = session.SessionOf(c.ID, generation)
	}
	return im.writeSameChat(ctx, c)
}

// nextSession returns the exact name of the first session of a name that the node does not have.
func (im *Importer) nextSession(ctx context.Context, id string) (string, error) {
	for name, generation := session.NameOf(id); ; generation++ {
		next := session.SessionOf(name, generation+1)
		if _, err := im.opts.Client.Session(im.opts.Space, next).Document(ctx); client.IsCode(err, "session_not_found") {
			return next, nil
		} else if err != nil && !exporter.IsGone(err) {
			return id, err
		}
	}
}
