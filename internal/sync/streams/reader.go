package streams

import (
	"errors"
	"fmt"
	"time"
)

// ErrLeaderSilent says that the leader of a stream did not answer in time, as during an election.
var ErrLeaderSilent = errors.New("its leader does not answer")

// StreamInfo is a stream as its leader shows it.
type StreamInfo struct {
	ID          StreamID
	First, Last uint64 // the numbers of the oldest and the newest message
	LastStored  int64  // see [Message.Stored]
}

// Cursor returns the next message of one replica of a stream, or nil if the replica has no more.
type Cursor func() (*Message, error)

// ReaderHost does the work of a [StreamReader]. Its methods return when they have their answer.
type ReaderHost interface {
	Now() time.Duration // a monotonic time, never zero
	// Info asks the leader of the stream. The error wraps [ErrLeaderSilent] if no answer comes.
	Info() (StreamInfo, error)
	// FromLeader returns a message, or nil if the leader does not have it.
	FromLeader(seq uint64) (*Message, error)
	// Followers opens a cursor at each follower that is online, from a message on. done closes them, also after an
	// error. A follower that keeps up with the leader but does not answer gives an error, here or in its cursor.
	Followers(from uint64) (cursors []Cursor, done func(), err error)
	// Put passes the next message on. recovered says that the consumer had left it out.
	Put(stream StreamID, m *Message, recovered bool) error
	// LeftOut tells that a consumer left out the numbers in [from, to), and how many of the last ones no replica has.
	LeftOut(from, to, missing uint64)
}

// StreamReader puts the messages of one stream in order, each once, although a replica may have lost messages without
// saying so. It reads what a consumer leaves out from the leader, and what the leader lacks too from the followers.
// What no replica has is counted in [Message.Missing].
//
// The host runs one JetStream consumer at a time, which reads from any replica:
//
//  1. It calls [StreamReader.Check], and creates a consumer behind Pos.
//  2. It calls [StreamReader.Accept] with each message, and [StreamReader.Quiet] after [EndQuiet] without one.
//  3. After any error it drops the consumer, waits for [StreamReader.Pause], and begins again. After
//     [ErrStreamRecreated] it begins with a new reader, at the zero position.
type StreamReader struct {
	Host ReaderHost
	Pos  Position // of the last message that was passed on
	// Patience is how long the stream may end before Pos; see [Position.Against].
	Patience time.Duration

	shortSince time.Duration // since when the stream ends before Pos; zero: it does not
	silent     bool          // a consumer has brought nothing behind Pos, although the stream goes on
	pause      time.Duration // the last one since a message was passed on
}

// Pauses between two consumers.
const (
	minConsumerPause = 50 * time.Millisecond
	maxConsumerPause = time.Second
)

// Pause returns how long to wait for the next consumer. The pause grows while the consumers bring nothing.
func (r *StreamReader) Pause() time.Duration {
	r.pause = min(max(2*r.pause, minConsumerPause), maxConsumerPause)
	return r.pause
}

// Changed makes the next pause short, because the stream has a new leader or a core node has gone.
func (r *StreamReader) Changed() { r.pause = 0 }

// Check asks the leader whether Pos belongs to the stream, and returns what the leader shows.
func (r *StreamReader) Check() (StreamInfo, error) {
	info, err := r.Host.Info()
	if err != nil {
		return info, err
	}
	now, short := r.Host.Now(), time.Duration(0)
	if r.shortSince != 0 {
		short = now - r.shortSince
	}
	if err := r.Pos.Against(info.ID, info.Last, short, r.Patience); err != nil {
		if r.shortSince == 0 && errors.Is(err, ErrStreamShort) {
			r.shortSince = now
		}
		return info, err
	}
	stored, err := r.stored(info)
	if err == nil {
		err = r.Pos.Holds(stored)
	}
	if err != nil {
		return info, err
	}
	r.shortSince, r.Pos.Stream = 0, info.ID
	return info, nil
}

// stored returns when the message at Pos was stored, or 0 if the leader does not show it.
func (r *StreamReader) stored(info StreamInfo) (int64, error) {
	switch {
	case r.Pos.Stored == 0 || r.Pos.Seq < info.First:
		return 0, nil
	case r.Pos.Seq == info.Last:
		return info.LastStored, nil
	}
	m, err := r.Host.FromLeader(r.Pos.Seq)
	if m == nil {
		return 0, err
	}
	return m.Stored, nil
}

// Accept passes on a message of the consumer, and before it the messages that the consumer left out.
func (r *StreamReader) Accept(m *Message) error {
	if m.Seq <= r.Pos.Seq {
		return nil
	}
	if m.Seq > r.Pos.Seq+1 {
		info, err := r.Check()
		if err != nil {
			return err
		}
		if err := r.fill(info, m.Seq, m.Pending+1); err != nil {
			return err
		}
	}
	return r.put(m, false)
}

// Quiet is called when the consumer lives but brings nothing. If the stream goes on behind Pos, the consumer's replica
// may have lost its end. Then one more consumer is tried, and after that the rest is read like a hole.
func (r *StreamReader) Quiet() error {
	info, err := r.Check()
	switch {
	case errors.Is(err, ErrLeaderSilent): // a new consumer could not be created now
		return nil
	case err != nil || info.Last <= r.Pos.Seq:
		return err
	case !r.silent:
		r.silent = true
		return fmt.Errorf("consumer is silent at %d, the stream ends at %d", r.Pos.Seq, info.Last)
	}
	if err := r.fill(info, info.Last+1, 0); err != nil || r.Pos.Seq == info.Last {
		return err
	}
	again, err := r.Check() // another server may lead by now
	if err != nil {
		return err
	}
	if again.Last < info.Last {
		return fmt.Errorf("the stream ends at %d, and ended at %d before", again.Last, info.Last)
	}
	return r.put(&Message{Seq: info.Last}, false)
}

// fill passes on what any replica has of the messages between Pos and number end. The stream has rest messages from end on.
func (r *StreamReader) fill(info StreamInfo, end, rest uint64) (err error) {
	from := r.Pos.Seq + 1
	_, ask := MissingBefore(from, info.First, end) // the leader has nothing before ask
	others := followerCursors{host: r.Host}
	defer others.close()
	for seq := from; seq < end; {
		var m *Message
		if seq >= ask {
			m, err = r.Host.FromLeader(seq)
		}
		if err == nil && m == nil {
			m, err = others.first(seq)
		}
		if err != nil {
			return err
		}
		leaders := max(ask, seq+1) // the next number that the leader may have
		if m == nil || m.Seq >= leaders {
			seq = leaders
			continue
		}
		m.Pending, seq = rest+end-1-m.Seq, m.Seq+1
		if err := r.put(m, true); err != nil {
			return err
		}
	}
	r.Host.LeftOut(from, end, end-r.Pos.Seq-1)
	return nil
}

// put passes a message on, and counts the numbers between Pos and the message as missing.
func (r *StreamReader) put(m *Message, recovered bool) error {
	m.Missing = m.Seq - r.Pos.Seq - 1
	if m.Subject == "" { // it stands for the last missing message
		m.Missing++
	}
	if err := r.Host.Put(r.Pos.Stream, m, recovered); err != nil {
		return err
	}
	r.Pos.Seq, r.Pos.Stored, r.silent, r.pause = m.Seq, m.Stored, false, 0
	return nil
}

// followerCursors reads the followers of a stream side by side. The cursors are opened when they are first needed.
type followerCursors struct {
	host    ReaderHost
	cursors []Cursor
	heads   []*Message // what each cursor returned last
	done    func()     // nil until the cursors are open
}

// first returns the first message from seq on that any follower has, or nil. Each call must ask for a later number.
func (f *followerCursors) first(seq uint64) (first *Message, err error) {
	if f.done == nil {
		if f.cursors, f.done, err = f.host.Followers(seq); err != nil {
			return nil, err
		}
		for range f.cursors {
			f.heads = append(f.heads, &Message{})
		}
	}
	for i, next := range f.cursors {
		for f.heads[i] != nil && f.heads[i].Seq < seq {
			if f.heads[i], err = next(); err != nil {
				return nil, err
			}
		}
		if m := f.heads[i]; m != nil && (first == nil || m.Seq < first.Seq) {
			first = m
		}
	}
	return first, nil
}

func (f *followerCursors) close() {
	if f.done != nil {
		f.done()
	}
}
