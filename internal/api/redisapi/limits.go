package redisapi

import (
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/service/limits"
)

// Limits of a command.
const (
	MaxArgs    = 64 << 10
	MaxArg     = 64 << 20 // bytes
	MaxCommand = 66 << 20 // bytes of all arguments
	MaxLine    = 64 << 10 // bytes of an inline command
	MaxReply   = 64 << 20 // bytes of the reply to a command, or to EXEC

	MaxPattern   = 1 << 10 // bytes
	MaxWildcards = 64      // of a pattern
)

// Limits of connections.
const (
	MaxClients  = 10_000
	HalfCommand = 30 * time.Second // to send the rest of a command
	SlowReader  = 30 * time.Second // to take replies
	MaxName     = 1 << 10          // bytes of the name of a connection or a channel
)

// Limits of guests: connections that need a token and have not shown one.
const (
	MaxGuests       = 1024
	GuestTime       = 10 * time.Second // to show the token
	MaxGuestArgs    = 10
	MaxGuestCommand = token.MaxProviderBytes + 8<<10 // bytes: the largest token, and the rest of HELLO
)

// Limits of a transaction.
const (
	MaxQueued       = 4096     // commands between MULTI and EXEC
	MaxQueuedBytes  = 32 << 20 // of those commands
	MaxWatchedBytes = 4 << 20  // of the keys that a connection watches, and their versions
	MaxVisits       = 1 << 20  // messages and sessions that an EXEC reads before its last command
	MaxUndone       = 16       // commands of an EXEC or a script that fail after they have begun to write
)

// Limits of subscriptions.
const (
	MaxSubscriptions = 100_000  // of a connection
	MaxPatterns      = 1024     // different ones of a client, over all its connections
	MaxPending       = 32 << 20 // bytes of messages that a subscriber has not read
)

// A commit of a pipeline ends at the first of these; the other commands go into the next one.
const (
	maxTogether    = 128      // commands
	togetherBytes  = 1 << 20  // of replies
	togetherVisits = 16 << 10 // messages and sessions that were read
)

// Estimates of memory, in bytes.
const (
	connBytes    = 8 << 10 // an idle connection, which has no buffers
	valueBytes   = 48      // an argument or a part of a reply, beside its bytes
	entryBytes   = 256     // a subscription, a watched key or a remembered session, beside its name
	patternBytes = 128     // each byte of a compiled pattern
)

// Refusals past a limit.
var (
	errReply         = tooMuch("reply too large", MaxReply, "bytes; ask for a part")
	errTooLarge      = redisError(fmt.Sprintf("ERR command too large: at most %d bytes, and %d for each argument", MaxCommand, MaxArg))
	errPattern       = tooMuch("pattern too long", MaxPattern, "bytes")
	errWildcards     = tooMuch("pattern too complex", MaxWildcards, "wildcards")
	errName          = tooMuch("name too long", MaxName, "bytes")
	errQueued        = redisError(fmt.Sprintf("ERR more than %d commands between MULTI and EXEC", MaxQueued))
	errQueuedBytes   = tooMuch("transaction too large", MaxQueuedBytes, "bytes")
	errWatched       = tooMuch("too many watched keys", MaxWatchedBytes, "bytes")
	errVisits        = tooMuch("transaction reads too much", MaxVisits, "messages and sessions")
	errMembers       = tooMuch("sets too large to combine", MaxVisits, "members")
	errSubscriptions = tooMuch("too many subscriptions", MaxSubscriptions, "for a connection")
	errPatterns      = tooMuch("too many patterns", MaxPatterns, "for a client")
	errPending       = tooMuch("subscriber too slow", MaxPending, "unread bytes")
)

const (
	errClients   redisError = "ERR max number of clients reached"
	errGuests    redisError = "NOAUTH too many connections without a token"
	errGuestTime redisError = "NOAUTH no token was shown in time"
)

func tooMuch(what string, most int, unit string) redisError {
	return redisError(fmt.Sprintf("ERR %s: at most %d %s", what, most, unit))
}

// meter counts the bytes that are kept for one purpose, and reserves them in the node's budget.
// The zero value refuses nothing.
type meter struct {
	open     func() *limits.Hold // gives a hold of the present client
	hold     *limits.Hold
	used     int
	reserved int // at least used: small amounts do not each take the budget's lock
}

const meterStep = 4 << 10

// add counts n more bytes, unless the budget refuses them.
func (m *meter) add(n int) error {
	if lack := m.used + n - m.reserved; lack > 0 {
		if m.reserved == 0 && m.open != nil {
			m.hold = m.open()
		}
		lack = max(lack, meterStep)
		if err := m.hold.Grow(lack); err != nil {
			return err
		}
		m.reserved += lack
	}
	m.used += n
	return nil
}

// sub counts n bytes less.
func (m *meter) sub(n int) {
	if m.used -= n; m.used == 0 && n > 0 {
		m.release()
	} else if spare := m.reserved - m.used - meterStep; spare > 0 {
		m.hold.Shrink(spare)
		m.reserved -= spare
	}
}

// release gives all bytes back.
func (m *meter) release() {
	m.hold.Release()
	m.used, m.reserved = 0, 0
}

// sizeOf estimates the memory of a reply.
func sizeOf(reply any) int {
	var parts []any
	switch v := reply.(type) {
	case []byte:
		return valueBytes + len(v)
	case failure:
		return valueBytes + len(v)
	case []any:
		parts = v
	case pairs:
		parts = v
	case couples:
		parts = v
	case members:
		parts = v
	case pushed:
		parts = v
	case several:
		parts = v
	}
	size := valueBytes
	for _, part := range parts {
		size += sizeOf(part)
	}
	return size
}
