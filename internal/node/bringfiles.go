package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/files"
	"github.com/causeway-sync/causeway/internal/loop"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/session"
)

// FileWay is a way to core nodes for files.
type FileWay struct {
	// Ask sends a question, in the order of the calls, and calls then with the answer.
	Ask func(subject string, data []byte, wait time.Duration, then func(answer []byte, err error))
	// Core names the core node at the other end; empty: there is none now.
	Core func() string
	// Busy reports whether something more urgent is on its way.
	Busy func() bool
}

const (
	fileAnswer = 10 * time.Second // for an answer about a file
	reachEvery = time.Second      // between looks at which core node there is
)

// EnoughCores says how many core nodes are to have a file.
func (n *Node) EnoughCores(required int) {
	n.files.mu.Lock()
	defer n.files.mu.Unlock()
	n.files.enough = required
}

// BringFiles brings files to a core node until ctx ends.
func (n *Node) BringFiles(ctx context.Context, way FileWay) error {
	h := &filesHost{k: n.files, way: way, ctx: ctx, calls: make(chan func()), timer: time.NewTimer(time.Hour)}
	come := make(chan struct{}, 1)
	n.files.mu.Lock()
	n.files.come[come] = true
	n.files.mu.Unlock()
	defer func() {
		n.files.mu.Lock()
		defer n.files.mu.Unlock()
		delete(n.files.come, come)
	}()
	f := loop.Files{Host: h}
	tick := time.NewTicker(reachEvery)
	defer tick.Stop()
	for core := ""; ; {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case call := <-h.calls:
			call()
		case <-h.timer.C:
			f.Wake()
		case <-come:
			f.Wake()
		case <-tick.C:
			if now := way.Core(); now != core {
				core = now
				f.Reach(core)
			}
		}
	}
}

// filesHost implements [loop.FilesHost].
type filesHost struct {
	k     *fileKeeper
	way   FileWay
	ctx   context.Context
	calls chan func() // closed by nobody
	timer *time.Timer
}

func (h *filesHost) Now() protocol.Instant { return h.k.node.running() }

func (h *filesHost) Wake(after time.Duration) { h.timer.Reset(after) }

func (h *filesHost) Waiting(core string, behind protocol.File) (protocol.File, int64, bool) {
	return h.k.behind(core, behind)
}

func (h *filesHost) Read(f protocol.File, at int64, most int) ([]byte, error) {
	part, _, err := h.k.disk.ReadPart(f, at, most)
	if errors.Is(err, files.ErrDamaged) {
		h.k.damaged(f, err)
	}
	if err != nil { // an erased one is gone
		h.k.forget(f)
	}
	return part, err
}

func (h *filesHost) Busy() bool { return h.way.Busy() }

func (h *filesHost) Say(core string, part protocol.FilePart, then func(*protocol.FileHeld)) {
	data, err := protocol.AppendMessage(nil, part)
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
		h.k.node.cfg.Log.Error("part of a file cannot be sent", slog.Any("error", err))
		go answered(nil, err)
		return
	}
	h.way.Ask(protocol.FileSubject(core), data, fileAnswer, answered)
}

func (h *filesHost) Held(core string, held protocol.FileHeld) { h.k.held(core, held.File, held.Cores) }

// AnswerFile takes parts of files from other nodes, and gives them parts; data is an encoded
// [protocol.FilePart] or [protocol.FileAsk]. It is for core nodes.
func (n *Node) AnswerFile(data []byte, reply string, publish func(subject string, data []byte) error) {
	m, err := protocol.DecodeMessage(data)
	if err != nil || reply == "" {
		n.MessageDropped()
		n.cfg.Log.Warn("message about a file dropped", slog.Any("error", err))
		return
	}
	answer := func(m protocol.Message) {
		data, err := protocol.AppendMessage(nil, m)
		if err == nil {
			err = publish(reply, data)
		}
		if err != nil {
			n.cfg.Log.Debug("answer about a file not sent", slog.Any("error", err)) // it is asked for again
		}
	}
	switch m := m.(type) {
	case protocol.FilePart:
		if len(m.Data) > 0 && m.At+uint64(len(m.Data)) < m.Size {
			answer(n.files.take(m))
			return
		}
		go func() { answer(n.files.take(m)) }() // all of it is read
	case protocol.FileAsk:
		answer(n.files.give(m))
	default:
		n.MessageDropped()
		n.cfg.Log.Warn("message about a file dropped", slog.String("kind", fmt.Sprintf("%T", m)))
	}
}

// take stores a part of a file of another node.
func (k *fileKeeper) take(part protocol.FilePart) protocol.FileHeld {
	_, before, _ := k.disk.Held(part.File) // a fault is met again below
	held, whole, err := k.disk.Add(part, k.peers() > 0)
	told := protocol.FileHeld{File: part.File, Held: uint64(held)}
	switch {
	case errors.Is(err, files.ErrDamaged):
		k.damaged(part.File, err)
	case errors.Is(err, files.ErrOtherSum):
		k.node.cfg.Log.Warn("file came damaged, and is fetched again", slog.String("file", part.ID))
	case err != nil:
		told.Full = true
		k.node.cfg.Log.Debug("part of a file not stored", slog.Any("error", err))
	case whole:
		if !before && k.peers() > 0 {
			k.stored(part.File, held, false)
		}
		told.Cores = k.cores(part.File)
	}
	return told
}

// give answers who lacks a file. Without a part it is not here.
func (k *fileKeeper) give(ask protocol.FileAsk) protocol.Message {
	part, size, err := k.disk.ReadPart(ask.File, int64(ask.At), ask.Most)
	if err == nil {
		return protocol.FilePart{File: ask.File, Size: uint64(size), At: min(ask.At, uint64(size)), Data: part}
	}
	if errors.Is(err, files.ErrDamaged) {
		k.damaged(ask.File, err)
	}
	go func() { // other core nodes may have it
		if err := k.get(context.Background(), ask.File); err != nil {
			k.node.cfg.Log.Debug("file not found for another node", slog.Any("error", err))
		}
	}()
	return protocol.FileHeld{File: ask.File}
}

// FetchFiles says how files are fetched that are not here: from one of these core nodes.
func (n *Node) FetchFiles(way FileWay, cores func() []string) {
	k := n.files
	k.mu.Lock()
	defer k.mu.Unlock()
	k.fetch = func(ctx context.Context, f protocol.File) error {
		if !k.enter(f) {
			return k.await(ctx, f)
		}
		defer k.leave(f)
		for _, core := range cores() {
			if err := k.fetchFrom(ctx, way, core, f); err == nil {
				return nil
			}
		}
		return fmt.Errorf("%s: %w", f.ID, refusal.ErrFileAway)
	}
}

// want has the files of a session fetched for somebody who is about to come.
func (k *fileKeeper) want(space, id string) {
	select {
	case k.wanted <- [2]string{space, id}:
	default: // too many at once: each is fetched when somebody looks
	}
}

// fetchWanted fetches the files of sessions that are wanted, until ctx ends.
func (n *Node) fetchWanted(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case at := <-n.files.wanted:
			n.awaitSession(ctx, at[0], at[1], fetchWait)
			if err := n.files.fetchAll(ctx, at[0], at[1]); err != nil && ctx.Err() == nil {
				n.cfg.Log.Info("files not fetched beforehand", slog.String("space", at[0]), slog.String("session", at[1]), slog.Any("error", err))
			}
		}
	}
}

func (k *fileKeeper) fetchAll(ctx context.Context, space, id string) error {
	var named map[string]bool
	err := k.node.show(ctx, func(r session.Reader) (err error) {
		named, _, err = session.FilesNamed(r, space, id)
		return err
	})
	if err != nil {
		return err
	}
	for _, name := range k.missing(space, id, slices.Sorted(maps.Keys(named))) {
		err = errors.Join(err, k.fetchWhole(ctx, protocol.File{Space: space, Session: id, ID: name}))
	}
	return err
}

// fetchWhole fetches a file in as many tries as bring it further.
func (k *fileKeeper) fetchWhole(ctx context.Context, f protocol.File) error {
	for before := int64(0); ; {
		err := k.get(ctx, f)
		if err == nil {
			return nil
		}
		held, _, fault := k.disk.Held(f)
		if fault != nil || held <= before || ctx.Err() != nil {
			return errors.Join(err, fault)
		}
		before = held
	}
}

// enter says that somebody fetches a file; false: somebody does already.
func (k *fileKeeper) enter(f protocol.File) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.fetching[f] != nil {
		return false
	}
	k.fetching[f] = make(chan struct{})
	return true
}

func (k *fileKeeper) leave(f protocol.File) {
	k.mu.Lock()
	defer k.mu.Unlock()
	close(k.fetching[f])
	delete(k.fetching, f)
}

// await waits until somebody else has fetched a file.
func (k *fileKeeper) await(ctx context.Context, f protocol.File) error {
	k.mu.Lock()
	done := k.fetching[f]
	k.mu.Unlock()
	if done != nil {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
	if _, whole, err := k.disk.Held(f); err != nil || !whole {
		return fmt.Errorf("%s: %w", f.ID, refusal.ErrFileAway)
	}
	return nil
}

var errNotThere = errors.New("the core node does not have it")

func (k *fileKeeper) fetchFrom(ctx context.Context, way FileWay, core string, f protocol.File) error {
	done := make(chan error, 1)
	calls := make(chan func())
	fetch := loop.Fetch{Host: &fetchHost{k, way, ctx, calls, core}, File: f}
	fetch.Do(func(err error) { done <- err })
	for {
		select {
		case err := <-done:
			return err
		case call := <-calls:
			call()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// fetchHost implements [loop.FetchHost].
type fetchHost struct {
	k     *fileKeeper
	way   FileWay
	ctx   context.Context
	calls chan func() // closed by nobody
	core  string
}

func (h *fetchHost) Now() protocol.Instant { return h.k.node.running() }

func (h *fetchHost) Held(f protocol.File) (int64, error) {
	held, _, err := h.k.disk.Held(f)
	return held, err
}

func (h *fetchHost) Ask(ask protocol.FileAsk, then func(*protocol.FilePart, error)) {
	answered := func(data []byte, err error) {
		var part *protocol.FilePart
		var m protocol.Message
		if err == nil {
			m, err = protocol.DecodeMessage(data)
		}
		if got, ok := m.(protocol.FilePart); ok && got.File == ask.File {
			part = &got
		} else if err == nil {
			err = errNotThere
		}
		select {
		case h.calls <- func() { then(part, err) }:
		case <-h.ctx.Done():
		}
	}
	data, err := protocol.AppendMessage(nil, ask)
	if err != nil {
		go answered(nil, err)
		return
	}
	h.way.Ask(protocol.FileSubject(h.core), data, fileAnswer, answered)
}

func (h *fetchHost) Add(part protocol.FilePart) (int64, bool, error) {
	return h.k.disk.Add(part, false)
}

// OtherCores gives the names of core nodes, this one left out.
func (n *Node) OtherCores(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == n.cfg.Name })
}

// awaitSession waits for a session that may still be on its way.
func (n *Node) awaitSession(ctx context.Context, space, id string, left time.Duration) {
	if id == "" || left <= 0 {
		return
	}
	woken, wake := waker()
	defer n.hub.watch(topic{space, id}, wake)()
	timer := time.NewTimer(left)
	defer timer.Stop()
	for {
		if at, err := n.Held(space, id); err != nil || !at.IsEmpty() {
			return // whoever reads the session reports a fault
		}
		select {
		case <-woken:
		case <-timer.C:
			return
		case <-ctx.Done():
			return
		}
	}
}
