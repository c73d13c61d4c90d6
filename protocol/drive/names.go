package drive

import (
	"github.com/causeway-sync/causeway/internal/store/migrate/legacy"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/internal/sync/backlog"
	"github.com/causeway-sync/causeway/internal/sync/delivery"
	"github.com/causeway-sync/causeway/internal/sync/digests"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/sync/guests"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/ingest"
	"github.com/causeway-sync/causeway/internal/sync/liveness"
	"github.com/causeway-sync/causeway/internal/sync/neighbours"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/internal/sync/refill"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/sync/startup"
	"github.com/causeway-sync/causeway/internal/sync/streams"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/sync/timesync"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/internal/sync/wiremsg"
	"github.com/causeway-sync/causeway/internal/sync/writes"
)

type (
	Acks            = backlog.Acks
	Answer          = writes.Answer
	Attached        = delivery.Attached
	Audit           = legacy.Audit
	Changed         = sweep.Changed
	CheckpointCache = feedheads.CheckpointCache
	Chunk           = ingest.Chunk
	ClaimVerdict    = arbiter.ClaimVerdict
	Cursors         = uplink.Cursors
	Deliveries      = ingest.Deliveries
	// Deprecated: use LostOps.
	Despair        = uplink.LostOps
	Fill           = streams.Fill
	Forgetting     = sweep.Forgetting
	Goal           = streams.Goal
	GuestRecord    = guests.GuestRecord
	Guests         = guests.Guests
	Heard          = health.Heard
	HeldUp         = uplink.HeldUp
	Identity       = origins.Identity
	Idle           = sweep.Idle
	IdleSessions   = sweep.IdleSessions
	Idling         = sweep.Idling
	Incoming       = liveness.Incoming
	Keepalive      = liveness.Keepalive
	Labelling      = legacy.Labelling
	LostOps        = uplink.LostOps
	Missed         = delivery.Missed
	Moved          = feedheads.Changes
	Mover          = liveness.Mover
	Near           = neighbours.Messages
	Opening        = startup.Opening
	OtherNodeError = origins.OtherNodeError
	Position       = streams.Position
	Problem        = health.Problem
	Pulse          = liveness.Pulse
	Reaction       = origins.Reaction
	Reads          = delivery.Reads
	Reanchored     = timesync.Reanchored
	Refill         = refill.Refill
	Reissued       = origins.Reissued
	Repair         = repair.Plan
	Reports        = health.Reports
	Standing       = guests.Standing
	StreamID       = streams.StreamID
	Told           = uplink.KnownHeads
)

const (
	ClaimSlots       = arbiter.ClaimSlots
	CompressAbove    = wiremsg.CompressAbove
	CoreSweepGrace   = sweep.CoreSweepGrace
	DigestBytes      = digests.DigestBytes
	DigestMessages   = digests.DigestMessages
	DigestTimeout    = repair.DigestTimeout
	EndQuiet         = streams.EndQuiet
	FetchTimeout     = repair.FetchTimeout
	FetchTries       = repair.FetchTries
	GiveUpAfter      = uplink.GiveUpAfter
	GiveUpPause      = uplink.GiveUpPause
	GuestBurst       = guests.GuestBurst
	GuestEvery       = guests.GuestEvery
	GuestGap         = guests.GuestGap
	GuestLag         = guests.GuestLag
	GuestPatience    = guests.GuestPatience
	GuestSeenEvery   = guests.GuestSeenEvery
	GuestStay        = guests.GuestStay
	KeepAgeEvery     = sweep.KeepAgeEvery
	KeepEvery        = uplink.KeepEvery
	LeastBytes       = liveness.LeastBytes
	MaxAnswerBytes   = writes.MaxAnswerBytes
	MaxAnswerRecords = writes.MaxAnswerRecords
	MaxCoreIngestOps = streams.MaxCoreIngestOps
	MaxEdgeIngestOps = ingest.MaxEdgeIngestOps
	MaxGuests        = guests.MaxGuests
	MaxIdleNotes     = sweep.MaxIdleNotes
	MaxNearOrigins   = neighbours.MaxNearOrigins
	MoveAfter        = liveness.MoveAfter
	MoveEvery        = liveness.MoveEvery
	PurgeBatch       = purge.PurgeBatch
	RefillAgain      = refill.RefillAgain
	RefillEvery      = refill.RefillEvery
	RefillGap        = refill.RefillGap
	RefillPatience   = refill.RefillPatience
	RefillRetry      = refill.RefillRetry
	RefillRetryMax   = refill.RefillRetryMax
	RefillSpread     = refill.RefillSpread
	RefillWait       = refill.RefillWait
	RepairEvery      = repair.RepairEvery
	ReportAnyway     = health.ReportAnyway
	ReportEvery      = health.ReportEvery
	ReportKept       = health.ReportKept
	RewindPatience   = streams.RewindPatience
	SendTimeout      = uplink.SendTimeout
	SweepBatch       = sweep.SweepBatch
	SweepEvery       = sweep.SweepEvery
)

var (
	ErrBadAnswer       = repair.ErrBadAnswer
	ErrManyGuests      = guests.ErrManyGuests
	ErrNoArbiter       = arbiter.ErrNoArbiter
	ErrNoRepair        = repair.ErrNoRepair
	ErrStranger        = neighbours.ErrStranger
	ErrStreamRecreated = streams.ErrStreamRecreated
	ErrStreamShort     = streams.ErrStreamShort
	ErrWrongNode       = origins.ErrWrongNode
)
