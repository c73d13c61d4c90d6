package feed

import "time"

// Hurry shortens all pauses between tries.
func (f *Feed) Hurry() { f.pause = 5 * time.Millisecond }

// SetTimeout sets how long a webhook may take.
func SetTimeout(s Sink, d time.Duration) { s.(*webhook).http.Timeout = d }

// Hurry shortens all pauses between tries.
func (a *AllSpaces) Hurry() { a.pause = 5 * time.Millisecond }
