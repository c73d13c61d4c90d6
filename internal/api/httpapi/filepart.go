package httpapi

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/protocol"
)

// filePartWait is how long a model's turn waits for a file that is at another site.
const filePartWait = 5 * time.Second

// getFilePart answers with the content part that a model gets for a file. A file that the node cannot get is a note.
func (a *api) getFilePart(w http.ResponseWriter, r *http.Request, space, id string, api modelapi.API, name string) error {
	fileID := r.PathValue("file")
	if !protocol.ValidFileID(fileID) {
		return refusal.ErrNoFile
	}
	ctx, cancel := context.WithTimeout(r.Context(), filePartWait)
	defer cancel()
	file, err := a.readForModel(ctx, space, id, fileID)
	absent := errors.Is(err, refusal.ErrNoFile) || errors.Is(err, refusal.ErrFileAway) || errors.Is(err, refusal.ErrFileDamaged) ||
		errors.Is(err, refusal.ErrDiskReserve) || ctx.Err() != nil
	if err != nil && !absent {
		return err
	}
	w.Header().Set("Cache-Control", "no-store") // no erasure reaches the cache of a browser
	return exchange.Reply(w, http.StatusOK, modelapi.KeptPart(api, fileID, name, file))
}

// readForModel reads a file, or only its head if no model gets so large a file. A file of large values counts as absent,
// as in the model view.
func (a *api) readForModel(ctx context.Context, space, id, fileID string) (*modelapi.Kept, error) {
	c, err := a.files.OpenFile(ctx, space, id, fileID)
	if err != nil {
		return nil, err
	}
	defer func() { _ = c.Close() }()
	size := c.Size()
	if size > modelapi.MaxFileBytes {
		size = modelapi.HeadBytes
	}
	content := make([]byte, size)
	if _, err := io.ReadFull(c, content); err != nil {
		return nil, err
	}
	if large.IsFile(content) {
		return nil, refusal.ErrNoFile
	}
	return &modelapi.Kept{Size: c.Size(), Head: content[:min(len(content), modelapi.HeadBytes)], Read: func() []byte { return content }}, nil
}
