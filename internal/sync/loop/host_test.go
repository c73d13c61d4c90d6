package loop

import (
	"cmp"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// stub is a host over a store in memory. It lists what it is told, and the test answers
// what takes long.
type stub struct {
	t     *testing.T
	disk  *memstore.Mem
	rep   *replica.Replica
	now   protocol.Instant
	wall  uint64
	moved Moved

	inputs  []protocol.EdgeInput // that the machine got
	failing error                // of Ingest and of what is to be made again
	passing bool                 // by itself
	hold    bool                 // commits wait
	held    []func()             // that wait
	touched []protocol.Feed
	later   vclock.Origin      // that the node has taken; empty: none
	again   []protocol.FeedSeq // asked to be made again
	renewed int
	alarms  []alarm
	gaveWay []protocol.FeedSeq
	modes   map[string]string // in force, with their details
	attach  protocol.Attach   // the last one that was sent
	asked   protocol.AskSubject
	sent    protocol.Publish
	// notRenewed is the error of a new origin.
	notRenewed error
	// rewritten answers the last question to give way.
	rewritten func(Reissued, error)
}

func newStub(t *testing.T, name string) *stub {
	t.Helper()
	s := &stub{t: t, disk: memstore.New(), wall: 1_000_000, modes: map[string]string{}}
	id := Identity{Node: name, Cluster: "main", Epoch: func() (string, error) { return "epoch001", nil }}
	s.update(func(tx session.Tx) error {
		origin, err := Adopt(tx, id, false)
		if err == nil {
			s.rep, err = replica.Open(tx, origin)
		}
		return err
	})
	return s
}

func (s *stub) update(do func(session.Tx) error) {
	s.t.Helper()
	if err := s.disk.Update(do); err != nil {
		s.t.Fatal(err)
	}
}

// write opens a session, which moves the feed of the node.
func (s *stub) write(space, id string) { s.do(space, id, session.OpenSession{}) }

func (s *stub) do(space, id string, what session.Action) {
	s.t.Helper()
	s.wall++
	s.update(func(tx session.Tx) error {
		a, err := WriteIn(tx, s.rep, replica.Now{Wall: s.wall}, session.Command{Space: space, Session: id, Do: what})
		s.moved.Note(a.Grown.Feed, a.Grown.Head)
		return err
	})
}

func (s *stub) View(read func(session.Reader) error) error { return s.disk.View(read) }

func (s *stub) ViewAround(read func(session.Reader) (damage, err error)) error {
	return s.disk.View(func(r session.Reader) error {
		_, err := read(r)
		return err
	})
}

func (s *stub) Now() protocol.Instant          { return s.now }
func (s *stub) Wall() uint64                   { return s.wall }
func (s *stub) Wake(protocol.Instant)          {}
func (s *stub) Moved() []protocol.FeedHead     { return s.moved.Take() }
func (s *stub) Seed(heads []protocol.FeedHead) { s.moved.Seed(heads) }
func (s *stub) Touch(feeds []protocol.Feed)    { s.touched = append(s.touched, feeds...) }
func (s *stub) Passing(error) bool             { return s.passing }
func (s *stub) Origin() vclock.Origin          { return cmp.Or(s.later, s.rep.Origin()) }
func (s *stub) Told(in protocol.EdgeInput)     { s.inputs = append(s.inputs, in) }
func (s *stub) Noticed(protocol.Fact)          {}
func (s *stub) Problem(p Problem)              { s.modes[p.Name] = p.Detail }
func (s *stub) Solved(name string)             { delete(s.modes, name) }
func (s *stub) Filling(string, int, int)       {}
func (s *stub) Publish(p protocol.Publish)     { s.sent = p }
func (s *stub) Ask(a protocol.AskSubject)      { s.asked = a }
func (s *stub) Released(protocol.FeedSeq)      {}
func (s *stub) Unacked(protocol.FeedSeq)       {}
func (s *stub) Acked(protocol.FeedSeq)         {}
func (s *stub) Fail(doing string, err error)   { s.t.Errorf("%s: %v", doing, err) }

func (s *stub) Stepped(protocol.EdgeInput, *protocol.EdgeOutput, error) {}

func (s *stub) Send(m protocol.Send) {
	if a, ok := m.Message.(protocol.Attach); ok {
		s.attach = a
	}
}

// alarm is something that is to be called at a time.
type alarm struct {
	at   protocol.Instant
	then func()
}

func (s *stub) After(d time.Duration, then func()) {
	s.alarms = append(s.alarms, alarm{s.now.Later(d), then})
}

// pass lets time pass.
func (s *stub) pass(d time.Duration) {
	s.now = s.now.Later(d)
	due := s.alarms
	s.alarms = nil
	for _, a := range due {
		if a.at > s.now {
			s.alarms = append(s.alarms, a)
		} else {
			a.then()
		}
	}
}

func (s *stub) Keep(_ string, do func(session.Tx) error) { s.update(do) }

func (s *stub) Ingest(frames []*protocol.Frame, then func([]replica.Ingested, []error, error)) {
	if s.failing != nil {
		then(nil, nil, s.failing)
		return
	}
	var done []replica.Ingested
	var refused []error
	s.update(func(tx session.Tx) (err error) {
		done, refused, err = IngestIn(tx, s.rep, replica.Now{Wall: s.wall}, frames)
		return err
	})
	if s.hold {
		s.held = append(s.held, func() { then(done, refused, nil) })
		return
	}
	then(done, refused, nil)
}

func (s *stub) Rewrite(r Rewrite, then func(Reissued, error)) {
	switch r.Kind {
	case KindReissue:
		s.again = append(s.again, r.At)
		then(Reissued{}, s.failing)
	case KindGiveWay:
		s.gaveWay, s.rewritten = append(s.gaveWay, r.At), then
	case KindRenew:
		s.renewed++
		if s.notRenewed == nil {
			s.later = "edge-1~epoch002"
		}
		then(Reissued{Origin: s.Origin()}, s.notRenewed)
	default:
		s.t.Errorf("an op is given up: %v", r.At)
	}
}

// upload encodes a frame of the node's feed.
func (s *stub) upload(from vclock.Seq, ops int) []byte {
	s.t.Helper()
	f := protocol.Feed{Space: space, Origin: s.Origin()}
	var data []byte
	err := s.disk.View(func(r session.Reader) error {
		p := protocol.Publish{Feed: f, From: from, MaxOps: ops, MaxBytes: protocol.FrameBytesBudget}
		frame, err := replica.PublishFrame(r, p)
		if err == nil {
			data, err = protocol.AppendMessage(nil, protocol.Upload{Frame: *frame})
		}
		return err
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return data
}

func (s *stub) Lost(l Loss) { s.t.Errorf("ops are given up: %v", l.Ops) }
