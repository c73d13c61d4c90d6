package session

import "github.com/causeway-sync/causeway/internal/format/large"

// Allowance bounds the memory of one page of messages or sessions. It serves one read at a
// time. A nil Allowance bounds nothing.
type Allowance struct {
	// Bytes ends the page early, with a next, once so much was read. A page has at least
	// one item. 0 is no bound.
	Bytes int
	// Reserve is told how many more bytes the page takes, in steps. Its error ends the read.
	// It may be nil.
	Reserve func(bytes int) error

	taken    int // by the present read
	reserved int // the most that any read has told Reserve
}

// What the parts of a page take beside their content, about.
const (
	itemBytes   = 512  // a message or a session
	partBytes   = 128  // a part of a message that is read for a model
	callBytes   = 1024 // a tool call with what stands for its result
	reserveStep = 64 << 10
)

// Spent reports whether the last read has used up Bytes.
func (a *Allowance) Spent() bool { return a != nil && a.Bytes > 0 && a.taken >= a.Bytes }

// begin starts a read, or starts it again, and returns a.
func (a *Allowance) begin() *Allowance {
	if a != nil {
		a.taken = 0
	}
	return a
}

// take counts n bytes of the page.
func (a *Allowance) take(n int) error {
	if a == nil {
		return nil
	}
	a.taken += n
	more := a.taken - a.reserved
	if a.Reserve == nil || more < reserveStep {
		return nil
	}
	a.reserved = a.taken
	return a.Reserve(more)
}

// halfSpent reports whether the present read has used up half of Bytes.
func (a *Allowance) halfSpent() bool { return a != nil && a.Bytes > 0 && a.taken >= a.Bytes/2 }

func (m *Message) weight() int {
	return itemBytes + len(m.Content) + len(m.ToolCalls) + len(m.Metadata) + len(m.More) + len(m.Name) +
		len(m.ToolCallID) + len(m.Version) + large.Size(m.Content, m.ToolCalls, m.Metadata, m.More)
}

func (d *Document) weight() int {
	n := itemBytes + len(d.Context) + large.Size(d.Context) + len(d.Version)
	for name, value := range d.Labels {
		n += len(name) + len(value)
	}
	for i := range d.Conflicts {
		c := &d.Conflicts[i]
		n += itemBytes + len(c.Shown.Value) + large.Size(c.Shown.Value)
		for j := range c.Others {
			n += len(c.Others[j].Value) + large.Size(c.Others[j].Value)
		}
	}
	return n
}

// weight is what a message takes for a model beyond its stored bytes.
func (t *modelMessage) weight() int {
	n := partBytes*len(t.Parts) + callBytes*(len(t.Calls)+len(t.Results))
	for i := range t.Answers {
		n += partBytes * len(t.Answers[i].Parts)
	}
	for i := range t.Results {
		n += partBytes * len(t.Results[i].Parts)
	}
	return n
}
