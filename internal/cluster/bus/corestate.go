package bus

import (
	"github.com/causeway-sync/causeway/internal/sync/delivery"
	"github.com/causeway-sync/causeway/internal/sync/streams"
)

// This file lets a core node ask all core nodes of its region, itself included, for their [CoreState].
//
// [AskStates] sends a question and collects the answers. A question is for one [StateSection] of the state, and the part of the node that
// knows that section answers it with [ServeState]. So a busy store does not delay the list of connected nodes.

// StateSection names a group of fields in a [CoreState].
type StateSection string

// The sections.
const (
	SizeSection     StateSection = "size"     // asked before the streams are resized
	ProgressSection StateSection = "progress" // asked before a stream is compacted
	MembersSection  StateSection = "members"  // asked by administration; only nodes with a certificate answer
	ArrivalSection  StateSection = "arrival"  // asked for the status of a session
)

// subject is where core nodes ask for the section. Edges have no right to it.
func (s StateSection) subject() string { return "cw.cores.state." + string(s) }

// StateQuestion asks for one section of the state.
type StateQuestion struct {
	Section   StateSection `json:"-"`                   // is sent in the subject
	Partition int          `json:"partition,omitempty"` // for Progress
	Records   []string     `json:"records,omitempty"`   // for Members: names of trust records
	Space     string       `json:"space,omitempty"`     // for Arrival
	Version   string       `json:"version,omitempty"`   // for Arrival: the ops in question
}

// CoreState is what a core node says about itself. An answer has Node and the fields of one section.
type CoreState struct {
	Node string `json:"node"`

	// Size
	StreamBytes int64    `json:"stream_bytes,omitempty"` // as configured
	Applied     []uint64 `json:"applied,omitempty"`      // by partition: the last message that the store has

	// Progress
	Position streams.Position `json:"position,omitzero"`  // of the store in the partition's stream
	Complete bool             `json:"complete,omitempty"` // false while the store has missed earlier messages and is not refilled

	// Members
	Connected  map[string]bool  `json:"connected,omitempty"`   // by name; true for a node with a certificate
	Seen       map[string]int64 `json:"seen,omitempty"`        // when other nodes were last connected
	HasRecords bool             `json:"has_records,omitempty"` // the node has all records of the question

	// Arrival
	Arrivals []delivery.Arrival `json:"arrivals,omitempty"`
}
