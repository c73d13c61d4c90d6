// Package limits lets the simulator shrink the limits of sync, and tells it which limits a run has reached.
//
// The limits themselves are the constants in the limits.go files of protocol and its neighbours. A real node has a nil
// [*Set], with which every limit is its constant and nothing is counted.
package limits

// Name names a limit by its constant.
type Name string

// The limits that the code of sync asks a [Set] about.
const (
	CreditBytes    Name = "CreditBytes"
	CreditWindow   Name = "CreditWindow"
	Claims         Name = "MaxClaims"
	FeedsPerAsk    Name = "MaxFeedsPerAsk"
	FeedsPerAttach Name = "MaxFeedsPerAttach"
	FeedsPerStep   Name = "MaxFeedsPerStep"
	FetchTries     Name = "FetchTries"
	FirstWindow    Name = "FirstWindow"
	GuestBurst     Name = "GuestBurst"
	Guests         Name = "MaxGuests"
	IdleNotes      Name = "MaxIdleNotes"
	InFlight       Name = "MaxInFlight"
	Marks          Name = "MaxMarks"
	OpsPerAsk      Name = "MaxOpsPerAsk"
	PurgeBatch     Name = "PurgeBatch"
	ReadsInFlight  Name = "MaxReadsInFlight"
	Receipts       Name = "MaxReceipts"
	Retired        Name = "MaxRetired"
	SessionOps     Name = "MaxSessionOps"
	SpacesPerNode  Name = "MaxSpacesPerNode"
	SweepBatch     Name = "SweepBatch"
	Wants          Name = "MaxWants"
)

// Set holds the limits of one simulated cluster. It is not safe for concurrent use.
type Set struct {
	Small   map[Name]int // values in place of the constants
	Reached map[Name]int // how often each limit has held something back
}

// Of returns the value of a limit whose constant is usual.
func (s *Set) Of(name Name, usual int) int {
	if s != nil {
		if small, ok := s.Small[name]; ok {
			return min(small, usual)
		}
	}
	return usual
}

// Full reports whether have has reached a limit whose constant is usual, and counts it if so.
func (s *Set) Full(name Name, have, usual int) bool { return s.Note(name, have >= s.Of(name, usual)) }

// Note counts that a limit was reached, if it was. It returns reached.
func (s *Set) Note(name Name, reached bool) bool {
	if s != nil && reached {
		if s.Reached == nil {
			s.Reached = map[Name]int{}
		}
		s.Reached[name]++
	}
	return reached
}
