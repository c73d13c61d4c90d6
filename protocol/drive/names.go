//lint:file-ignore SA1019 this file keeps the deprecated names too

package drive

import (
	"github.com/causeway-sync/causeway/internal/sync/loop"
)

type (
	Acks            = loop.Acks
	Answer          = loop.Answer
	Attached        = loop.Attached
	Audit           = loop.Audit
	Changed         = loop.Changed
	CheckpointCache = loop.CheckpointCache
	Chunk           = loop.Chunk
	ClaimVerdict    = loop.ClaimVerdict
	Cursors         = loop.Cursors
	Deliveries      = loop.Deliveries
	// Deprecated: use LostOps.
	Despair    = loop.LostOps
	Fill       = loop.Fill
	Forgetting = loop.Forgetting
	// Deprecated: use [replica.Replica.GiveUp], which keeps the chain.
	GivingUp       = loop.GivingUp
	Goal           = loop.Goal
	GuestRecord    = loop.GuestRecord
	Guests         = loop.Guests
	Heard          = loop.Heard
	HeldUp         = loop.HeldUp
	Identity       = loop.Identity
	Idle           = loop.Idle
	IdleSessions   = loop.IdleSessions
	Idling         = loop.Idling
	Incoming       = loop.Incoming
	Keepalive      = loop.Keepalive
	Labelling      = loop.Labelling
	LostOps        = loop.LostOps
	Missed         = loop.Missed
	Moved          = loop.Moved
	Mover          = loop.Mover
	Near           = loop.Near
	Opening        = loop.Opening
	OtherNodeError = loop.OtherNodeError
	Position       = loop.Position
	Problem        = loop.Problem
	Pulse          = loop.Pulse
	Reaction       = loop.Reaction
	Reads          = loop.Reads
	Reanchored     = loop.Reanchored
	Refill         = loop.Refill
	Reissued       = loop.Reissued
	Repair         = loop.Repair
	Reports        = loop.Reports
	Standing       = loop.Standing
	StreamID       = loop.StreamID
	// Deprecated: take a new origin at each start, with [Adopt].
	Ticket = loop.Ticket
	Told   = loop.Told
)

const (
	ClaimSlots       = loop.ClaimSlots
	CompressAbove    = loop.CompressAbove
	CoreSweepGrace   = loop.CoreSweepGrace
	DigestBytes      = loop.DigestBytes
	DigestMessages   = loop.DigestMessages
	DigestTimeout    = loop.DigestTimeout
	EndQuiet         = loop.EndQuiet
	FetchTimeout     = loop.FetchTimeout
	FetchTries       = loop.FetchTries
	GiveUpAfter      = loop.GiveUpAfter
	GiveUpPause      = loop.GiveUpPause
	GuestBurst       = loop.GuestBurst
	GuestEvery       = loop.GuestEvery
	GuestGap         = loop.GuestGap
	GuestLag         = loop.GuestLag
	GuestPatience    = loop.GuestPatience
	GuestSeenEvery   = loop.GuestSeenEvery
	GuestStay        = loop.GuestStay
	KeepAgeEvery     = loop.KeepAgeEvery
	KeepEvery        = loop.KeepEvery
	LeastBytes       = loop.LeastBytes
	MaxAnswerBytes   = loop.MaxAnswerBytes
	MaxAnswerRecords = loop.MaxAnswerRecords
	MaxCoreIngestOps = loop.MaxCoreIngestOps
	MaxEdgeIngestOps = loop.MaxEdgeIngestOps
	MaxGuests        = loop.MaxGuests
	MaxIdleNotes     = loop.MaxIdleNotes
	MaxNearOrigins   = loop.MaxNearOrigins
	MoveAfter        = loop.MoveAfter
	MoveEvery        = loop.MoveEvery
	PurgeBatch       = loop.PurgeBatch
	RefillAgain      = loop.RefillAgain
	RefillEvery      = loop.RefillEvery
	RefillGap        = loop.RefillGap
	RefillPatience   = loop.RefillPatience
	RefillRetry      = loop.RefillRetry
	RefillRetryMax   = loop.RefillRetryMax
	RefillSpread     = loop.RefillSpread
	RefillWait       = loop.RefillWait
	RepairEvery      = loop.RepairEvery
	ReportAnyway     = loop.ReportAnyway
	ReportEvery      = loop.ReportEvery
	ReportKept       = loop.ReportKept
	RewindPatience   = loop.RewindPatience
	SendTimeout      = loop.SendTimeout
	SweepBatch       = loop.SweepBatch
	SweepEvery       = loop.SweepEvery
)

var (
	ErrBadAnswer       = loop.ErrBadAnswer
	ErrManyGuests      = loop.ErrManyGuests
	ErrNoArbiter       = loop.ErrNoArbiter
	ErrNoRepair        = loop.ErrNoRepair
	ErrStranger        = loop.ErrStranger
	ErrStreamRecreated = loop.ErrStreamRecreated
	ErrStreamShort     = loop.ErrStreamShort
	ErrWrongNode       = loop.ErrWrongNode
)
