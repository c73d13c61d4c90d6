package httpapi

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/token"
	"github.com/causeway-sync/causeway/session"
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

// MayRead refuses a client that may not read a session, by its name, or the whole space for "".
func (*Server) MayRead(who *token.Claims, space, name string) error {
	return may(who, toRead, space, name)
}

// MayWrite refuses a command that somebody may not give. find finds messages of its session.
func (*Server) MayWrite(who *token.Claims, cmd *session.Command, find func(id string) (session.Message, error)) error {
	return service.Authorize(who, func(_ *session.Command, id string) (session.Message, error) { return find(id) }, cmd)
}
