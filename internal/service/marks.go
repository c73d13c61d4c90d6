package service

import (
	"context"
	"time"
)

// How long one request waits in all for large values that are being transferred, before it marks them as missing.
// Changes wait less, because the changes of all other sessions are held up meanwhile.
const (
	PagePatience    = 5 * time.Second
	ChangesPatience = 2 * time.Second
)

// Marks says that a client accepts placeholders for missing large values. It belongs to one goroutine.
type Marks struct {
	// Patience is how much longer the reads of the request may wait for files. Each wait reduces it.
	Patience time.Duration
}

type marksKey struct{}

// WithMarks returns a context in which a read marks an item whose large value is missing. In other contexts such a read
// fails with refusal.ErrFileAway.
func WithMarks(ctx context.Context, patience time.Duration) context.Context {
	return context.WithValue(ctx, marksKey{}, &Marks{patience})
}

// MarksOf returns what [WithMarks] has put into a context, or nil.
func MarksOf(ctx context.Context) *Marks {
	marks, _ := ctx.Value(marksKey{}).(*Marks)
	return marks
}
