package httpapi

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/auth/token"
)

// What follows is for clients that speak something else than HTTP: the same rules hold for them.

// Client gives the claims of a token; nil may do everything. Without a token they are those of a
// client that the node trusts, or an error if needed is set.
func (s *Server) Client(text string, needed bool) (*token.Claims, error) {
	switch {
	case s.api.tokens == nil:
		return nil, nil
	case text != "":
		return s.api.tokens.Check(text)
	case needed:
		return nil, fmt.Errorf("no token was shown: %w", token.ErrNeeded)
	}
	return token.Anybody(), nil
}
