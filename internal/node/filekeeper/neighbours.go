package filekeeper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/internal/sync/filesync"
	"github.com/causeway-sync/causeway/protocol"
)

// Neighbours is how an edge gets files from the other edges of its site.
type Neighbours interface {
	// FileSources names the neighbours to ask for a file. There are none while the whole site reaches the core.
	FileSources() []string
	// AskFile returns a part of a file, or an error if the neighbour gives none.
	AskFile(ctx context.Context, name string, ask protocol.FileAsk) (protocol.FilePart, error)
}

// anyNeighbour stands in the place of a core node while an edge fetches ahead without one. No node has this name.
const anyNeighbour = "(neighbours)"

// GiveNear answers a neighbour whose right to the space was checked. The error is [refusal.ErrNoFile] for a file that is
// not here, and for one that an erasure or a redaction has removed.
func (k *Keeper) GiveNear(ask protocol.FileAsk) (protocol.FilePart, error) {
	if k.node.Carried(ask.Space) != nil || !k.disk.Holds(ask.File) || k.erased(ask.Space, ask.Session) {
		return protocol.FilePart{}, refusal.ErrNoFile
	}
	if removed, _, err := k.removedFiles(ask.Space, ask.Session, ask.ID); err != nil || len(removed) > 0 {
		return protocol.FilePart{}, cmp.Or(err, refusal.ErrNoFile)
	}
	data, size, err := k.disk.ReadPart(ask.File, int64(ask.At), ask.Most)
	return protocol.FilePart{File: ask.File, Size: uint64(size), At: min(ask.At, uint64(size)), Data: data}, k.told(err)
}

// fetchNear tries each neighbour for a file, which the caller has entered. largest is [filesync.Download.Largest].
func (k *Keeper) fetchNear(ctx context.Context, f protocol.File, largest int64) error {
	for _, name := range k.neighbours() {
		err := k.fetchFromNeighbour(ctx, name, f, largest)
		if _, tooLarge := errors.AsType[filesync.FileTooLarge](err); err == nil || tooLarge {
			return err
		}
		if err := k.told(err); errors.Is(err, refusal.ErrDiskReserve) {
			return fmt.Errorf("%s cannot be fetched: %w", f.ID, err)
		}
		level := slog.LevelDebug
		if errors.Is(err, files.ErrOtherSum) {
			level = slog.LevelWarn
		}
		k.cfg.Log.Log(ctx, level, "file not fetched from a neighbour", slog.String("neighbour", name), fileAttrs(f), slog.Any("error", err))
	}
	return fmt.Errorf("%s: %w", f.ID, refusal.ErrFileAway)
}

// fetchFromNeighbour asks for one part after the other: within a site that needs no pacing. The core may lack the file,
// so an edge that may write the space forwards it, as it forwards the neighbour's ops.
func (k *Keeper) fetchFromNeighbour(ctx context.Context, name string, f protocol.File, largest int64) error {
	ctx, cancel := context.WithTimeout(ctx, FetchWait) // the next try goes on from there
	defer cancel()
	held, whole, err := k.disk.Held(f)
	for err == nil && !whole {
		var part protocol.FilePart
		if part, err = k.node.FileLinks().Near.AskFile(ctx, name, protocol.FileAsk{File: f, At: uint64(held), Most: protocol.MaxFilePart}); err != nil {
			return err
		}
		if largest > 0 && int64(part.Size) > largest {
			return filesync.FileTooLarge(part.Size)
		}
		before, forwards := held, k.node.Writable(f.Space) == nil
		held, whole, err = k.add(part, forwards)
		if whole && forwards {
			k.stored(f, held)
		} else if err == nil && !whole && held == before {
			return filesync.ErrFileGap
		}
	}
	return err
}
