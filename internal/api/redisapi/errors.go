package redisapi

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/auth/accounts"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
)

// redisError is an error as clients of Redis know it, with its code first.
type redisError string

func (e redisError) Error() string { return string(e) }

// Errors that clients compare, word for word.
const (
	errWrongType  redisError = "WRONGTYPE Operation against a key holding the wrong kind of value"
	errNotInteger redisError = "ERR value is not an integer or out of range"
	errSyntax     redisError = "ERR syntax error"
	errNoKey      redisError = "ERR no such key"
	errIndex      redisError = "ERR index out of range"
	errOverflow   redisError = "ERR increment or decrement would overflow"
	errExpire     redisError = "ERR invalid expire time"
	errNotFloat   redisError = "ERR value is not a valid float"
	errPositive   redisError = "ERR value is out of range, must be positive"
	errStringSize redisError = "ERR string exceeds maximum allowed size"
	errCursor     redisError = "ERR invalid cursor"
	errOldCursor  redisError = "ERR invalid cursor: it is of another node, or too old"
)

func errArity(name string) error {
	return redisError("ERR wrong number of arguments for '" + name + "' command")
}

// failureOf says what a client of Redis understands.
func failureOf(err error) failure {
	if e, ok := errors.AsType[redisError](err); ok {
		return failure(e)
	}
	if refused, ok := errors.AsType[*accounts.RefusedError](err); ok {
		return failure("NOAUTH Authentication required: " + refused.Error())
	}
	switch code, _ := refusal.Code(err); {
	case errors.Is(err, token.ErrNeeded):
		return failure("NOAUTH Authentication required: the password is a token of the node")
	case errors.Is(err, token.ErrInvalid), errors.Is(err, token.ErrExpired), errors.Is(err, token.ErrRevoked):
		return failure("WRONGPASS " + err.Error())
	case errors.Is(err, token.ErrMore), errors.Is(err, token.ErrRole), errors.Is(err, token.ErrActor),
		errors.Is(err, session.ErrProtected):
		return failure("NOPERM " + err.Error())
	case errors.Is(err, refusal.ErrDiskReserve):
		return failure("OOM command not allowed: " + err.Error())
	case errors.Is(err, refusal.ErrReadOnly):
		return failure("READONLY " + err.Error())
	default:
		return failure("ERR " + code + ": " + err.Error())
	}
}
