package rollouts

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/rollout/fedavg"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// learned says what an update rests on; it is the metadata of the message that has the update.
type learned struct {
	Examples uint64 `json:"examples"`
}

// Trains implements [service.Rollouts].
func (r *Manager) Trains(_ context.Context, space, id, base string) (bool, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	use := r.used[topic{space, id}]
	return use != nil && use.own.Version == base, nil
}

// Learn implements [service.Rollouts]: the update goes to the core as a file of a session of its own.
func (r *Manager) Learn(ctx context.Context, space, id, base string, examples uint64, content []byte) (bool, error) {
	from, err := r.model(ctx, space, id, base)
	if err != nil {
		return false, err
	}
	update, err := fedavg.Parse(content)
	if err == nil {
		err = from.Fits(update)
	}
	if err != nil {
		return false, err
	}
	to := rollout.UpdatesOf(id, base)
	open := session.Command{Space: space, Session: to, Do: session.OpenSession{Order: session.Chat}}
	_, err = r.node.Write(ctx, open, service.Local)
	if err == nil || errors.Is(err, session.ErrSessionExists) {
		var metadata []byte
		if metadata, err = json.Marshal(learned{examples}); err == nil {
			err = r.send(ctx, space, to, session.Draft{Role: "user", Metadata: metadata}, content)
		}
	}
	if errors.Is(err, session.ErrSessionErased) {
		return false, nil // the next version has been learned without it
	}
	return err == nil, err
}

// send stores a model as a file, and adds the message that names it.
func (r *Manager) send(ctx context.Context, space, id string, m session.Draft, content []byte) error {
	f, err := r.files.PutFile(ctx, space, id, bytes.NewReader(content), "")
	if err != nil {
		return err
	}
	m.Content = fmt.Appendf(nil, `[{"type":"file","file":{"file_id":%q,"filename":"model.safetensors"}}]`, f.ID)
	_, err = r.node.Write(ctx, session.Command{Space: space, Session: id, Actor: r.name,
		Do: session.Append{Messages: []session.Draft{m}}}, service.Local)
	return err
}

// model reads the file of a message.
func (r *Manager) model(ctx context.Context, space, id, message string) (*fedavg.Model, error) {
	m, err := r.node.MessageByID(ctx, space, id, message)
	if err != nil {
		return nil, err
	}
	names := m.FilesShown()
	if len(names) != 1 {
		return nil, fmt.Errorf("%w: version %s is no file", fedavg.ErrModel, message)
	}
	file, err := r.files.OpenFile(ctx, space, id, names[0])
	if err != nil {
		return nil, err
	}
	b, err := io.ReadAll(io.LimitReader(file, fedavg.MaxBytes+1))
	if err = errors.Join(err, file.Close()); err != nil {
		return nil, fmt.Errorf("read %s: %w", names[0], err)
	}
	return fedavg.Parse(b)
}

// learnAside learns from the newest version beside the other rollouts, one at a time.
func (r *Manager) learnAside(ctx context.Context, at topic, list []rollout.Version) {
	if r.busy.Swap(true) {
		return
	}
	r.learning.Go(func() {
		defer r.busy.Store(false)
		v := &list[len(list)-1]
		err := r.forgetUpdates(ctx, at, list)
		if err == nil && v.Plan.Learn != nil {
			err = r.learn(ctx, at, v)
		}
		if err != nil && ctx.Err() == nil {
			r.log.Warn("nothing learned", slog.String("space", at.space), slog.String("rollout", at.rollout()), slog.Any("error", err))
			r.mu.Lock()
			r.known[at] = time.Now().Add(spreadRetry)
			r.mu.Unlock()
		}
	})
}

// forgetUpdates erases what edges learned from versions that are no longer the newest.
func (r *Manager) forgetUpdates(ctx context.Context, at topic, list []rollout.Version) error {
	newest := list[len(list)-1].ID
	if r.tidied[at] == newest {
		return nil
	}
	old := list[:len(list)-1]
	for i := range old {
		if old[i].Plan.Learn == nil {
			continue
		}
		cmd := session.Command{Space: at.space, Session: rollout.UpdatesOf(at.session, old[i].ID), Actor: r.name, Do: session.EraseSession{}}
		if _, err := r.node.Write(ctx, cmd, service.Local); err != nil && !errors.Is(err, session.ErrNoSession) && !errors.Is(err, session.ErrSessionErased) {
			return err
		}
	}
	r.tidied[at] = newest
	return nil
}

// updates gives the last update of each node that is here, in the order in which the nodes sent their first.
func (r *Manager) updates(ctx context.Context, space, id string) (list []session.Message, err error) {
	at := map[string]int{} // by node
	for q := (service.MessageQuery{Limit: service.MaxPage}); ; {
		page, next, err := r.node.Messages(ctx, space, id, q)
		if err != nil {
			return nil, err
		}
		for _, m := range page {
			if m.Redacted || len(m.MissingFiles) > 0 { // it had no effect before, or is on its way
				continue
			}
			node := vclock.Origin(m.Origin).Node()
			if i, known := at[node]; known {
				list[i] = m
			} else if len(list) < rollout.MaxUpdates {
				at[node] = len(list)
				list = append(list, m)
			}
		}
		if next == "" {
			return list, nil
		}
		q.After = next
	}
}

// learn makes the next version of what enough edges have learned from a complete one, at the core node that decides.
func (r *Manager) learn(ctx context.Context, at topic, v *rollout.Version) error {
	from := rollout.UpdatesOf(at.session, v.ID)
	messages, err := r.updates(ctx, at.space, from)
	if errors.Is(err, session.ErrNoSession) || errors.Is(err, session.ErrSessionErased) {
		return nil // nobody has learned anything yet, or this is done
	}
	if err != nil || !v.Plan.Learn.Due(len(messages), v.At, r.node.Wall()) {
		return err
	}
	base, err := r.model(ctx, at.space, at.session, v.ID)
	if err != nil {
		return err
	}
	sent := map[string]string{} // message, by node
	var updates []fedavg.Update
	for i := range messages {
		m := &messages[i]
		node := vclock.Origin(m.Origin).Node()
		sent[node] = m.ID
		var rests learned
		_ = json.Unmarshal(m.Metadata, &rests) // none counts as no examples
		updates = append(updates, fedavg.Update{Node: node, Examples: rests.Examples,
			Read: func() (*fedavg.Model, error) { return r.model(ctx, at.space, from, m.ID) }})
	}
	mean, left, err := fedavg.Average(base, updates)
	for _, l := range left {
		r.log.Warn("update has no effect", slog.String("rollout", at.rollout()), slog.String("version", v.ID),
			slog.String("node", l.Node), slog.String("why", l.Why))
	}
	if errors.Is(err, fedavg.ErrModel) && len(left) == len(updates) {
		return r.redact(ctx, at.space, from, left, sent) // the round goes on: edges may send others
	}
	if err != nil {
		return err
	}
	next := rollout.Metadata{Plan: v.Plan, Learned: &rollout.Learned{From: v.ID, Start: v.ID, LeftOut: left}}
	if v.Learned != nil {
		next.Learned.Start = v.Learned.Start
	}
	for _, u := range updates {
		if !slices.ContainsFunc(left, func(l fedavg.LeftOut) bool { return l.Node == u.Node }) {
			next.Learned.By = append(next.Learned.By, u.Node)
		}
	}
	if now, _, err := r.versions(ctx, at); err != nil || len(now) == 0 || now[len(now)-1].ID != v.ID || now[len(now)-1].Back != "" {
		return err // somebody has started another version, or taken this one back
	}
	if err := r.publish(ctx, at, &next, mean); err != nil {
		return err
	}
	erase := session.Command{Space: at.space, Session: from, Actor: r.name, Do: session.EraseSession{}}
	_, err = r.node.Write(ctx, erase, service.Local)
	return err
}

// redact takes updates away that have no effect.
func (r *Manager) redact(ctx context.Context, space, id string, left []fedavg.LeftOut, sent map[string]string) error {
	for _, l := range left {
		cmd := session.Command{Space: space, Session: id, Actor: r.name, Do: session.RedactMessage{ID: sent[l.Node]}}
		if _, err := r.node.Write(ctx, cmd, service.Local); err != nil {
			return err
		}
	}
	return nil
}

// publish starts the version that was learned.
func (r *Manager) publish(ctx context.Context, at topic, next *rollout.Metadata, mean *fedavg.Model) error {
	content, err := mean.Append(nil)
	if err != nil {
		return err
	}
	metadata, err := json.Marshal(next)
	if err != nil {
		return err
	}
	r.log.Info("version learned", slog.String("rollout", at.rollout()), slog.String("from", next.Learned.From),
		slog.String("nodes", strings.Join(next.Learned.By, ",")))
	id, err := service.FreeVersionID(content, func(id string) (bool, error) { return r.node.HasMessage(at.space, at.session, id) })
	if err != nil {
		return err
	}
	return r.send(ctx, at.space, at.session, session.Draft{Role: "system", ID: id, Metadata: metadata}, content)
}
