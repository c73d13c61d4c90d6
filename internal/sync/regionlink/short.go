package regionlink

import (
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// This file shortens the list of heads by checkpoints; see "Checkpoints" in the package's description.

// coveredPerHead is how many feeds of a checkpoint count as one head in a page and in the window. These feeds cost no
// bytes, but both ends read them. The window thus bounds for how long either end does nothing else.
const coveredPerHead = 32

func weightOf(c protocol.Checkpoint) int { return 1 + len(c.Heads)/coveredPerHead }

// checkpointID is a [session.CheckpointID] that JSON has in hexadecimal.
type checkpointID session.CheckpointID

func (id checkpointID) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, id[:]), nil }

func (id *checkpointID) UnmarshalText(text []byte) error {
	if len(text) != hex.EncodedLen(len(id)) {
		return fmt.Errorf("checkpoint %.40q: %w", text, protocol.ErrMalformed)
	}
	_, err := hex.Decode(id[:], text)
	return err
}

// offer names checkpoints of a space that the receiver has, the latest first.
type offer struct {
	Space string         `json:"s"`
	Known []checkpointID `json:"k"`
}

// choice names the first checkpoint of an [offer] that the sender has too.
type choice struct {
	Space      string       `json:"s"`
	Checkpoint checkpointID `json:"k"`
}

// openOffer is an [offer] that the sender has not confirmed.
type openOffer struct {
	message uint64
	space   string
}

// shortList is a space for which the sender has chosen a checkpoint.
type shortList struct {
	checkpoint checkpointID
	told       map[vclock.Origin]bool // the feeds whose heads have come since
}

// checkpoint returns the first of some checkpoints that can be read, or the zero value. A damaged one is passed over.
func (n *Node) checkpoint(v session.Reader, space string, ids ...checkpointID) (protocol.Checkpoint, error) {
	for _, id := range ids {
		c, damage, err := new(feedheads.CheckpointCache).First(v, space, session.CheckpointID(id))
		if damage != nil {
			n.host.Failed("read a checkpoint", damage)
		}
		if err != nil || len(c.Heads) > 0 {
			return c, err
		}
	}
	return protocol.Checkpoint{}, nil
}

// offer adds the checkpoints of a space to the next message, and returns their weight. A space without any is listed in full.
// After a cut each region has checkpoints that the other one lacks, so the offer has the last few, and the bases of the latest.
func (r *receiver) offer(v session.Reader, space string, m *held) (weight int, _ error) {
	last, err := session.CheckpointsOf(v, space).Latest(math.MaxUint64)
	if errors.Is(err, session.ErrCorrupt) {
		r.n.host.Failed("list the checkpoints of a space", err)
	} else if err != nil {
		return 0, err
	}
	known := withIDs(nil, last)
	latest, err := r.n.checkpoint(v, space, known...)
	if err != nil || len(latest.Heads) == 0 {
		r.unlisted = append(r.unlisted, space)
		return 0, err
	}
	m.Offers = append(m.Offers, offer{space, withIDs(known, latest.Bases)})
	r.offers = append(r.offers, openOffer{r.out.Sent() + 1, space})
	return weightOf(latest), nil
}

// withIDs adds the checkpoints that a list lacks, as far as an offer has room.
func withIDs(list []checkpointID, more []session.CheckpointID) []checkpointID {
	for _, id := range more {
		if len(list) < protocol.MaxKnownCheckpoints && !slices.Contains(list, checkpointID(id)) {
			list = append(list, checkpointID(id))
		}
	}
	return list
}

// choose answers offers. It leaves out a space of which this store has none of the checkpoints.
func (s *sender) choose(v session.Reader, offers []offer) (chosen []choice, _ error) {
	for _, o := range offers {
		if !s.sends(o.Space) {
			continue
		}
		c, err := s.n.checkpoint(v, o.Space, o.Known...)
		if err != nil {
			return nil, err
		}
		if len(c.Heads) > 0 {
			s.short[o.Space] = shortList{checkpointID(c.ID), map[vclock.Origin]bool{}}
			chosen = append(chosen, choice{o.Space, checkpointID(c.ID)})
		}
	}
	return chosen, nil
}

// hearChoices has the spaces listed whose offers the sender has confirmed, with a choice or without.
func (r *receiver) hearChoices(m *ops) {
	for _, c := range m.Chosen {
		r.chosen[c.Space] = c.Checkpoint
	}
	for ; len(r.offers) > 0 && r.offers[0].message <= m.Through; r.offers = r.offers[1:] {
		r.unlisted = append(r.unlisted, r.offers[0].space)
	}
}

// list queues the feeds of a space: those that differ from the chosen checkpoint, or all if that is no longer. It returns
// the weight of the checkpoint.
func (r *receiver) list(v session.Reader, space string) (weight int, err error) {
	all, err := replica.Heads(v, space)
	if err != nil {
		return 0, err
	}
	heads := make([]protocol.OriginHead, len(all))
	for i, h := range all {
		heads[i] = protocol.OriginHead{Origin: h.Origin, Head: h.Head}
	}
	if id, is := r.chosen[space]; is {
		delete(r.chosen, space)
		c, err := r.n.checkpoint(v, space, id)
		if err != nil {
			return 0, err
		}
		if short := c.Shorten(heads); len(short) < len(heads) {
			heads, r.shortened, weight = short, space, weightOf(c)
		}
	}
	for _, h := range heads {
		r.untold.push(protocol.Feed{Space: space, Origin: h.Origin})
	}
	return weight, nil
}

// compareRest takes in the heads that the receiver has left out of a space, as if it had listed them.
func (s *sender) compareRest(v session.Reader, space string) error {
	list := s.short[space]
	delete(s.short, space)
	c, err := s.n.checkpoint(v, space, list.checkpoint)
	if err != nil {
		return err
	}
	if len(c.Heads) == 0 { // the next link chooses another one, or none
		return fmt.Errorf("the list of space %.40q: %w", space, session.ErrNoCheckpoint)
	}
	for _, h := range c.Heads {
		if list.told[h.Origin] {
			continue
		}
		if err := s.compare(v, protocol.Feed{Space: space, Origin: h.Origin}, h.Head); err != nil {
			return err
		}
	}
	return nil
}
