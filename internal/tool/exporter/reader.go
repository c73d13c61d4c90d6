package exporter

import (
	"context"
	"fmt"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/session/excerpt"
)

// Reader reads single sessions as conversations, for a caller that copies them to another node.
type Reader struct{ ex exporter }

// NewReader returns a reader that saves the attachments of its sessions in filesDir, each under its file id.
func NewReader(api *client.Client, filesDir string) *Reader {
	return &Reader{exporter{opts: Options{Client: api, Once: api}, filesDir: filesDir}}
}

// Read reads a whole session, and saves its attachments. The conversation's Lacks names the files that the node could not get.
func (r *Reader) Read(ctx context.Context, space, id string) (*chatfile.Conversation, error) {
	r.ex.opts.Space = space
	f, err := r.ex.fetchCopy(ctx, excerpt.Entry{Space: space, ID: id})
	if err != nil {
		return nil, fmt.Errorf("session %s: %w", id, err)
	}
	c := &f.Conversation
	c.ID = id
	if err := r.ex.saveFiles(ctx, space, c, c); err != nil {
		return nil, err
	}
	return c, nil
}
