package trust

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/causeway-sync/causeway/protocol"
)

// [Identity.Pass] judges a message when the core node has it already. The two methods here judge at the edge, so that not
// even the name of a space reaches a region that does not admit it.

// Listens reports whether the edge may subscribe to a subject in its region.
func (i Identity) Listens(subject string) bool {
	parts := strings.Split(subject, ".")
	switch {
	case strings.HasPrefix(subject, "cw.sig.") && len(parts) == 5:
		return i.admitsToken(parts[3])
	case strings.HasPrefix(subject, i.Relayed("cw.sig.")):
		return i.Listens(strings.TrimPrefix(subject, i.Relayed("")))
	case strings.HasPrefix(subject, protocol.OpAskSubject+"."):
		return i.admitsToken(parts[2])
	}
	return true
}

func (i Identity) admitsToken(token string) bool {
	if token == Every {
		return i.admitted(Every)
	}
	space, err := protocol.ParseToken(token)
	return err == nil && i.admitted(space)
}

// MayName returns an error for a message that names a space which the edge's region does not admit, and for one of an
// unknown kind.
func (i Identity) MayName(subject string, data []byte) error {
	spaces, err := spacesIn(subject, data)
	for _, space := range spaces {
		if !i.admitted(space) {
			return fmt.Errorf("region %s does not take space %s from this edge", i.at, space)
		}
	}
	return err
}

func spacesIn(subject string, data []byte) ([]string, error) {
	switch subject {
	case NewsSubject, WebSubject, RevokeSubject:
		return nil, nil
	case RemoteSubject, VouchSubject:
		var ask struct {
			Space string `json:"space"`
		}
		err := json.Unmarshal(data, &ask)
		return []string{ask.Space}, err
	case LastSubject:
		subject = string(data)
	}
	if parts := strings.Split(subject, "."); strings.HasPrefix(subject, "cw.op.") && len(parts) == 5 {
		space, err := protocol.ParseToken(parts[3])
		return []string{space}, err
	}
	body, err := protocol.DecodeMessage(data)
	if err != nil {
		return nil, err
	}
	return spacesOf(body)
}

func spacesOf(body protocol.Message) (spaces []string, _ error) {
	switch b := body.(type) {
	case protocol.Credit, protocol.Heartbeat, protocol.Detach, protocol.ClockAsk:
	case protocol.Attach:
		for _, s := range b.Spaces {
			spaces = append(spaces, s.Space)
		}
	case protocol.HeadsAsk:
		for _, f := range b.Feeds {
			spaces = append(spaces, f.Space)
		}
	case protocol.NodeReport:
		if b.Examine != 0 && b.Spaces != "" {
			spaces = strings.Split(b.Spaces, ",")
		}
		for _, u := range b.Rollouts {
			spaces = append(spaces, u.Space)
		}
		for _, f := range b.Settled {
			spaces = append(spaces, f.Space)
		}
	case protocol.Upload:
		spaces = []string{b.Frame.Space}
	case protocol.ChainsAsk:
		spaces = []string{b.Space}
	case protocol.FilePart:
		spaces = []string{b.Space}
	case protocol.FileAsk:
		spaces = []string{b.Space}
	case protocol.SessionAsk:
		spaces = []string{b.Space}
	case protocol.ContentsAsk:
		spaces = []string{b.Space}
	case protocol.ClaimAsk:
		spaces = []string{b.Space}
	case protocol.DigestAsk:
		spaces = []string{b.Space}
	case protocol.OpAsk:
		spaces = []string{b.Space}
	case protocol.Signal:
		spaces = []string{b.Space}
	case protocol.SignalAsk:
		spaces = []string{b.Space}
	default:
		return nil, fmt.Errorf("%T: %w", body, ErrForbidden)
	}
	return spaces, nil
}
