package light

import (
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// messagesPerTalk is the length of a conversation, after which the shop opens the next one.
const messagesPerTalk = 20

// Talk is a session, with the texts of its messages in order.
type Talk struct {
	Session string
	Texts   []string
}

// History is all that a shop holds of its own space, in place of its store. Its methods may be called concurrently.
type History struct {
	space string

	mu       sync.Mutex // guards what follows
	feeds    []*feed    // one for each start; the shop writes to the last
	requests []*feed    // of core nodes, with their requests to erase a label
	talks    []Talk     // the shop writes to the last
	version  vclock.Vector
	parent   string // id of the last message of that talk
	stamp    clocksync.Stamp
	ops      uint64
}

// feed is the ops of one origin. The op with number n has the index n-1.
type feed struct {
	id     protocol.Feed
	began  uint64
	ops    [][]byte
	deps   []vclock.Vector
	chains []protocol.Chain
}

// headAt returns the head after n ops.
func (f *feed) headAt(n vclock.Seq) protocol.Head {
	if n == 0 {
		return protocol.Head{}
	}
	return protocol.Head{Seq: n, Chain: f.chains[n-1]}
}

func (f *feed) last() vclock.Seq { return vclock.Seq(len(f.ops)) }

func (f *feed) add(op []byte, deps vclock.Vector) {
	frame := protocol.NewFrame(f.id, f.headAt(f.last()), [][]byte{op})
	f.ops = append(f.ops, op)
	f.deps = append(f.deps, deps)
	f.chains = append(f.chains, frame.Last)
}

func (f *feed) persisted() protocol.Persisted {
	return protocol.Persisted{Feed: f.id, Head: f.headAt(f.last()), Began: f.began}
}

// Ops returns how many ops the shop has written.
func (h *History) Ops() uint64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.ops
}

// Held returns how many ops the shop holds, with those of other nodes.
func (h *History) Held() uint64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	ops := h.ops
	for _, f := range h.requests {
		ops += uint64(f.last())
	}
	return ops
}

// Talks returns all sessions that the shop has written.
func (h *History) Talks() []Talk {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.talks)
}

// begin has the shop write under a new origin, as after a start, and writes a first message.
func (h *History) begin(origin vclock.Origin) error {
	h.mu.Lock()
	h.feeds = append(h.feeds, &feed{id: protocol.Feed{Space: h.space, Origin: origin}, began: h.tick().Wall})
	h.mu.Unlock()
	_, err := h.say(Text())
	return err
}

// persisted returns the heads of all feeds.
func (h *History) persisted() (heads []protocol.Persisted) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, f := range slices.Concat(h.feeds, h.requests) {
		heads = append(heads, f.persisted())
	}
	return heads
}

// tick returns a stamp that is at least a millisecond after the last one.
func (h *History) tick() clocksync.Stamp {
	h.stamp.Wall = max(h.stamp.Wall+1, uint64(time.Now().UnixMilli()))
	return h.stamp
}

// say appends a message to the present conversation, and returns the new head.
func (h *History) say(text string) (protocol.Persisted, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.talks) == 0 || len(h.talks[len(h.talks)-1].Texts) == messagesPerTalk {
		h.talks = append(h.talks, Talk{Session: fmt.Sprintf("talk-%d", len(h.talks)+1)})
		h.version, h.parent = vclock.Vector{}, ""
		if _, err := h.append(session.Open{}); err != nil {
			return protocol.Persisted{}, err
		}
	}
	dot, err := h.append(session.Put{Role: "user", Content: []byte(strconv.Quote(text)), Parent: h.parent})
	if err != nil {
		return protocol.Persisted{}, err
	}
	h.parent = dot.String()
	talk := &h.talks[len(h.talks)-1]
	talk.Texts = append(talk.Texts, text)
	return h.feeds[len(h.feeds)-1].persisted(), nil
}

func (h *History) append(body session.Body) (vclock.Dot, error) {
	f := h.feeds[len(h.feeds)-1]
	op := session.Op{Dot: vclock.Dot{Origin: f.id.Origin, Seq: f.last() + 1}, Space: h.space,
		Session: h.talks[len(h.talks)-1].Session, Stamp: h.tick(), Deps: h.version, Body: body}
	encoded, err := op.Append(nil)
	if err != nil {
		return vclock.Dot{}, fmt.Errorf("encode op %s: %w", op.Dot, err)
	}
	f.add(encoded, op.Deps)
	h.version = h.version.With(op.Dot)
	h.ops++
	return op.Dot, nil
}

// find returns a feed if it has the op with number n, and else nil.
func (h *History) find(id protocol.Feed, n vclock.Seq) *feed {
	for _, f := range slices.Concat(h.feeds, h.requests) {
		if f.id == id && n <= f.last() {
			return f
		}
	}
	return nil
}

// chainAt answers a question of the machine.
func (h *History) chainAt(id protocol.Feed, n vclock.Seq) protocol.ChainAt {
	h.mu.Lock()
	defer h.mu.Unlock()
	f := h.find(id, n)
	if f == nil {
		return protocol.ChainAt{Feed: id, Seq: n}
	}
	return protocol.ChainAt{Feed: id, Head: f.headAt(n), OK: true}
}

// frame returns the frame that the machine asks for, as [replica.PublishFrame] does from a store.
func (h *History) frame(p protocol.Publish) (*protocol.Frame, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	f := h.find(p.Feed, p.From)
	if f == nil {
		return nil, fmt.Errorf("the machine asks for op %d of %s, which was never written", p.From, p.Origin)
	}
	var ops [][]byte
	size := 0
	for i := p.From - 1; i < f.last(); i++ {
		size += len(f.ops[i])
		behind, waits := waitsFor(f.deps[i], p.Unsettled)
		if len(ops) == 0 && waits {
			return nil, &replica.EarlyError{Feed: p.Feed, Behind: behind}
		}
		if len(ops) > 0 && (waits || len(ops) >= p.MaxOps || size > p.MaxBytes) {
			break
		}
		ops = append(ops, f.ops[i])
	}
	return new(protocol.NewFrame(p.Feed, f.headAt(p.From-1), ops)), nil
}

// waitsFor returns a dependency that no core store is known to have yet, if there is one.
func waitsFor(deps vclock.Vector, unsettled *[]protocol.Unsettled) (protocol.FeedSeq, bool) {
	if unsettled == nil {
		return protocol.FeedSeq{}, false
	}
	for _, u := range *unsettled {
		seen := deps.At(u.Origin)
		if u.After < seen && seen <= u.Through {
			return protocol.FeedSeq{Feed: u.Feed, Seq: seen}, true
		}
	}
	return protocol.FeedSeq{}, false
}
