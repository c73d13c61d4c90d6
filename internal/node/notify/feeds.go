package notify

import (
	"sync"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/protocol"
)

// Feeds tells each of its readers which feeds have moved. The zero value has no readers.
type Feeds struct {
	// Grown is called with each head that the readers are told, before they are. It may be nil. Set it before any other use.
	Grown func(protocol.FeedHead)

	mu      sync.Mutex // guards readers; the slice is replaced, never changed
	readers []*Progress
}

// Watch returns a new reader of which feeds move from now on.
func (f *Feeds) Watch() *Progress {
	p := &Progress{changed: lifecycle.NewBell()}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.readers = append([]*Progress{p}, f.readers...)
	return p
}

func (f *Feeds) all() []*Progress {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.readers
}

func (f *Feeds) grown(h protocol.FeedHead) {
	if f.Grown != nil {
		f.Grown(h)
	}
}

// Moved says that a feed has grown to a head.
func (f *Feeds) Moved(h protocol.FeedHead) {
	f.grown(h)
	for _, p := range f.all() {
		p.note(h)
	}
}

// Touch has a feed read again by all readers; see [feedheads.Changes.Touch].
func (f *Feeds) Touch(h protocol.FeedHead) {
	f.grown(h)
	for _, p := range f.all() {
		p.Touch(h)
	}
}

// Cut says that feeds end earlier now.
func (f *Feeds) Cut(feeds []protocol.FeedHead) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, p := range f.readers {
		for _, cut := range feeds {
			p.reset(cut.Feed, cut.Head)
		}
	}
}

// Forget has all readers drop the heads that a checkpoint has; see [feedheads.Changes.Forget].
func (f *Feeds) Forget(space string, checkpoint []protocol.OriginHead) {
	for _, p := range f.all() {
		p.mu.Lock()
		p.moved.Forget(space, checkpoint)
		p.mu.Unlock()
	}
}

// Told returns the furthest head of a feed that a reader knows.
func (f *Feeds) Told(feed protocol.Feed) (head protocol.Head) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, p := range f.readers {
		if h := p.head(feed); h.Seq > head.Seq {
			head = h
		}
	}
	return head
}

// Progress collects the feeds that moved since it was last read, for one
// reader, who waits for Changed and then calls Take; see [feedheads.Changes].
type Progress struct {
	mu      sync.Mutex // guards moved
	moved   feedheads.Changes
	changed lifecycle.Bell
}

// Changed has a value when a feed has moved. It is never closed.
func (p *Progress) Changed() <-chan struct{} { return p.changed }

// Take returns the latest head of each feed that moved since the last call.
func (p *Progress) Take() []protocol.FeedHead {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.moved.Take()
}

// TakeCore is Take for a core half; see [feedheads.Changes.TakeCore].
func (p *Progress) TakeCore() []protocol.CoreInput {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.moved.TakeCore()
}

// Seed says that the reader knows these heads; see [feedheads.Changes.Seed].
func (p *Progress) Seed(heads []protocol.FeedHead) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.moved.Seed(heads)
}

func (p *Progress) head(f protocol.Feed) protocol.Head {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.moved.Head(f)
}

// Touch has a feed read again; see [feedheads.Changes.Touch].
func (p *Progress) Touch(h protocol.FeedHead) {
	p.mu.Lock()
	p.moved.Touch(h.Feed, h.Head)
	p.mu.Unlock()
	p.changed.Ring()
}

func (p *Progress) note(h protocol.FeedHead) {
	p.mu.Lock()
	ahead := p.moved.Note(h.Feed, h.Head)
	p.mu.Unlock()
	if ahead {
		p.changed.Ring()
	}
}

// reset forgets a feed's furthest head: the feed was cut back.
func (p *Progress) reset(f protocol.Feed, h protocol.Head) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.moved.Reset(f, h)
}
