package regions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
)

// The node that runs the links fetches the files of other regions too, and brings them to the other nodes of its region. It
// goes through the other node's whole list once, and from then on asks which files have come since.

const (
	recentKept   = 1 << 16
	compareEvery = 24 * time.Hour
)

// asker is [link.Link.Ask].
type asker = func(subject string, data []byte, wait time.Duration, then func(answer []byte, err error))

// Files has the core node's files; see package filekeeper.
type Files interface {
	ExchangeAbroad(came func(protocol.File), holds func(space string) bool, holders, partners func(space string) []asker)
	Frees(protocol.FileAsk) protocol.FileHeld
	Unspread(f protocol.File) bool
	Import(ctx context.Context, ask asker, listed []protocol.FileListed) (gone bool, err error)
	Page(after string) (protocol.FileList, error)
	OfSpace(space string) ([]protocol.File, error)
	DropSpace(space string, copied []protocol.File) error
	Answer(data []byte, reply string, publish func(subject string, data []byte) error)
}

// recentFiles lists the files that this process has stored last.
type recentFiles struct {
	mu      sync.Mutex
	dropped int
	files   []protocol.File
}

func (r *recentFiles) add(f protocol.File) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.files = append(r.files, f); len(r.files) > recentKept {
		r.files, r.dropped = r.files[1:], r.dropped+1
	}
}

// after returns a page of the files after the first so many. If those are not all known, it returns only where the list ends.
func (r *recentFiles) after(seen int) (page []protocol.File, next int, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	end := r.dropped + len(r.files)
	if seen < r.dropped || seen > end {
		return nil, end, false
	}
	next = min(end, seen+protocol.MaxFilesListed)
	return slices.Clone(r.files[seen-r.dropped : next-r.dropped]), next, true
}

// filesAsk is where the asker stands. The zero value begins with the whole list.
type filesAsk struct {
	Recent trust.Cursor `json:"recent"`
	Map    int          `json:"map"`            // the number under which the list was filtered
	Page   string       `json:"page,omitempty"` // of the whole list; empty: that is done
}

type filesTold struct {
	Files []protocol.FileListed `json:"files,omitempty"`
	Next  filesAsk              `json:"next"`
}

func (s *Service) tellFiles(to string, ask filesAsk) (told filesTold, _ error) {
	placed := s.cfg.Own.Map()
	recent, seen, known := s.recent.after(ask.Recent.Seen)
	anew := !known || ask.Recent.Run != s.run || ask.Map != placed.Number
	if anew {
		_, end, _ := s.recent.after(-1)
		ask = filesAsk{Recent: trust.Cursor{Run: s.run, Seen: end}, Map: placed.Number}
	}
	if told.Next = ask; anew || ask.Page != "" {
		page, err := s.cfg.Files.Page(ask.Page)
		if err != nil {
			return told, err
		}
		told.Files, told.Next.Page = page.Files, page.Next
	} else {
		told.Files, told.Next.Recent.Seen = asNew(recent), seen
	}
	told.Files = slices.DeleteFunc(told.Files, func(f protocol.FileListed) bool { return !placed.Accepts(to, s.region, f.Space) })
	return told, nil
}

func asNew(files []protocol.File) []protocol.FileListed {
	listed := make([]protocol.FileListed, len(files))
	for i, f := range files {
		listed[i] = protocol.FileListed{File: f, Since: uint64(time.Now().UnixMilli())}
	}
	return listed
}

func (s *Service) giveFile(to string, m trust.Message) error {
	body, err := protocol.DecodeMessage(m.Data)
	ask, ok := body.(protocol.FileAsk)
	if !ok || !s.cfg.Own.Map().Accepts(to, s.region, ask.Space) {
		return errors.Join(err, trust.ErrForbidden)
	}
	if ask.Ops > 0 {
		told, err := protocol.AppendMessage(nil, s.cfg.Files.Frees(ask))
		if err != nil {
			return err
		}
		return s.cfg.Bus.Publish(m.Reply, told)
	}
	s.cfg.Files.Answer(m.Data, m.Reply, s.cfg.Bus.Publish)
	return nil
}

func (s *Service) holds(space string) bool { return s.cfg.Own.Map().Holds(s.region, space) }

// holders returns the ways to the regions that may have a file which this region lacks.
func (s *Service) holders(space string) (ways []asker) {
	placed := s.cfg.Own.Map()
	names := placed.Partners(s.region, space)
	if rule := placed.Rule(space); !rule.Pinned { // the question names the session
		names = append(names, rule.Former...)
	}
	for _, name := range names {
		if p := s.peer(name); p != nil && p.link.Up() && s.holds(space) {
			ways = append(ways, p.link.Ask)
		}
	}
	return ways
}

// partnerWays returns the ways to all other regions of a space, also those that are down.
func (s *Service) partnerWays(space string) (ways []asker) {
	for _, name := range s.cfg.Own.Map().Partners(s.region, space) {
		if p := s.peer(name); p != nil {
			ways = append(ways, p.link.Ask)
		}
	}
	return ways
}

type filesPoll struct {
	*peer
	at       filesAsk
	compared time.Time
}

func (p *filesPoll) do(ctx context.Context) error {
	if time.Since(p.compared) > compareEvery {
		p.at, p.compared = filesAsk{}, time.Now()
	}
	for p.s.leads.Load() && p.s.ready.Load() {
		told, err := request[filesTold](ctx, p.peer, filesSubject, p.at)
		placed := p.s.cfg.Own.Map()
		if err != nil || told.Next == p.at || told.Next.Map != placed.Number {
			return err
		}
		if err := p.check(placed, told.Files); err != nil {
			return err
		}
		if _, err := p.s.cfg.Files.Import(ctx, p.link.Ask, told.Files); err != nil { // what is gone there was erased
			return err
		}
		p.at = told.Next
	}
	return nil
}

func (p *filesPoll) check(placed *region.Map, listed []protocol.FileListed) error {
	for _, f := range listed {
		one := writes.RemoteAsk{Space: f.Space, Files: []protocol.File{f.File}}
		if !one.Within(f.Space) || !placed.Accepts(p.s.region, p.name, f.Space) {
			return fmt.Errorf("file %.80q is malformed, or not placed in both regions", f.ID)
		}
	}
	return nil
}
