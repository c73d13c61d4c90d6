package protocol

import (
	"time"

	"github.com/causeway-sync/causeway/internal/session"
)

// A part holds up all that is sent behind it, so an edge fits each part to its line. The first part on a connection is
// small. Each later part has the size that the line carries in partTime, judged by the part before it. The answer keeps
// to the same size: see Attach.Room.

const (
	firstPartBytes  = 8 << 10 // holds the whole list of an edge with a few spaces
	leastPartBytes  = 2 << 10
	partTime        = 4 * time.Second // for a part and its answer together
	slowestLineRate = 2000            // bytes a second: 16 kbit/s
	// leastPartDoubles is the number of parts after which the least size of a part doubles, so that small parts do not
	// use up MaxParts.
	leastPartDoubles = 200
)

// partSizer is what an edge has learnt about its line from the parts of its lists.
type partSizer struct {
	bytes    int  // for the next part
	sent     int  // size of the present part, when it was first sent
	listing  bool // a list has gone beyond its first part, and has not ended
	cautious bool // the list before this one broke off, so parts at most double: the line may have let a short burst through
}

// beginList is called before the first part is sent.
func (s *partSizer) beginList() {
	s.cautious = s.cautious || s.listing
	if s.listing {
		s.bytes = min(s.bytes, firstPartBytes)
	}
	s.listing = false
}

// sizeNextPart sets the size of the part that follows p. bytes and took are the size of the answer to p, and the time that
// it took. The result is how long the next part should take.
func (s *partSizer) sizeNextPart(p Part, bytes int, took time.Duration) time.Duration {
	s.listing = !p.Last()
	s.cautious = s.cautious && s.listing
	moved, before := max(s.sent, bytes), s.bytes
	fits := int(min(int64(moved)*int64(partTime)/int64(max(took, 1)), MaxMessageBytes))
	switch {
	case took > partTime:
		s.bytes = max(min(fits, before), leastPartBytes)
	case s.cautious:
		s.bytes = max(before, min(fits, 2*moved))
	default:
		s.bytes = max(before, fits)
	}
	if 2*moved < before { // the line has not limited this part, so the next one will be much the same
		return took
	}
	return max(took, took*time.Duration(s.bytes)/time.Duration(moved))
}

// partRoom returns Attach.Room for a part that should have so many bytes. Core nodes are close to each other.
func (e *Edge) partRoom(n uint64, bytes int) int {
	bytes = max(bytes, leastPartBytes<<(n/leastPartDoubles))
	if e.cfg.Peer || bytes >= MaxMessageBytes {
		return 0
	}
	return bytes
}

// firstAnswerTime is how long the thinnest line needs for the first part and an answer of the same size.
func (s *partSizer) firstAnswerTime() time.Duration {
	return 2 * time.Duration(min(s.sent, firstPartBytes)) * time.Second / slowestLineRate
}

// postponePartRepeat postpones the repeat of a part while bytes arrive. Those bytes may be the part's answer, or the answer may
// wait behind them.
func (e *Edge) postponePartRepeat(at Instant) {
	d := &e.down
	d.heard = at
	until := min(at.Later(e.cfg.HeartbeatLost), d.list.asked.Later(PartPatience))
	if d.state == joining {
		d.deadline = max(d.deadline, until)
	} else if d.list.again != 0 {
		d.list.again = max(d.list.again, until)
	}
}

// About what the entries of a list take on the wire, beside their names.
const (
	wireHeadBytes  = 38
	wireEntryBytes = 4
)

func (h OriginHead) wireBytes() int {
	if h.Seq == 0 {
		return wireEntryBytes + len(h.Origin)
	}
	return wireEntryBytes + len(h.Origin) + wireHeadBytes
}

func (s FeedState) wireBytes() int {
	if s.Common == s.Head || s.Common.Seq == 0 {
		return s.OriginHead.wireBytes()
	}
	return s.OriginHead.wireBytes() + wireHeadBytes
}

// sized is an entry of a list that goes in parts.
type sized interface {
	listed
	wireBytes() int
}

// listBytes returns about what the list of a space takes on the wire.
func listBytes[T sized](space string, list []T) int {
	bytes := wireEntryBytes + len(space)
	for _, entry := range list {
		bytes += entry.wireBytes()
	}
	return bytes
}

// checkpointBytes returns about what the names of a space's checkpoints take on the wire.
func (s SpaceHeads) checkpointBytes() int { return len(s.Known) * (2 + len(session.CheckpointID{})) }

func questionBytes(m Attach) (bytes int) {
	for _, s := range m.Spaces {
		bytes += listBytes(s.Space, s.Feeds) + s.checkpointBytes()
	}
	return bytes
}

func answerBytes(m Attached) (bytes int) {
	for _, s := range m.Spaces {
		bytes += listBytes(s.Space, s.Feeds)
	}
	return bytes
}

// Fills reports whether so many feeds leave no room in the answer to an attach.
func (m Attach) Fills(feeds int) bool { return m.Room > 0 && feeds*wireHeadBytes > m.Room }

// deliveriesDelayList reports whether the deliveries in flight take as much of the line as a part, while the list goes
// on. Further ones would hold up the answers.
func (a *attachment) deliveriesDelayList() bool {
	return a.room > 0 && a.deliveries.InFlightSize()+a.deliveries.InFlight()*deliveryBytes >= a.room
}

// nextBytes returns how many bytes of ops the next delivery may have.
func (a *attachment) nextBytes() int {
	if a.room > 0 {
		return min(a.budget, a.room)
	}
	return a.budget
}
