package front

import (
	"context"
	"log/slog"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/authn"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

const (
	lookAtTokenTime = 10 * time.Second // at a node without token files
	tokenTimeAhead  = 5 * time.Minute  // of the node's clock, from which an operator is told
)

const noTokenFiles = "tokens.files has no effect before the node is in a founded cluster"

// openTokenFiles writes the token files before the first client is served.
func (a *Access) openTokenFiles() {
	a.tokens.KeepFiles(a.cfg.Tokens.Files, a.node.Revoked, func(c *token.Claims) {
		a.node.Log().Info("token file written", slog.String("subject", c.Subject), slog.String("id", c.ID))
		a.audit.Token(audit.Line{Call: "tokens.files", Answer: "ok", Token: audit.Made(c.ID, c, true)})
	})
	a.checkTokens()
}

// watchTokens calls checkTokens until ctx ends.
func (a *Access) watchTokens(ctx context.Context) error {
	every := lookAtTokenTime
	if len(a.cfg.Tokens.Files) > 0 {
		every = authn.LookAtFiles
	}
	return lifecycle.Every(ctx, every, a.checkTokens)
}

// checkTokens renews the token files, and reports what is wrong with them or with the time for tokens.
func (a *Access) checkTokens() {
	failed := ""
	if err := a.tokens.RenewFiles(); err != nil {
		failed = strings.ReplaceAll(err.Error(), "\n", "; ")
	}
	a.node.SetDegraded("token_file", failed != "", "not renewed: %s", failed)
	_, by := a.tokens.Behind()
	a.node.SetDegraded("token_time", by > tokenTimeAhead, "the clock is %v behind a time that this node has seen, by which tokens expire; "+
		"set the clock, or if it is right, give the core a time source", by.Round(time.Minute))
}
