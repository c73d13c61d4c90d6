package backup

import (
	"encoding/json"
	"time"

	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/protocol"
)

// position is what the next increment must know of a backup, beside the versions of its spaces. The [Index] has it, so
// that nobody reads a whole backup to make an increment. A head has one position for all spaces. In a wide backup each
// space has its own.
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

// encode returns [Head.Position] or [Space.Position]. Anybody can read the index of an encrypted backup, and a chain
// could confirm a guess of a message. So the position is encrypted too, and bound to its place.
func (p position) encode(place []byte, keys *keyring.Ring) ([]byte, error) {
	text, err := json.Marshal(p)
	if err != nil || keys == nil {
		return text, err
	}
	return keys.Seal(nil, text, place), nil
}

func decodePosition(text, place []byte, keys *keyring.Ring) (p position, err error) {
	if keys != nil {
		text, err = keys.Open(nil, text, place)
	}
	if err == nil {
		err = json.Unmarshal(text, &p)
	}
	return p, err
}

func positionPlace(id string) []byte { return []byte("backup position\x00" + id) }

func spacePlace(id string, s Space) []byte {
	return []byte("backup space\x00" + id + "\x00" + s.Name + "\x00" + s.Version)
}
