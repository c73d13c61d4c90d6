package service

import (
	"context"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
)

// Tokens says who clients are. A node whose cluster was not founded has none: everybody may
// do everything there.
type Tokens interface {
	// Check reads a token. Errors are [token.ErrInvalid], [token.ErrExpired] and
	// [token.ErrRevoked]. It is asked for each request, and must be quick for a token that it
	// has seen.
	Check(text string) (*token.Claims, error)
	// Now is the time at which a new token is made.
	Now() time.Time
	// Make signs a token with these claims and an id of its own.
	Make(ctx context.Context, c token.Claims) (Made, error)
	// Revoke takes tokens back, those of a subject up to now. by is the token of the client
	// that wants it; here says that only this node refuses them.
	Revoke(ctx context.Context, r token.Revocation, by string) (here bool, err error)
}

// Made is a new token.
type Made struct {
	Text, ID string
	Here     bool // it holds at this node only
}
