package front

import (
	"context"
	"sync"

	"github.com/causeway-sync/causeway/internal/auth/provider"
	"github.com/causeway-sync/causeway/internal/modelserver"
)

// modelSources are where the model servers in force come from. A reload changes one source, and a rollout the other.
type modelSources struct {
	mu         sync.Mutex // guards what follows, and is held until a change is in force
	configured modelserver.Config
	rolledOut  modelserver.Values
}

// Reload applies the settings that can change while the node runs. They must be valid. After an error nothing has changed.
func (a *Access) Reload(ctx context.Context, models modelserver.Config, origins []string, issuers []provider.Config) error {
	from := &a.modelsFrom
	from.mu.Lock()
	defer from.mu.Unlock()
	useModels, err := a.models.Prepare(ctx, from.rolledOut.Over(models))
	if err == nil && a.tokens != nil {
		err = a.tokens.UseProviders(issuers)
	}
	if err != nil {
		return err
	}
	useModels()
	from.configured = models
	a.server().AllowOrigins(origins)
	return nil
}

// UseModels implements [node.ModelServers].
func (a *Access) UseModels(ctx context.Context, values modelserver.Values) error {
	from := &a.modelsFrom
	from.mu.Lock()
	defer from.mu.Unlock()
	useModels, err := a.models.Prepare(ctx, values.Over(from.configured))
	if err != nil {
		return err
	}
	useModels()
	from.rolledOut = values
	return nil
}

// TryModels implements [node.ModelServers].
func (a *Access) TryModels(ctx context.Context, values modelserver.Values) error {
	a.modelsFrom.mu.Lock()
	configured := a.modelsFrom.configured
	a.modelsFrom.mu.Unlock()
	if err := values.Fit(configured); err != nil {
		return err
	}
	return a.models.Try(ctx, values.Over(configured))
}
