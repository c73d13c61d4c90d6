package session

import (
	engine "github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// Limits.
const (
	MaxOpBytes        = engine.MaxOpBytes
	MaxMessageBytes   = engine.MaxMessageBytes
	MaxBatchMessages  = engine.MaxBatchMessages
	MaxBatchBytes     = engine.MaxBatchBytes
	MaxAppendMessages = engine.MaxAppendMessages
	MaxAppendBytes    = engine.MaxAppendBytes
	MaxCalls          = engine.MaxCalls
	MaxToolBytes      = engine.MaxToolBytes
	MaxNameBytes      = engine.MaxNameBytes
	MaxKeyBytes       = engine.MaxKeyBytes
	MaxActorBytes     = engine.MaxActorBytes
	MaxRoleBytes      = engine.MaxRoleBytes
	MaxLabels         = engine.MaxLabels
	MaxLabelBytes     = engine.MaxLabelBytes
	MaxPathBytes      = engine.MaxPathBytes
	MaxLeaves         = engine.MaxLeaves
	MaxJSONDepth      = engine.MaxJSONDepth
	MaxSetElements    = engine.MaxSetElements
	MaxAdditions      = engine.MaxAdditions
	MaxContextBytes   = engine.MaxContextBytes
	MaxTextEdits      = engine.MaxTextEdits
	MaxTextInsert     = engine.MaxTextInsert
	MaxTextDelete     = engine.MaxTextDelete
	MaxTexts          = engine.MaxTexts
	MaxTextCallEdits  = engine.MaxTextCallEdits
	MaxTextEvents     = engine.MaxTextEvents
	MaxTextBehind     = engine.MaxTextBehind
)

// States, orders, kinds of changes and reserved names.
const (
	CheckpointSession    = engine.CheckpointSession
	LastKind             = engine.LastKind
	ErasureSession       = engine.ErasureSession
	SyntheticInterrupted = views.SyntheticInterrupted
	SyntheticInProgress  = views.SyntheticInProgress
	SyntheticRecorded    = views.SyntheticRecorded
	SyntheticOrphan      = views.SyntheticOrphan
	SyntheticPart        = views.SyntheticPart
	ChangeArrived        = views.ChangeArrived
	ContextValueBytes    = engine.ContextValueBytes
	Turns                = engine.Turns
	Chat                 = engine.Chat
	Initialized          = engine.Initialized
	Active               = engine.Active
	Paused               = engine.Paused
	Ended                = engine.Ended
	CounterAdd           = engine.CounterAdd
	SetInsert            = engine.SetInsert
	SetRemove            = engine.SetRemove
	MinOutlined          = retention.MinOutlined
	ChangeRepeat         = views.ChangeRepeat
	ChangeReplaced       = engine.ChangeReplaced
	ToolOpen             = views.ToolOpen
	ToolClaimed          = views.ToolClaimed
	ToolDone             = views.ToolDone
	DecidedCore          = engine.DecidedCore
	DecidedLocal         = engine.DecidedLocal
	WideVersion          = engine.WideVersion
)

// Errors, for use with errors.Is.
var (
	ErrNoCheckpoint    = engine.ErrNoCheckpoint
	ErrNoSession       = engine.ErrNoSession
	ErrSessionExists   = engine.ErrSessionExists
	ErrSessionErased   = engine.ErrSessionErased
	ErrSessionExpired  = engine.ErrSessionExpired
	ErrSessionEnded    = engine.ErrSessionEnded
	ErrIllegalMove     = engine.ErrIllegalMove
	ErrNoMessage       = engine.ErrNoMessage
	ErrMessageExists   = engine.ErrMessageExists
	ErrMessageRedacted = engine.ErrMessageRedacted
	ErrNoCall          = engine.ErrNoCall
	ErrCallAnswered    = engine.ErrCallAnswered
	ErrToolClaimed     = engine.ErrToolClaimed
	ErrToolDone        = engine.ErrToolDone
	ErrNoClaim         = engine.ErrNoClaim
	ErrUnknownParent   = engine.ErrUnknownParent
	ErrVersionMoved    = engine.ErrVersionMoved
	ErrKeyReused       = engine.ErrKeyReused
	ErrWrongKind       = engine.ErrWrongKind
	ErrOverflow        = engine.ErrOverflow
	ErrProtected       = engine.ErrProtected
	ErrTooBig          = engine.ErrTooBig
	ErrInvalid         = engine.ErrInvalid
	ErrBatchTooBig     = engine.ErrBatchTooBig
	ErrMalformed       = engine.ErrMalformed
	ErrNotReady        = engine.ErrNotReady
	ErrCorrupt         = engine.ErrCorrupt
	ErrHistoryAway     = engine.ErrHistoryAway
	ErrNoText          = engine.ErrNoText
	ErrTextOutside     = engine.ErrTextOutside
	ErrTextFull        = engine.ErrTextFull
	ErrBaseUnknown     = engine.ErrBaseUnknown
	ErrBaseTooOld      = engine.ErrBaseTooOld
	ErrNoUndo          = engine.ErrNoUndo
	ErrTextBehind      = texts.ErrTextBehind
)
