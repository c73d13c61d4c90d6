package session

// Allowance bounds the memory of one page of messages or sessions. It serves one read at a
// time. A nil Allowance bounds nothing.
type Allowance struct {
	// Bytes ends the page early, with a token for the next page, once this much was read. A page has at least one item. 0 is no bound.
	Bytes int
	// Reserve is told how many more bytes the page takes, in steps. Its error ends the read.
	// It may be nil.
	Reserve func(bytes int) error

	taken    int // by the present read
	reserved int // the largest total that a read has reserved
}

// Approximate memory of the parts of a page, without their content.
const (
	ItemBytes   = 512  // a message or a session
	PartBytes   = 128  // a part of a message that is read for a model
	CallBytes   = 1024 // a tool call with the placeholder for its result
	reserveStep = 64 << 10
)

// Spent reports whether the last read has used up Bytes.
func (a *Allowance) Spent() bool { return a != nil && a.Bytes > 0 && a.taken >= a.Bytes }

// Begin starts a read, or starts it again, and returns a.
func (a *Allowance) Begin() *Allowance {
	if a != nil {
		a.taken = 0
	}
	return a
}

// Take counts n bytes of the page.
func (a *Allowance) Take(n int) error {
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

// HalfSpent reports whether the present read has used up half of Bytes.
func (a *Allowance) HalfSpent() bool { return a != nil && a.Bytes > 0 && a.taken >= a.Bytes/2 }
