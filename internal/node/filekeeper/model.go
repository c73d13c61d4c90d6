package filekeeper

import (
	"bytes"
	"context"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/protocol"
)

// keptFiles gives the files of a session for a model. It implements [modelapi.Files].
type keptFiles struct {
	*fileKeeper
	space, session string
	wanted         map[protocol.File]bool // files that were here, and that a view has missed
}

// refetchWait is how long a model's view waits for files that were evicted or damaged.
const refetchWait = 5 * time.Second

// refetch fetches the files that a view has missed, and calls again if any came. Files that take too long are fetched
// in the background.
func (k keptFiles) refetch(ctx context.Context, again func()) {
	if len(k.wanted) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, refetchWait)
	defer cancel()
	came := false
	for f := range k.wanted {
		defer k.pin(f)()
		came = k.get(ctx, f) == nil || came // the view names a file that has not come
	}
	if ctx.Err() != nil {
		k.want(k.space, k.session)
	}
	if came {
		again()
	}
}

// headBytes is how much of a file is read to know what it is: photos begin with what the camera notes.
const headBytes = 128 << 10

// Find implements [modelapi.Files].
func (k keptFiles) Find(name string) *modelapi.Kept {
	if !protocol.ValidFileID(name) {
		return nil
	}
	f := protocol.File{Space: k.space, Session: k.session, ID: name}
	head, size, err := k.disk.ReadPart(f, 0, headBytes)
	if err != nil {
		if k.disk.Wanted(f) {
			k.wanted[f] = true
		}
		return nil
	}
	media, err := service.MediaType(bytes.NewReader(head))
	if err != nil {
		return nil
	}
	return &modelapi.Kept{Type: media, Size: size, Head: head, Read: func() []byte {
		content, _, err := k.disk.ReadPart(f, 0, int(size))
		if err != nil {
			return nil
		}
		k.used(f)
		return content
	}}
}
