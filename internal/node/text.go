package node

import (
	"context"
	"errors"
	"sync"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/texts"
)

// Text implements [service.Service]. A long text is merged a part at a time, and other readers have their turn in between.
func (n *Node) Text(ctx context.Context, space, id, name string) (t session.Text, err error) {
	if err := n.readable(space, id); err != nil {
		return t, err
	}
	for {
		err = n.look(func(r session.Reader) error {
			t, err = n.texts.read(r, space, id, name)
			return err
		})
		if !errors.Is(err, texts.ErrTextBehind) || ctx.Err() != nil {
			return t, err
		}
	}
}

// textReader keeps the texts that were read. The replica keeps those that are edited.
type textReader struct {
	mu    sync.Mutex // guards cache
	cache texts.Cache
}

func (t *textReader) read(r session.Reader, space, id, name string) (session.Text, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return texts.ReadText(r, &t.cache, space, id, name)
}
