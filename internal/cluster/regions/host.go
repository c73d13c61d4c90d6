package regions

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
)

// host implements [regionlink.Host].
type host struct{ *Service }

// work does something beside the goroutine of Run, which then gets the outcome.
func (h host) work(do func() (then func())) { h.tasks.Go(func() { h.call(h.ctx, do()) }) }

func (h host) View(read func(session.Reader) error) error { return h.cfg.Store.View(read) }

func (h host) Moved() []protocol.CoreInput { return h.progress.TakeCore() }

func (h host) Now() protocol.Instant { return protocol.Instant(time.Since(h.born)) }

func (h host) Wall() uint64 { return uint64(max(h.cfg.Store.Wall().UnixMilli(), 0)) }

func (h host) After(d time.Duration, then func()) { time.AfterFunc(d, func() { h.call(h.ctx, then) }) }

func (h host) Map() *region.Map { return h.cfg.Own.Map() }

// Ready reports whether the node was ready a moment ago.
func (s *Service) Ready() bool { return s.ready.Load() }

func (h host) Leads() bool { return h.leads.Load() }

func (h host) Store(subject string, data []byte, then func(seq uint64, err error)) {
	h.work(func() func() {
		ctx, cancel := context.WithTimeout(h.ctx, uplink.SendTimeout)
		defer cancel()
		seq, err := h.cfg.Bus.Store(ctx, subject, data)
		return func() { then(seq, err) }
	})
}

func (h host) Send(region string, data []byte) {
	if p := h.peer(region); p != nil {
		p.send(linkSubject, data)
	}
}

func (h host) Reply(node string, data []byte) { h.publish(protocol.DeliverSubject(node), data) }

func (h host) Share(data []byte) { h.publish(sharedSubject+h.name, data) }

func (s *Service) publish(subject string, data []byte) {
	if err := s.cfg.Bus.Publish(subject, data); err != nil {
		s.cfg.Log.Warn("message about regions not sent", slog.Any("error", err))
	}
}

func (h host) Decide(ask protocol.ClaimAsk, then func(*protocol.ClaimTold)) {
	h.work(func() func() {
		told := h.cfg.Decide(h.ctx, ask)
		return func() { then(told) }
	})
}

func (h host) Files(space string, then func([]protocol.File, error)) {
	h.work(func() func() {
		files, err := h.cfg.Files.OfSpace(space)
		return func() { then(files, err) }
	})
}

func (h host) Fetch(from string, files []protocol.File, everywhere bool, then func(bool)) {
	p := h.peer(from)
	if p == nil {
		then(false)
		return
	}
	h.work(func() func() {
		gone, err := h.cfg.Files.Import(h.ctx, p.link.Ask, asNew(files))
		if err != nil {
			h.Failed("fetch files of region "+from, err)
		}
		stored := !gone && err == nil && (!everywhere || !slices.ContainsFunc(files, h.cfg.Files.Unspread))
		return func() { then(stored) }
	})
}

// Delete removes the files first. The records make a node that has stopped in between do it all again.
func (h host) Delete(space string, files []protocol.File, check func(session.Reader) error, then func(error)) {
	h.work(func() func() {
		h.deleting.Lock()
		defer h.deleting.Unlock()
		err := h.View(check)
		if err == nil {
			err = h.cfg.Files.DropSpace(space, files)
		}
		if err == nil {
			err = h.cfg.DeleteSpace(h.ctx, space, check)
		}
		if err == nil {
			h.cfg.Log.Info("space deleted: it has moved to other regions", slog.String("space", space))
		}
		return func() { then(err) }
	})
}

func (h host) Failed(doing string, err error) {
	if errors.Is(err, session.ErrCorrupt) {
		damage := err
		err = errors.Join(err, h.cfg.Store.ViewAround(func(session.Reader) (_, _ error) { return damage, nil }))
	}
	if h.ctx.Err() == nil {
		h.cfg.Log.Warn("a step of the exchange with other regions is tried again", slog.String("step", doing), slog.Any("error", err))
	}
}

func (h host) Strand(space string, is bool) {
	if is {
		h.stranded.Store(space, true)
	} else {
		h.stranded.Delete(space)
	}
}

// Stranded is [delivery.Placement.Stranded].
func (s *Service) Stranded(space string) bool {
	_, is := s.stranded.Load(space)
	return is
}
