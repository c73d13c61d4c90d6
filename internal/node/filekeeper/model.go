package filekeeper

import (
	"context"
	"time"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/protocol"
)

// ModelFiles gives the files of a session for a model. It implements [modelapi.Files].
type ModelFiles struct {
	keeper         *Keeper
	space, session string
	wanted         map[protocol.File]bool // files that were here, and that a view has missed
}

// ForModel returns the files of a session for one view of a model.
func (k *Keeper) ForModel(space, id string) ModelFiles {
	return ModelFiles{k, space, id, map[protocol.File]bool{}}
}

// refetchWait is how long a model's view waits for files that were evicted or damaged.
const refetchWait = 5 * time.Second

// Refetch fetches the files that a view has missed, and calls again if any came. Files that take too long are fetched
// in the background.
func (m ModelFiles) Refetch(ctx context.Context, again func()) {
	if len(m.wanted) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, refetchWait)
	defer cancel()
	came := false
	for f := range m.wanted {
		defer m.keeper.Pin(f)()
		came = m.keeper.get(ctx, f) == nil || came // the view names a file that has not come
	}
	if ctx.Err() != nil {
		m.keeper.Want(m.space, m.session)
	}
	if came {
		again()
	}
}

// Find implements [modelapi.Files]. A file of large values counts as absent, whoever asks: it can hold a prompt, and a
// customer can name any id in her message.
func (m ModelFiles) Find(name string) *modelapi.Kept {
	if !protocol.ValidFileID(name) {
		return nil
	}
	f := protocol.File{Space: m.space, Session: m.session, ID: name}
	head, size, err := m.keeper.disk.ReadPart(f, 0, modelapi.HeadBytes)
	if err != nil {
		if m.keeper.disk.Wanted(f) {
			m.wanted[f] = true
		}
		return nil
	}
	if large.IsFile(head) {
		return nil
	}
	return &modelapi.Kept{Size: size, Head: head, Read: func() []byte {
		content, _, err := m.keeper.disk.ReadPart(f, 0, int(size))
		if err != nil {
			return nil
		}
		m.keeper.used(f)
		return content
	}}
}
