package authn

import (
	"context"
	"fmt"
	"log/slog"
	"path/filepath"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/provider"
)

// CheckTokens gives the errors that [Open] would give, and warns of an identity provider that is listed twice or whose
// file of keys cannot be used. It writes nothing, and fetches no keys from a URL.
func CheckTokens(ctx context.Context, data string, issuers []provider.Config, log *slog.Logger) error {
	t := &Tokens{dir: filepath.Join(data, credentials.Dir)}
	provider.WarnOfRepeats(issuers, log)
	for i := range issuers {
		if err := issuers[i].CheckKeys(ctx); err != nil {
			log.Warn(fmt.Sprintf("tokens.issuers[%d].keys: the node starts, but refuses the tokens of this provider", i), slog.Any("error", err))
		}
	}
	return t.readKept()
}
