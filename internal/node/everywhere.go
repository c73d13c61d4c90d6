package node

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// spacesAtOnce is how many spaces get a request at a time. Their writes share commits, and wait for the core together.
const spacesAtOnce = 128

// EraseEverywhere implements [service.Eraser]. A core node stores the request first, so that its sweep goes on after a crash or
// when the client has left. Then the node writes the request into each space, beginning with those that have the label. It goes on
// after a space that fails, and returns the errors of all.
func (n *Node) EraseEverywhere(ctx context.Context, cmd session.Command, level service.Durability,
	extent service.Extent,
) (done service.ErasedEverywhere, err error) {
	do := cmd.Do.(session.EraseLabel)
	spaces, err := n.Spaces(ctx)
	if err = cmp.Or(n.member(), err); err != nil {
		return done, err
	}
	spaces = slices.DeleteFunc(slices.Clone(spaces), func(space string) bool { return !extent.Has(space) })
	if len(spaces) == 0 && !extent.IsAll() {
		return done, fmt.Errorf("this node has no space in which the token may erase by label: %w", token.ErrMore)
	}
	n.awaitWhole(ctx, "")
	q := n.everywhere(&cmd, do.Label)
	if err := n.checkBound(ctx, q.Label, extent, do.AtMost); err != nil {
		return done, err
	}
	done = service.ErasedEverywhere{ID: q.ID, Spaces: []service.ErasedInSpace{}, NotCovered: []string{}}
	var labelled, others []string
	for _, space := range spaces {
		if refused := n.writable(space); refused != nil {
			done.NotCovered = append(done.NotCovered, refused.Error())
			continue
		}
		has, err := storeread.Value(n.View, func(r session.Reader) (bool, error) { return session.MayHaveLabel(r, space, q.Label) })
		if err != nil {
			return done, err
		}
		if has {
			labelled = append(labelled, space)
		} else {
			others = append(others, space)
		}
	}
	core, atCore := n.role.(CoreRole)
	announces := atCore && extent.IsAll()
	if announces {
		err = core.Announce(ctx, q)
	}
	if !atCore && !n.role.Alone() {
		done.NotCovered = append(done.NotCovered, service.NotAtAnEdge)
	}
	if !extent.IsAll() {
		done.NotCovered = append(done.NotCovered, service.BeyondToken)
	}
	// The sweep begins after a pause of seconds. It would not erase at once, so the spaces with the label go first.
	err = errors.Join(err, n.eraseIn(ctx, append(labelled, others...), &q, do.Label, level, &done))
	if announces && err == nil {
		err = core.Written(ctx, q)
	}
	slices.SortFunc(done.Spaces, func(a, b service.ErasedInSpace) int { return cmp.Compare(a.Space, b.Space) })
	return done, err
}

// eraseIn writes a request into some spaces, and adds their answers to done.
func (n *Node) eraseIn(ctx context.Context, spaces []string, q *erase.Everywhere, label string, level service.Durability, done *service.ErasedEverywhere) error {
	answers, failed := make([]service.ErasedInSpace, len(spaces)), make([]error, len(spaces))
	var writing errgroup.Group
	writing.SetLimit(spacesAtOnce)
	for i, space := range spaces {
		if ctx.Err() != nil {
			break
		}
		writing.Go(func() error {
			a, err := n.eraseLabel(ctx, q.Command(space), session.EraseLabel{Label: label}, level)
			if err != nil {
				failed[i] = fmt.Errorf("space %s: %w", space, err)
			}
			answers[i] = service.ErasedInSpace{ID: a.Request.String(), Space: space, Sessions: a.Erased, Shared: a.Shared,
				Version: a.Version.String(), Durability: a.Durability, Degraded: a.Degraded, Fallback: a.Fallback, Waits: a.Waits}
			return nil
		})
	}
	err := cmp.Or(writing.Wait(), ctx.Err(), errors.Join(failed...))
	done.Spaces = append(done.Spaces, answers...)
	return err
}

// everywhere makes the request of a command. A retry under the same key gets the same id.
func (n *Node) everywhere(cmd *session.Command, label string) erase.Everywhere {
	id, now := sha256.Sum256([]byte(cmp.Or(cmd.Key, rand.Text())+"\x00"+label)), n.clock.Now()
	key, _, _ := strings.Cut(label, "=")
	return erase.Everywhere{ID: erasure.EverywherePrefix + hex.EncodeToString(id[:8]), Key: key, Label: session.LabelHash(label),
		At: clocksync.Stamp{Wall: now.Wall, Trust: now.Vouched()}, Actor: cmd.Actor, Subject: cmd.Subject}
}

func (n *Node) checkBound(ctx context.Context, label session.Digest, extent service.Extent, most *uint64) error {
	if most == nil {
		return nil
	}
	if err := n.mayCount(""); err != nil {
		return err
	}
	count, err := n.ReportLabel(ctx, service.TallyAsk{Label: label, Count: true, Extent: extent})
	switch {
	case err != nil:
		return err
	case uint64(count.Left) > *most:
		return fmt.Errorf("%d sessions, at most %d: %w", count.Left, *most, erase.ErrTooManySessions)
	case len(count.NotCovered) > 0:
		return fmt.Errorf("the sessions cannot be counted without %s: %w", strings.Join(count.NotCovered, "; "), refusal.ErrUnavailable)
	}
	return nil
}

// StoreEverywhere is [erase.Everywhere.Store] for the spaces that the node stores. Each of the named spaces that it serves gets the
// request in any case. In a space that is still moving here, the work waits until the node serves it.
func (n *Node) StoreEverywhere(ctx context.Context, q erase.Everywhere, named []string, all bool) error {
	known, err := storeread.Value(n.View, func(r session.Reader) (*erase.Everywhere, error) {
		return erase.EverywhereFor(r, q.Label)
	})
	if err != nil || known != nil && known.At.Wall >= q.At.Wall {
		return err
	}
	return n.seen(n.store.Update(ctx, store.Erase, func(tx session.Tx) error {
		spaces, err := replica.Spaces(tx) // in the commit: a space that comes later finds the request
		return errors.Join(err, q.Store(tx, spaces, all), q.NoteFor(tx, servedSpaces(n.role, named)))
	}))
}

// EraseDueFor does at once what the sweep has yet to do about a label, in the spaces whose sessions have it. A restored core node
// calls it before it serves clients, when the sweep does not erase yet.
func (n *Node) EraseDueFor(ctx context.Context, label session.Digest) error {
	due, err := storeread.Value(n.View, erase.DueErasures)
	if err != nil {
		return err
	}
	for _, d := range due {
		for n.role.Regions().Serves(d.Space) == nil {
			work, err := storeread.Value(n.View, func(r session.Reader) (bool, error) {
				ids, noted, err := erase.Labelled(r, d.Space, label)
				if !noted || len(ids) == 0 || err != nil {
					return false, err
				}
				return session.EraseDue{Arrived: true}.HasWork(r, d.Space) // a hidden session keeps its note
			})
			if err != nil {
				return err
			}
			if !work {
				break
			}
			cmd := session.Command{Space: d.Space, Session: session.ErasureSession, Do: session.EraseDue{Arrived: true}}
			if err := n.writeOwn(ctx, cmd); err != nil {
				return fmt.Errorf("space %s: %w", d.Space, err)
			}
		}
	}
	return nil
}
