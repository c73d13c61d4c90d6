package httpapitest

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/search"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/internal/session/transfer"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/session/waiting"
	"github.com/causeway-sync/causeway/internal/sync/changelog"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/live"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Locate implements [service.Service], as do the methods that follow.
func (s *Service) Locate(space, name string) (string, error) {
	return read(s, func(r session.Reader) (string, error) { return session.Locate(r, space, name) })
}

// Shorten finds checkpoints.
func (s *Service) Shorten(space, id string, versions []vclock.Vector) (short []session.Version) {
	err := s.view(func(r session.Reader) error {
		for _, v := range versions {
			one, err := session.CheckpointsOf(r, space).Shorten(id, v)
			short = append(short, one)
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		panic(err)
	}
	return short
}

// Expand reads a checkpoint.
func (s *Service) Expand(space string, v session.Version) (vclock.Vector, error) {
	return read(s, func(r session.Reader) (vclock.Vector, error) { return v.Vector(r, space) })
}

// Session shows one session.
func (s *Service) Session(_ context.Context, space, id string) (doc session.Document, err error) {
	err = s.view(func(r session.Reader) error {
		doc, err = views.View(r, space, id)
		doc.ID, _ = session.NameOf(doc.ID)
		return err
	})
	return doc, err
}

// Sessions lists them.
func (s *Service) Sessions(_ context.Context, space string, q service.ListQuery) (
	docs []session.Document, next string, err error,
) {
	err = s.view(func(r session.Reader) error {
		docs, next, err = listing.List(r, space, q.Bounded())
		return err
	})
	return docs, next, err
}

// Messages lists those of one session.
func (s *Service) Messages(_ context.Context, space, id string, q service.MessageQuery) (
	list []session.Message, next string, err error,
) {
	err = s.view(func(r session.Reader) error {
		list, next, err = modelview.Messages(r, space, id, q)
		return err
	})
	return list, next, err
}

// ModelView gives the end of a conversation.
func (s *Service) ModelView(_ context.Context, space, id string, q service.MessageQuery) (session.ModelPage, error) {
	return read(s, func(r session.Reader) (session.ModelPage, error) { return modelview.Page(r, space, id, q) })
}

// Search reads the messages themselves.
func (s *Service) Search(_ context.Context, space string, q search.Query) (search.Answer, error) {
	return read(s, func(r session.Reader) (search.Answer, error) {
		return (&search.Space{Reader: r, Space: space}).Run(q)
	})
}

// Copy gives a part of a session.
func (s *Service) Copy(_ context.Context, space, id, after string, limit int) (session.Copy, error) {
	return read(s, func(r session.Reader) (session.Copy, error) { return transfer.CopyOf(r, space, id, after, limit) })
}

// Text gives a text.
func (s *Service) Text(_ context.Context, space, id, name string) (t session.Text, err error) {
	err = s.view(func(r session.Reader) error {
		for {
			if t, err = texts.ReadText(r, &s.texts, space, id, name); !errors.Is(err, texts.ErrTextBehind) {
				return err
			}
		}
	})
	return t, err
}

// Tool shows a tool call.
func (s *Service) Tool(_ context.Context, space, id string, do session.ClaimTool) (views.Tool, error) {
	return read(s, func(r session.Reader) (views.Tool, error) { return views.ToolOf(r, space, id, do) })
}

// Approvals lists those of a session.
func (s *Service) Approvals(_ context.Context, space, id string, q approvals.Query) (approvals.Page, error) {
	return read(s, func(r session.Reader) (approvals.Page, error) { return approvals.List(r, space, id, q) })
}

// Changes lists them and waits for more.
func (s *Service) Changes(ctx context.Context, space, id string, since vclock.Vector, limit int, wait time.Duration) (
	found []session.Change, next vclock.Vector, err error,
) {
	again := lifecycle.NewBell()
	defer s.Follow(space, id, again.Ring)()
	deadline := time.After(wait)
	for {
		found, next, _, err = s.changes(space, id, since, session.Bounds{Count: limit, Bytes: live.MaxPageBytes})
		missing := errors.Is(err, session.ErrNoSession)
		if missing && wait <= 0 && !since.IsEmpty() {
			return nil, since, nil
		}
		if err != nil && !missing || len(found) > 0 || wait <= 0 {
			return found, next, err
		}
		select {
		case <-again:
		case <-deadline:
			wait = 0
		case <-ctx.Done():
			return nil, since, ctx.Err()
		}
	}
}

func (s *Service) changes(space, id string, since vclock.Vector, b session.Bounds) (
	found []session.Change, next vclock.Vector, more bool, err error,
) {
	err = s.view(func(r session.Reader) error {
		found, next, more, err = changelog.List(r, space, id, since, b)
		return err
	})
	return found, next, more, err
}

// Page is Changes at once.
func (s *Service) Page(space, id string, since vclock.Vector, _ bool) ([]session.Change, bool, error) {
	found, _, more, err := s.changes(space, id, since, session.Bounds{Count: live.MaxPageItems, Bytes: live.MaxPageBytes})
	return found, more, err
}

// Held is the version of a session or of the space.
func (s *Service) Held(space, id string) (held vclock.Vector, err error) {
	err = s.view(func(r session.Reader) error {
		if id == "" {
			held, err = replica.Vector(r, space)
		} else {
			held, err = session.Vector(r, space, id)
		}
		return err
	})
	return held, err
}

// VersionBeforeLast is the version of a session without its last changes.
func (s *Service) VersionBeforeLast(_ context.Context, space, id string, count int) (vclock.Vector, error) {
	return read(s, func(r session.Reader) (vclock.Vector, error) { return views.VersionBeforeLast(r, space, id, count) })
}

// Covers compares with what is held.
func (s *Service) Covers(space, id string, since vclock.Vector) (bool, error) {
	return read(s, func(r session.Reader) (bool, error) { return replica.Shows(r, space, id, since) })
}

// Behind says that nothing is on its way.
func (s *Service) Behind(string) bool { return false }

// Lacks is always false, because this service keeps no values in files.
func (s *Service) Lacks(string, string, []string) (bool, error) { return false, nil }

// HasMessage looks among the messages.
func (s *Service) HasMessage(space, id, message string) (bool, error) {
	return read(s, func(r session.Reader) (bool, error) { return session.HasMessage(r, space, id, message) })
}

// Provenance says who opened a session, and whether anything was removed from it.
func (s *Service) Provenance(space string, q views.ProvenanceQuery) (views.Provenance, error) {
	return read(s, func(r session.Reader) (views.Provenance, error) { return views.ProvenanceOf(r, space, q) })
}

// NewLabels returns those of the labels that a session has never had.
func (s *Service) NewLabels(space, id string, labels map[string]string) (map[string]string, error) {
	return read(s, func(r session.Reader) (map[string]string, error) { return session.NewLabels(r, space, id, labels) })
}

// MessageByID gives one message.
func (s *Service) MessageByID(_ context.Context, space, id, message string) (session.Message, error) {
	return read(s, func(r session.Reader) (session.Message, error) { return views.MessageByID(r, space, id, message) })
}

// Digest hashes what a session or a space shows. It knows no runs of sessions.
func (s *Service) Digest(_ context.Context, q service.DigestQuery) (service.Digest, error) {
	var d protocol.Digest
	err := s.view(func(r session.Reader) (err error) {
		d, _, err = repair.DigestOf(r, protocol.DigestAsk{Space: q.Space, Session: q.Session})
		return err
	})
	if err == nil && q.Session != "" && d.Sessions == 0 {
		err = session.ErrNoSession
	}
	return service.Digest{Space: q.Space, Session: q.Session, Version: d.Vector.String(),
		Digest: hex.EncodeToString(d.Sum[:]), Sessions: d.Sessions}, err
}

// Repair finds nothing to repair.
func (s *Service) Repair(ctx context.Context, space, id string, _ service.Digest) (service.Digest, error) {
	return s.Digest(ctx, service.DigestQuery{Space: space, Session: id})
}

// Release finds no waiting ops.
func (s *Service) Release(ctx context.Context, space, id string) (service.Released, error) {
	_, err := s.SessionStatus(ctx, space, id)
	return service.Released{}, err
}

// RemoveNode knows core-3, which the cluster needs.
func (s *Service) RemoveNode(_ context.Context, name string) error {
	if name != "core-3" {
		return fmt.Errorf("%s is no core node: %w", name, refusal.ErrNoNode)
	}
	return fmt.Errorf("%s runs; stop it first: %w", name, refusal.ErrUnsafeRemoval)
}

// SessionStatus has everything at the core, or nothing with NoCore.
func (s *Service) SessionStatus(_ context.Context, space, id string) (service.SessionStatus, error) {
	held, err := s.Held(space, id)
	is := service.SessionStatus{
		Space: space, Session: id, Version: held.String(), AtCore: !s.NoCore, Ops: []service.UnsentOp{}}
	if err != nil || is.AtCore {
		return is, err
	}
	all, _, err := s.Page(space, id, vclock.Vector{}, false)
	for _, c := range all {
		op := service.UnsentOp{Op: c.Dot, Type: c.Type, At: c.At, Durability: service.Local}
		if c.Message != nil {
			op.Message = c.Message.ID
		}
		is.Ops = append(is.Ops, op)
		is.Since = &is.Ops[0].At
	}
	is.Pending, is.Backlog = len(is.Ops), len(is.Ops)
	return is, err
}

// Late has nothing: nothing is ever forgotten here.
func (s *Service) Late(context.Context, string, string, vclock.Dot, int) (service.Late, error) {
	return service.Late{}, nil
}

// Spaces lists the spaces written to, and "default".
func (s *Service) Spaces(context.Context) (list []string, err error) {
	err = s.view(func(r session.Reader) error {
		list, err = replica.Spaces(r)
		return err
	})
	list = append(list, "default")
	slices.Sort(list)
	return slices.Compact(list), err
}

// ChangedSpaces lists all spaces at once, whatever the cursor.
func (s *Service) ChangedSpaces(ctx context.Context, _, _ string, _ time.Duration) (service.ChangedSpaces, error) {
	spaces, err := s.Spaces(ctx)
	return service.ChangedSpaces{Spaces: spaces, Next: "any"}, err
}

// Status describes the fake.
func (s *Service) Status(ctx context.Context) (service.Status, error) {
	st := service.Status{
		Node: "fake", Role: "edge", Cluster: "causeway", Version: "test", Origin: string(Origin),
		Degraded: []service.Degradation{}, Spaces: []service.SpaceStatus{},
		Link:  &service.LinkStatus{State: "attached", Core: "core-1", RTT: "1ms"},
		Clock: service.ClockStatus{Trust: "system"}, Store: service.StoreStatus{Problems: []string{}},
	}
	spaces, err := s.Spaces(ctx)
	if err != nil {
		return st, err
	}
	err = s.view(func(r session.Reader) error {
		for _, space := range spaces {
			at, err := replica.Vector(r, space)
			if err != nil {
				return err
			}
			totals, err := replica.Count(r, space)
			if err != nil {
				return err
			}
			status := service.SpaceStatus{Space: space, Ops: totals.Ops, Sessions: totals.Sessions}
			if !service.Brief(ctx) {
				status.Version = at.String()
			}
			st.Spaces = append(st.Spaces, status)
		}
		return nil
	})
	return st, err
}

// read returns what get finds in the store.
func read[T any](s *Service, get func(session.Reader) (T, error)) (found T, err error) {
	err = s.view(func(r session.Reader) error {
		found, err = get(r)
		return err
	})
	return found, err
}

// Waiting reads the label index.
func (s *Service) Waiting(_ context.Context, q waiting.Query) (waiting.Page, error) {
	return read(s, func(r session.Reader) (waiting.Page, error) { return (&waiting.Source{Shown: r, Stored: r}).List(q) })
}
