package backup

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// position is what the next increment must know of a backup, beside the versions in [Head.Spaces]. The head has it, so
// that nobody reads a whole backup to make an increment.
type position struct {
	// Chains has, for each space, the first chainBytes of the chain of each feed, in the order of the space's version.
	Chains map[string][]byte `json:"chains"`
	// StandIns are the lost ops. An increment brings those that were found since.
	StandIns []protocol.FeedSeq `json:"stand_ins,omitempty"`
	// Began is by the machine's clock, as the times of files are.
	Began time.Time `json:"began"`
}

// chainBytes are enough to notice a fork when an increment is made. A restore compares whole chains.
const chainBytes = 4

// positionOf returns the version of each space that r shows, and the position.
func positionOf(r session.Reader) (versions map[string]string, p position, _ error) {
	spaces, err := replica.Spaces(r)
	if err != nil {
		return nil, p, err
	}
	versions, p.Chains = make(map[string]string, len(spaces)), make(map[string][]byte, len(spaces))
	for _, space := range spaces {
		heads, err := replica.Heads(r, space)
		if err != nil {
			return nil, p, err
		}
		var dots []vclock.Dot
		for _, h := range heads {
			if h.Seq > 0 {
				dots = append(dots, vclock.Dot{Origin: h.Origin, Seq: h.Seq})
				p.Chains[space] = append(p.Chains[space], h.Chain[:chainBytes]...)
			}
		}
		versions[space] = vclock.Of(dots...).String()
	}
	for space, dot := "", (vclock.Dot{}); ; {
		if space, dot, err = session.NextStandIn(r, space, dot); space == "" || err != nil {
			return versions, p, err
		}
		p.StandIns = append(p.StandIns, protocol.FeedSeq{Feed: protocol.Feed{Space: space, Origin: dot.Origin}, Seq: dot.Seq})
	}
}

// encode returns [Head.Position] for the backup with this id. Anybody can read the head of an encrypted backup, and a
// chain could confirm a guess of a message. So the position is encrypted too.
func (p position) encode(id string, keys *keyring.Ring) ([]byte, error) {
	text, err := json.Marshal(p)
	if err != nil || keys == nil {
		return text, err
	}
	return keys.Seal(nil, text, positionPlace(id)), nil
}

func positionPlace(id string) []byte { return []byte("backup position\x00" + id) }

// base is the backup that an increment follows.
type base struct {
	position
	versions map[string]vclock.Vector
}

// needsFull returns [refusal.ErrFullBackupNeeded] with a reason.
func needsFull(why string, args ...any) error {
	return fmt.Errorf("%w: %s", refusal.ErrFullBackupNeeded, fmt.Sprintf(why, args...))
}

// baseOf decides whether the node that h describes may make an increment of the earlier backup.
func baseOf(earlier, h Head, keys *keyring.Ring) (_ *base, err error) {
	key := ""
	if keys != nil {
		key = keys.IDs()[0]
	}
	switch {
	case earlier.ID == "":
		return nil, needsFull("the earlier backup was made by a release without increments")
	case earlier.Cluster != h.Cluster || earlier.Root != h.Root:
		return nil, needsFull("the earlier backup is of another cluster")
	case earlier.Role != h.Role || h.Role != "core" && earlier.Node != h.Node:
		return nil, needsFull("the earlier backup is of %.10s %.100s, and this is %s %s", earlier.Role, earlier.Node, h.Role, h.Node)
	case earlier.Key != key: // a restore takes at most two keys, so a chain must not collect them
		return nil, needsFull("the node's store_key is not that of the earlier backup")
	}
	b, text := &base{versions: make(map[string]vclock.Vector, len(earlier.Spaces))}, earlier.Position
	if keys != nil {
		text, err = keys.Open(nil, text, positionPlace(earlier.ID))
	}
	if err == nil {
		err = json.Unmarshal(text, &b.position)
	}
	for space, version := range earlier.Spaces {
		if err == nil {
			b.versions[space], err = vclock.ParseRecord(version)
		}
	}
	if err != nil {
		return nil, needsFull("the head of the earlier backup is damaged: %v", err)
	}
	return b, nil
}

// heldBy returns an error unless r has every op of the base. Only then do the base and an increment add up to what r has.
func (b *base) heldBy(r session.Reader) error {
	for space, version := range b.versions {
		chains := b.Chains[space]
		for origin, seq := range version.All() {
			if len(chains) < chainBytes {
				return needsFull("the head of the earlier backup is damaged: it lacks chains of the space %.100s", space)
			}
			chain, held, err := replica.ChainAt(r, protocol.Feed{Space: space, Origin: origin}, seq)
			switch {
			case err != nil:
				return err
			case !held:
				return needsFull("the node lacks op %d of %.100s in the space %.100s, which the earlier backup has. "+
					"The space has moved away, a fork was healed, or the node is behind", seq, origin, space)
			case differs(chain[:chainBytes], chains[:chainBytes]):
				return needsFull("the ops of %.100s in the space %.100s are not those of the earlier backup, because of a fork", origin, space)
			}
			chains = chains[chainBytes:]
		}
	}
	return nil
}

// differs compares the beginnings of two chains. Zeros stand for a chain that is not known, as within a fold.
func differs(a, b []byte) bool {
	var unknown [chainBytes]byte
	return !bytes.Equal(a, b) && !bytes.Equal(a, unknown[:]) && !bytes.Equal(b, unknown[:])
}
