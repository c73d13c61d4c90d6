package filesync

import (
	"cmp"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// UploadHost does the work of a [Uploader].
type UploadHost interface {
	Now() protocol.Instant
	// Wake has [Uploader.Wake] called after a pause. The last call counts.
	Wake(after time.Duration)
	// Waiting gives the file behind another one that the core node lacks, or that too few core nodes
	// are known to hold; false: there is none.
	Waiting(core string, behind protocol.File) (f protocol.File, size int64, ok bool)
	// Read reads a part of a file.
	Read(f protocol.File, at int64, most int) ([]byte, error)
	// Say sends a part, in the order of the calls, and calls then with the answer; nil: none came.
	Say(core string, part protocol.FilePart, then func(*protocol.FileHeld))
	// Held tells what a core node said of a file.
	Held(core string, held protocol.FileHeld)
}

// Uploader brings files to a core node: one after the other, at the [pace] of the link, and from where it
// stopped. With the last part the core node checks the whole against its name. Files are offered until
// enough core nodes have them, and again at a start, each day, and when a core store was replaced.
type Uploader struct {
	Host UploadHost

	core   string // that the files go to; empty: none
	turn   uint64 // counts up when what is on its way counts no more
	pace   pace
	flying int64 // bytes on their way
	fails  int   // in a row
	// soon is the pause before the next look at what waits; zero: filesEvery. It is short after a file was sent, and
	// then doubles: the core node is passing the file on to the others, and a write at level core waits to hear that.
	soon time.Duration
	// begun has the core node that holds the beginning of each unfinished file. After a cut the edge is often attached to
	// another node, which passes the parts on.
	begun map[protocol.File]string

	file  protocol.File // that is brought, or was
	to    string        // the core node that gets it
	size  int64
	state filesState
	next  int64 // where the next part begins
}

type filesState uint8

const (
	filesIdle  filesState = iota // no file is brought
	filesAsked                   // how much of it the core node holds
	filesGo
	filesGap // a part was lost: what is on its way is waited for
)

const (
	filesEvery   = 5 * time.Second      // between looks at what waits, when nothing came to wake us
	filesSoon    = 5 * time.Millisecond // until the next look, when something is about to change
	filesRetry   = time.Second
	filesRetries = 6 // doublings of the pause
	maxBegun     = 256
)

// Reach says which core node there is now; empty: none.
func (s *Uploader) Reach(core string) {
	if core != s.core {
		s.core, s.pace, s.fails = core, pace{}, 0
		s.leave(protocol.File{})
	}
	s.Wake()
}

// leave stops with the present file. The next one is behind another.
func (s *Uploader) leave(behind protocol.File) {
	s.turn++
	s.file, s.state, s.flying = behind, filesIdle, 0
}

// Wake goes on. It is called when there are new files, too.
func (s *Uploader) Wake() {
	switch {
	case s.core == "" || s.state == filesAsked || s.state == filesGap:
		return
	case s.state == filesIdle:
		f, size, ok := s.Host.Waiting(s.core, s.file)
		if !ok {
			s.file = protocol.File{} // from the first one on
			s.Host.Wake(cmp.Or(s.soon, filesEvery))
			s.soon = min(2*s.soon, filesEvery)
			return
		}
		s.file, s.to, s.size, s.state = f, cmp.Or(s.begun[f], s.core), size, filesAsked
		s.say(0, nil)
		return
	}
	for s.next < s.size {
		most := s.pace.part(s.flying)
		if most == 0 {
			return
		}
		data, err := s.Host.Read(s.file, s.next, most)
		if err != nil || len(data) == 0 { // it is gone, or damaged
			s.leave(s.file)
			s.Host.Wake(filesSoon)
			return
		}
		s.next += int64(len(data))
		s.say(s.next-int64(len(data)), data)
	}
}

// say sends a part; without data it asks.
func (s *Uploader) say(at int64, data []byte) {
	turn, sent, behind, bytes := s.turn, s.Host.Now(), s.flying, int64(max(len(data), 1))
	s.flying += bytes
	part := protocol.FilePart{File: s.file, Size: uint64(s.size), At: uint64(at), Data: data}
	s.Host.Say(s.to, part, func(held *protocol.FileHeld) {
		if turn != s.turn {
			return
		}
		s.flying -= bytes
		if held == nil || held.File != s.file || held.Full {
			if s.to != s.core && (held != nil || s.state == filesAsked) {
				delete(s.begun, s.file)
			}
			s.fail()
			return
		}
		if len(data) > 0 {
			s.pace.took(sent, s.Host.Now(), behind, bytes)
			s.noteBegun()
		}
		s.heard(at+int64(len(data)), *held)
	})
}

func (s *Uploader) noteBegun() {
	if s.begun == nil || len(s.begun) > maxBegun { // erased files are never finished
		s.begun = map[protocol.File]string{}
	}
	s.begun[s.file] = s.to
}

// heard goes on after an answer to a part that ended at so many bytes.
func (s *Uploader) heard(through int64, held protocol.FileHeld) {
	has := int64(held.Held)
	switch {
	case held.Cores > 0: // it has all, and checked it
		s.fails = 0
		if s.state != filesAsked {
			s.soon = filesSoon
		}
		delete(s.begun, s.file)
		s.Host.Held(s.to, held)
		s.leave(s.file)
	case s.state == filesAsked:
		s.state, s.next = filesGo, has
	case has < through:
		s.state = filesGap
	}
	if s.state == filesGap && s.flying == 0 {
		if has < through {
			s.fails++
		}
		if s.fails > 1 {
			s.fail()
			return
		}
		s.state, s.next = filesGo, has
	}
	s.Wake()
}

// fail tries again later. The file may be to blame: others have their turn then.
func (s *Uploader) fail() {
	s.pace = pace{}
	s.leave(s.file)
	s.fails = min(s.fails+1, filesRetries)
	s.Host.Wake(filesRetry << (s.fails - 1))
}
