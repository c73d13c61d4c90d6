package guests

import "time"

// Limits and intervals.
const (
	MaxGuests      = 256              // spaces that an edge carries for visiting clients
	GuestPatience  = 5 * time.Second  // how long requests wait for a space that was taken
	GuestLag       = time.Second      // that a core node may be behind its streams
	GuestStay      = 30 * time.Second // after its last use, until a guest makes room for another one
	GuestGap       = time.Second      // between changes of what is carried, unless the core answers before
	GuestEvery     = time.Second      // between such changes in the long run: each begins deliveries anew
	GuestBurst     = 10               // of them may come at once
	GuestSeenEvery = time.Minute      // between notes of when a guest was current
)
