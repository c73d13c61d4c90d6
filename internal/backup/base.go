package backup

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// base is the backup that an increment follows. It reads the spaces of that backup one by one, and keeps only how they
// differ from the node's.
type base struct {
	position // of a wide backup it has no chains, and the rest only after [base.compare]

	request *bufio.Reader
	index   *Index
	keys    *keyring.Ring
	lags    map[string][]lag // for each space of the base
}

// lag is a feed of which the base lacks ops.
type lag struct {
	feed int        // its place among the heads of the space in the node's snapshot
	held vclock.Seq // by the base
}

// needsFull returns [refusal.ErrFullBackupNeeded] with a reason.
func needsFull(why string, args ...any) error {
	return fmt.Errorf("%w: %s", refusal.ErrFullBackupNeeded, fmt.Sprintf(why, args...))
}

// baseOf reads the head of the earlier backup, and decides whether the node that h describes may make an increment of it.
func baseOf(request io.Reader, h Head, keys *keyring.Ring) (_ *base, err error) {
	b := &base{request: bufio.NewReader(request), keys: keys, lags: make(map[string][]lag)}
	if b.index, err = requestedIndex(b.request); err != nil {
		return nil, needsFull("the request does not have the head of a backup: %v", err)
	}
	earlier := b.index.Head
	switch {
	case earlier.ID == "":
		return nil, needsFull("the earlier backup was made by a release without increments")
	case earlier.Cluster != h.Cluster || earlier.Root != h.Root:
		return nil, needsFull("the earlier backup is of another cluster")
	case earlier.Role != h.Role || h.Role != "core" && earlier.Node != h.Node:
		return nil, needsFull("the earlier backup is of %.10s %.100s, and this is %s %s", earlier.Role, earlier.Node, h.Role, h.Node)
	case earlier.Key != keyID(keys): // a restore takes at most two keys, so a chain must not collect them
		return nil, needsFull("the node's store_key is not that of the earlier backup")
	case earlier.Wide():
		return b, nil
	}
	if b.position, err = decodePosition(earlier.Position, positionPlace(earlier.ID), keys); err != nil {
		return nil, damagedBase(err)
	}
	return b, nil
}

func damagedBase(err error) error {
	return needsFull("the head of the earlier backup is damaged: %v", err)
}

// requestedIndex reads a head as JSON, or the beginning of an [Index.Stream].
func requestedIndex(request *bufio.Reader) (*Index, error) {
	first, err := request.Peek(1)
	if err != nil {
		return nil, err
	}
	if kind(first[0]) == aHead {
		return OpenIndex(request)
	}
	text, err := io.ReadAll(io.LimitReader(request, maxValue))
	if err != nil {
		return nil, err
	}
	var h Head
	if err := json.Unmarshal(text, &h); err != nil {
		return nil, err
	}
	if h.SpaceRecords != 0 {
		return nil, errors.New("the records of its spaces are missing")
	}
	return indexOf(h), nil
}

// compare reads the rest of the request, and returns an error unless r has every op of the base. Only then do the base
// and an increment add up to what r has.
func (b *base) compare(r session.Reader) error {
	for range b.index.Head.SpaceCount() {
		space, version, chains, err := b.next()
		if err != nil {
			return damagedBase(err)
		}
		if b.lags[space], err = lagsOf(r, space, version, chains); err != nil {
			return err
		}
	}
	b.index, b.Chains = nil, nil // they can be large
	if _, err := io.Copy(io.Discard, b.request); err != nil {
		return damagedBase(err)
	}
	return nil
}

// next reads a space of the base.
func (b *base) next() (space string, version vclock.Vector, chains []byte, _ error) {
	s, err := b.index.Next()
	if err != nil {
		return "", version, nil, err
	}
	chains = b.Chains[s.Name]
	if b.index.Head.Wide() {
		own, err := decodePosition(s.Position, spacePlace(b.index.Head.ID, s), b.keys)
		if err != nil {
			return "", version, nil, err
		}
		chains, b.Began = own.Chains[s.Name], own.Began
		b.StandIns = append(b.StandIns, own.StandIns...)
	}
	version, err = vclock.ParseRecord(s.Version)
	if err == nil && len(chains) < version.Len()*chainBytes {
		err = fmt.Errorf("it lacks chains of the space %.100s", s.Name)
	}
	return s.Name, version, chains, err
}

// lagsOf returns the feeds of a space in which r is ahead of the base. It fails if r lacks ops of the base, or has others.
func lagsOf(r session.Reader, space string, version vclock.Vector, chains []byte) (lags []lag, _ error) {
	heads, _, err := new(replica.HeadCache).Heads(r, space)
	if err != nil {
		return nil, err
	}
	i := 0
	for origin, seq := range version.All() {
		for ; i < len(heads) && heads[i].Origin < origin; i++ {
			lags = append(lags, lag{feed: i})
		}
		if i == len(heads) || heads[i].Origin != origin || heads[i].Seq < seq {
			return nil, needsFull("the node lacks op %d of %.100s in the space %.100s, which the earlier backup has. "+
				"The space has moved away, a fork was healed, or the node is behind", seq, origin, space)
		}
		chain := heads[i].Chain
		if heads[i].Seq > seq {
			lags = append(lags, lag{feed: i, held: seq})
			if chain, _, err = replica.ChainAt(r, protocol.Feed{Space: space, Origin: origin}, seq); err != nil {
				return nil, err
			}
		}
		if differs(chain[:chainBytes], chains[:chainBytes]) {
			return nil, needsFull("the ops of %.100s in the space %.100s are not those of the earlier backup, because of a fork", origin, space)
		}
		chains = chains[chainBytes:]
		i++
	}
	for ; i < len(heads); i++ {
		lags = append(lags, lag{feed: i})
	}
	return lags, nil
}

// differs compares the beginnings of two chains. Zeros stand for a chain that is not known, as within a fold.
func differs(a, b []byte) bool {
	var unknown [chainBytes]byte
	return !bytes.Equal(a, b) && !bytes.Equal(a, unknown[:]) && !bytes.Equal(b, unknown[:])
}

// lacks reports whether the base may lack ops of a space.
func (b *base) lacks(space string) bool {
	lags, known := b.lags[space]
	return !known || len(lags) > 0
}

// version returns what the base holds of a space. The heads are of the snapshot that [base.compare] has seen.
func (b *base) version(space string, heads []protocol.OriginHead) vclock.Vector {
	lags, known := b.lags[space]
	if !known {
		return vclock.Vector{}
	}
	dots := make([]vclock.Dot, 0, len(heads))
	for i, h := range heads {
		held := h.Seq
		if len(lags) > 0 && lags[0].feed == i {
			held, lags = lags[0].held, lags[1:]
		}
		if held > 0 {
			dots = append(dots, vclock.Dot{Origin: h.Origin, Seq: held})
		}
	}
	return vclock.Of(dots...)
}
