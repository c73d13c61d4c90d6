package gossip

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"time"
)

// bookFile holds the time of writing in milliseconds, 8 bytes, and what
// [peers.Book.Tell] gave then.
const bookFile = "peers"

// load takes what was known before the node was started. It is a hint, so
// nothing that is wrong with the file keeps the node from starting.
func (r *Ring) load() {
	if err := r.readBook(); err != nil && !errors.Is(err, fs.ErrNotExist) {
		r.log.Warn("gossip: who was known before is not read", slog.Any("error", err))
	}
}

func (r *Ring) readBook() error {
	root, err := os.OpenRoot(r.cfg.Dir)
	if err != nil {
		return err
	}
	defer root.Close()
	data, err := root.ReadFile(bookFile)
	if err != nil {
		return err
	}
	if len(data) < 8 {
		return fmt.Errorf("%s: %d bytes", bookFile, len(data))
	}
	now := time.Now()
	written := time.UnixMilli(int64(binary.BigEndian.Uint64(data)))
	if written.After(now) {
		written = now
	}
	_, err = r.book.Told(written, data[8:])
	return err
}

// save keeps the book for the next start.
func (r *Ring) save() {
	now := time.Now()
	data := binary.BigEndian.AppendUint64(nil, uint64(now.UnixMilli()))
	r.mu.Lock()
	data = append(data, r.book.Tell(now)...)
	r.mu.Unlock()
	if err := r.writeBook(data); err != nil {
		r.log.Warn("gossip: who is known is not kept", slog.Any("error", err))
	}
}

// writeBook replaces the file. It is not synced: an old or a lost one will do.
func (r *Ring) writeBook(data []byte) error {
	root, err := os.OpenRoot(r.cfg.Dir)
	if err != nil {
		return err
	}
	defer root.Close()
	if err := root.WriteFile(bookFile+".new", data, 0o600); err != nil {
		return err
	}
	return root.Rename(bookFile+".new", bookFile)
}
