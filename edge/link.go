package edge

import (
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/protocol"
)

// Names of the link to the core that programs may use. New ones are not added here.
type (
	// Link is the link to the core.
	//
	// Deprecated: use a NATS client of your own.
	Link = link.Link
	// LinkConfig is what [NewLink] takes.
	//
	// Deprecated: see [Link].
	LinkConfig = link.Config
	// LinkStats is what [Link.Stats] gives.
	//
	// Deprecated: see [Link].
	LinkStats = link.Stats
	// SignalWire carries signals over a link.
	//
	// Deprecated: see [Link].
	SignalWire = link.SignalWire
)

// Errors and functions of [Link].
//
// Deprecated: see [Link].
var (
	ErrDown           = link.ErrDown
	ErrUnknownOutcome = link.ErrUnknownOutcome
	ErrWrongSequence  = link.ErrWrongSequence
	ErrRefused        = link.ErrRefused
	ErrNoResponder    = link.ErrNoResponder
)

// NewLink makes a link.
//
// Deprecated: see [Link].
func NewLink(cfg LinkConfig) (*Link, error) { return link.New(cfg) }

// DefaultLinkConfig gives the times of a link.
//
// Deprecated: see [Link].
func DefaultLinkConfig() LinkConfig { return link.DefaultConfig() }

// NewSignalWire makes a wire over a link.
//
// Deprecated: see [Link].
func NewSignalWire(l *Link) *SignalWire { return link.NewSignalWire(l) }

// Classify tells how a publication over a link failed.
//
// Deprecated: see [Link].
func Classify(err error) protocol.FailureKind { return link.Classify(err) }
