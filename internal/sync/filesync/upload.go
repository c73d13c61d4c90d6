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
	// Busy reports whether something else is on its way to the core.
	Busy() bool
	// Say sends a part, in the order of the calls, and calls then with the answer; nil: none came.
	Say(core string, part protocol.FilePart, then func(*protocol.FileHeld))
	// Held tells what a core node said of a file.
	Held(core string, held protocol.FileHeld)
}

// Uploader brings files to a core node: one after the other, behind everything else, and from where it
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

	file  protocol.File // that is brought, or was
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
	filesBusy    = 5 * time.Millisecond // until something else may have left
	filesRetry   = time.Second
	filesRetries = 6 // doublings of the pause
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
		s.file, s.size, s.state = f, size, filesAsked
		s.say(0, nil)
		return
	}
	for s.next < s.size {
		most := s.pace.part(s.flying)
		if most == 0 {
			return
		}
		if s.Host.Busy() {
			s.Host.Wake(filesBusy)
			return
		}
		data, err := s.Host.Read(s.file, s.next, most)
		if err != nil || len(data) == 0 { // it is gone, or damaged
			s.leave(s.file)
			s.Host.Wake(filesBusy)
			return
		}
		s.next += int64(len(data))
		s.say(s.next-int64(len(data)), data)
	}
}

// say sends a part; without data it asks.
func (s *Uploader) say(at int64, data []byte) {
	turn, sent, bytes := s.turn, s.Host.Now(), int64(max(len(data), 1))
	s.flying += bytes
	part := protocol.FilePart{File: s.file, Size: uint64(s.size), At: uint64(at), Data: data}
	s.Host.Say(s.core, part, func(held *protocol.FileHeld) {
		if turn != s.turn {
			return
		}
		s.flying -= bytes
		if held == nil || held.File != s.file || held.Full {
			s.fail()
			return
		}
		if len(data) > 0 {
			s.pace.took(s.Host.Now(), len(data), time.Duration(s.Host.Now()-sent))
		}
		s.heard(at+int64(len(data)), *held)
	})
}

// heard goes on after an answer to a part that ended at so many bytes.
func (s *Uploader) heard(through int64, held protocol.FileHeld) {
	has := int64(held.Held)
	switch {
	case held.Cores > 0: // it has all, and checked it
		s.fails = 0
		if s.state != filesAsked {
			s.soon = filesBusy
		}
		s.Host.Held(s.core, held)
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
