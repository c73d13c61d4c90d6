package backup

import (
	"cmp"
	"encoding/json"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// begin writes the [Index] of the backup. The spaces go into the head if they fit, because every release reads that
// form. Otherwise the backup is wide, and each space gets a record.
func (w *writer) begin(r session.Reader, spaces []string) error {
	standIns, err := standInsOf(r)
	if err != nil {
		return err
	}
	w.head.Lost = len(standIns)
	versions := make(map[string]string)
	at := position{Chains: make(map[string][]byte), StandIns: standIns, Began: w.began}
	room := cmp.Or(w.head.MaxBytes, maxValue) - serialBytes
	for size := 0; len(versions) < len(spaces) && size <= room; {
		space := spaces[len(versions)]
		version, chains, err := feedsOf(r, space)
		if err = cmp.Or(err, w.ctx.Err()); err != nil {
			return err
		}
		versions[space] = version
		if len(chains) > 0 {
			at.Chains[space] = chains
		}
		size += len(version) + len(chains)*16/9 // the chains are put into base64 twice
	}
	if len(versions) == len(spaces) {
		whole := w.head
		whole.Spaces = versions
		if whole.Position, err = at.encode(positionPlace(whole.ID), w.keys); err != nil {
			return err
		}
		text, err := json.Marshal(whole)
		if err != nil {
			return err
		}
		if len(text) <= room || len(spaces) == 0 {
			return w.putHead(whole, text)
		}
	}
	return w.beginWide(r, spaces, versions, at)
}

// beginWide writes a head without spaces, and then the spaces. The first ones have been read into versions and at.
func (w *writer) beginWide(r session.Reader, spaces []string, versions map[string]string, at position) error {
	w.head.SpaceRecords = len(spaces)
	text, err := json.Marshal(w.head)
	if err != nil {
		return err
	}
	if err := w.putHead(w.head, text); err != nil {
		return err
	}
	standIns := make(map[string][]protocol.FeedSeq)
	for _, lost := range at.StandIns {
		standIns[lost.Space] = append(standIns[lost.Space], lost)
	}
	for _, space := range spaces {
		version, read := versions[space]
		chains := at.Chains[space]
		if !read {
			version, chains, err = feedsOf(r, space)
		}
		if err = cmp.Or(err, w.ctx.Err()); err != nil {
			return err
		}
		own := position{Chains: map[string][]byte{space: chains}, StandIns: standIns[space], Began: at.Began}
		if err := w.putSpace(Space{Name: space, Version: version}, own); err != nil {
			return err
		}
	}
	return nil
}

// putHead writes the first record. text is h as JSON.
func (w *writer) putHead(h Head, text []byte) error {
	w.begun = true
	if w.keys != nil {
		if err := w.beginEnvelope(h); err != nil {
			return err
		}
	}
	return w.put(aHead, []byte(h.magic(false)), text)
}

// putSpace writes the record of a space. An envelope gets a copy, and only that copy needs the position.
func (w *writer) putSpace(s Space, at position) (err error) {
	put := w.put
	if w.sealer != nil {
		if err := s.write(w.put); err != nil {
			return err
		}
		put = w.sealer.putOpen
	}
	if s.Position, err = at.encode(spacePlace(w.head.ID, s), w.keys); err != nil {
		return err
	}
	return s.write(put)
}

// feedsOf returns the version of a space, and its entry of [position.Chains].
func feedsOf(r session.Reader, space string) (version string, chains []byte, _ error) {
	heads, _, err := new(replica.HeadCache).Heads(r, space)
	if err != nil {
		return "", nil, err
	}
	dots := make([]vclock.Dot, len(heads))
	chains = make([]byte, 0, len(heads)*chainBytes)
	for i, h := range heads {
		dots[i] = vclock.Dot{Origin: h.Origin, Seq: h.Seq}
		chains = append(chains, h.Chain[:chainBytes]...)
	}
	return vclock.Of(dots...).String(), chains, nil
}

// standInsOf returns the lost ops of all spaces.
func standInsOf(r session.Reader) (lost []protocol.FeedSeq, err error) {
	for space, dot := "", (vclock.Dot{}); ; {
		if space, dot, err = session.NextStandIn(r, space, dot); space == "" || err != nil {
			return lost, err
		}
		lost = append(lost, protocol.FeedSeq{Space: space, Origin: dot.Origin, Seq: dot.Seq})
	}
}
