package front

import (
	"context"

	"github.com/causeway-sync/causeway/internal/auth/provider"
	"github.com/causeway-sync/causeway/internal/run/modelserver"
)

// Reload applies the settings that can change while the node runs. They must be valid. After an error nothing has changed.
func (a *Access) Reload(ctx context.Context, models modelserver.Config, origins []string, issuers []provider.Config) error {
	useModels, err := a.models.Prepare(ctx, models)
	if err == nil && a.tokens != nil {
		err = a.tokens.UseProviders(issuers)
	}
	if err != nil {
		return err
	}
	useModels()
	a.server().AllowOrigins(origins)
	return nil
}
