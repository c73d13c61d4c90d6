package filekeeper

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/internal/sync/filesync"
	"github.com/causeway-sync/causeway/protocol"
)

// Way is a way to core nodes for files.
type Way struct {
	// Ask sends a question, in the order of the calls, and calls then with the answer.
	Ask func(subject string, data []byte, wait time.Duration, then func(answer []byte, err error))
	// Core names the core node at the other end; empty: there is none now. [Keeper.LinkChanged] tells of a change.
	Core func() string
	// Absent reports whether an error of Ask says that nobody listens on the subject; at core nodes.
	Absent func(error) bool
	// Takes reports whether the region at the other end takes a space; nil: all.
	Takes func(space string) bool
}

func (w *Way) takes(space string) bool { return w == nil || w.Takes == nil || w.Takes(space) }

// fileAnswer is how long a node waits for an answer about a file.
const fileAnswer = 10 * time.Second

// EnoughCores says how many core nodes are to have a file.
func (k *Keeper) EnoughCores(required int) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.enough = required
}

// Bring brings files to a core node until ctx ends.
func (k *Keeper) Bring(ctx context.Context, way Way) error {
	h := &filesHost{k: k, way: way, ctx: ctx, calls: make(chan func()), timer: time.NewTimer(time.Hour)}
	come := lifecycle.NewBell()
	k.mu.Lock()
	k.come[come] = true
	k.mu.Unlock()
	defer func() {
		k.mu.Lock()
		defer k.mu.Unlock()
		delete(k.come, come)
	}()
	f := filesync.Uploader{Host: h}
	for core := ""; ; {
		if now := way.Core(); now != core {
			core = now
			f.Reach(core)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case call := <-h.calls:
			call()
		case <-h.timer.C:
			f.Wake()
		case <-come:
			f.Wake()
		}
	}
}

// filesHost implements [filesync.UploadHost].
type filesHost struct {
	k     *Keeper
	way   Way
	ctx   context.Context
	calls chan func() // closed by nobody
	timer *time.Timer
}

func (h *filesHost) Now() protocol.Instant { return h.k.running() }

func (h *filesHost) Wake(after time.Duration) { h.timer.Reset(after) }

func (h *filesHost) Waiting(core string, behind protocol.File) (protocol.File, int64, bool) {
	return h.k.behind(core, behind)
}

func (h *filesHost) Read(f protocol.File, at int64, most int) ([]byte, error) {
	part, _, err := h.k.disk.ReadPart(f, at, most)
	if errors.Is(err, files.ErrUnknown) { // it was erased. After other errors it still waits.
		h.k.forget(f)
	}
	return part, err
}

func (h *filesHost) Say(core string, part protocol.FilePart, then func(*protocol.FileHeld)) {
	data, err := protocol.AppendMessage(nil, h.k.withUpload(part))
	answered := func(answer []byte, err error) {
		var held *protocol.FileHeld
		if err == nil {
			if m, err := protocol.DecodeMessage(answer); err == nil {
				if told, ok := m.(protocol.FileHeld); ok {
					held = &told
				}
			}
		}
		select {
		case h.calls <- func() { then(held) }:
		case <-h.ctx.Done():
		}
	}
	if err != nil {
		h.k.cfg.Log.Error("part of a file cannot be sent", slog.Any("error", err))
		go answered(nil, err)
		return
	}
	h.way.Ask(protocol.FileSubject(core), data, fileAnswer, answered)
}

func (h *filesHost) Held(core string, held protocol.FileHeld) { h.k.held(core, held.File, held.Cores) }

// Answer takes parts of files from other nodes, and gives them parts; data is an encoded
// [protocol.FilePart], [protocol.FileAsk] or [protocol.FileListAsk]. It is for core nodes.
func (k *Keeper) Answer(data []byte, reply string, publish func(subject string, data []byte) error) {
	m, err := protocol.DecodeMessage(data)
	if err != nil || reply == "" {
		k.node.MessageDropped()
		k.cfg.Log.Warn("message about a file dropped", slog.Any("error", err))
		return
	}
	answer := func(m protocol.Message) {
		data, err := protocol.AppendMessage(nil, m)
		if err == nil {
			err = publish(reply, data)
		}
		if err != nil {
			k.cfg.Log.Debug("answer about a file not sent", slog.Any("error", err)) // it is asked for again
		}
	}
	switch m := m.(type) {
	case protocol.FilePart:
		if inMiddle(m) {
			answer(k.take(m))
			return
		}
		go func() { answer(k.take(m)) }() // all of it is read
	case protocol.FileAsk:
		if m.Ops == 0 {
			answer(k.give(m))
			return
		}
		go func() {
			told := k.Frees(m)
			told.Frees = told.Frees && k.coreFrees(m.Space, m.Session, m.Ago, m.Pruning)
			answer(told)
		}()
	case protocol.FileListAsk:
		if page, err := k.list(m); err == nil {
			answer(page)
		} else {
			k.cfg.Log.Warn("files not listed for another core node", slog.Any("error", err)) // it asks again
		}
	default:
		k.node.MessageDropped()
		k.cfg.Log.Warn("message about a file dropped", slog.String("kind", fmt.Sprintf("%T", m)))
	}
}

// take stores a part of a file of another node.
func (k *Keeper) take(part protocol.FilePart) protocol.FileHeld {
	if _, err := k.takeUpload(part); err != nil {
		k.cfg.Log.Warn("upload not recorded", fileAttrs(part.File), slog.Any("error", err))
		return protocol.FileHeld{File: part.File, Full: true}
	}
	_, before, _ := k.disk.Held(part.File) // a fault is met again below
	held, whole, err := k.add(part, k.peers() > 0)
	told := protocol.FileHeld{File: part.File, Held: uint64(held)}
	switch {
	case errors.Is(err, session.ErrSessionErased): // nobody needs the file, so the sender may stop
		told.Held, told.Cores = part.Size, max(k.cfg.Cores, 1)
	case errors.Is(err, files.ErrOtherSum):
		k.cfg.Log.Warn("file came damaged, and is fetched again", slog.String("file", part.ID))
	case err != nil:
		told.Full = true
		k.cfg.Log.Debug("part of a file not stored", slog.Any("error", err))
	case whole:
		if !before {
			k.Changed(part.Space, part.Session) // the session may have been erased meanwhile
			k.stored(part.File, held)
		}
		told.Cores = k.cores(part.File)
	}
	return told
}

// give answers who lacks a file. Without a part it is not here.
func (k *Keeper) give(ask protocol.FileAsk) protocol.Message {
	part, size, err := k.disk.ReadPart(ask.File, int64(ask.At), ask.Most)
	if err == nil {
		given := protocol.FilePart{File: ask.File, Size: uint64(size), At: min(ask.At, uint64(size)), Data: part}
		if ask.Most == 1 { // see learnUpload
			given.Uploaded = k.uploadOf(ask.File)
		}
		return given
	}
	if k.seeks(ask.File) {
		go func() { // other core nodes may have it
			if err := k.get(context.Background(), ask.File); err != nil {
				k.cfg.Log.Debug("file not found for another node", slog.Any("error", err))
			}
		}()
	}
	return protocol.FileHeld{File: ask.File}
}

// maxSought bounds the files that are looked for on behalf of other nodes, in each filesLook.
const maxSought = 1024

// seeks reports whether the other core nodes are to be asked for a file. That is done once in each filesLook: they ask
// back, and for a file that none of them has that would not end.
func (k *Keeper) seeks(f protocol.File) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.sought[f] || len(k.sought) >= maxSought {
		return false
	}
	k.sought[f] = true
	return true
}
