package filesync

import (
	"errors"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// DownloadHost does the work of a [Download].
type DownloadHost interface {
	Now() protocol.Instant
	// Held says how much of a file is here.
	Held(f protocol.File) (int64, error)
	// Ask asks for a part, in the order of the calls.
	Ask(ask protocol.FileAsk, then func(*protocol.FilePart, error))
	// Add stores a part that follows on what is here, and says how much that is then, and whether it is all.
	Add(part protocol.FilePart) (held int64, whole bool, err error)
}

// Download gets a file from a core node, from where an earlier try stopped.
type Download struct {
	Host DownloadHost
	File protocol.File
	// Window is how many bytes may always be on their way. Zero suits a link that may be thin.
	Window int
	// Largest ends the fetch of a file of more bytes with [FileTooLarge], before any of it is stored; zero: no limit.
	Largest int64
	// Turn ends the fetch with [ErrTurnOver] once it has taken so long; zero: no limit.
	Turn time.Duration

	then   func(error)
	began  protocol.Instant
	pace   pace
	size   int64 // -1: not known yet
	held   int64 // is here
	next   int64 // where the next part begins that is asked for
	flying int64
	gaps   int
	early  map[int64]protocol.FilePart // that came before those in front of them
	over   bool
}

// ErrFileGap says that parts of a file were lost again and again.
var ErrFileGap = errors.New("parts of the file did not come")

// ErrTurnOver says that a fetch has used up its [Download.Turn]. The next one goes on from there.
var ErrTurnOver = errors.New("other files have their turn")

// FileTooLarge is the size of a file that exceeds [Download.Largest].
type FileTooLarge int64

func (e FileTooLarge) Error() string { return fmt.Sprintf("no room for a file of %d bytes", int64(e)) }

const maxGaps = 8

// Do fetches the file, and calls then once.
func (f *Download) Do(then func(error)) {
	f.then, f.size, f.began = then, -1, f.Host.Now()
	f.pace = pace{floor: int64(f.Window)}
	var err error
	if f.held, err = f.Host.Held(f.File); err != nil {
		f.end(err)
		return
	}
	f.next = f.held
	f.ask()
}

func (f *Download) end(err error) {
	if !f.over {
		f.over = true
		f.then(err)
	}
}

// ask asks for as much as may be on its way; for one part as long as the size is not known.
func (f *Download) ask() {
	for !f.over && (f.size < 0 && f.flying == 0 || f.next < f.size) {
		most := f.pace.part(f.flying)
		if most == 0 {
			return
		}
		at, sent, behind := f.next, f.Host.Now(), f.flying
		f.next += int64(most)
		f.flying += int64(most)
		f.Host.Ask(protocol.FileAsk{File: f.File, At: uint64(at), Most: most}, func(part *protocol.FilePart, err error) {
			f.flying -= int64(most)
			if f.over {
				return
			}
			if err != nil {
				f.end(err)
				return
			}
			f.pace.took(sent, f.Host.Now(), behind, int64(most))
			f.came(*part)
		})
	}
}

func (f *Download) came(part protocol.FilePart) {
	if f.Largest > 0 && int64(part.Size) > f.Largest {
		f.end(FileTooLarge(part.Size))
		return
	}
	if f.size = int64(part.Size); f.held > f.size { // checksums were counted: the file is being finished, or that was cut short
		f.held = 0
	}
	if f.early == nil {
		f.early = make(map[int64]protocol.FilePart)
	}
	f.early[int64(part.At)] = part
	for next, ok := f.early[f.held]; ok; next, ok = f.early[f.held] {
		delete(f.early, f.held)
		held, whole, err := f.Host.Add(next)
		if err != nil || whole {
			f.end(err)
			return
		}
		again := held <= f.held // the whole was not what it should be
		if f.held = held; again {
			f.early = nil
			break
		}
	}
	if f.flying == 0 && f.held < min(f.next, f.size) { // a part was lost
		if f.gaps++; f.gaps > maxGaps {
			f.end(ErrFileGap)
			return
		}
		f.next, f.early = f.held, nil
	}
	if f.Turn == 0 || f.Host.Now() < f.began.Later(f.Turn) {
		f.ask()
	} else if f.flying == 0 {
		f.end(ErrTurnOver)
	}
}
