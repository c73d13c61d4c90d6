package authn

import (
	"context"

	"github.com/causeway-sync/causeway/internal/auth/provider"
)

// providers are the identity providers of one configuration.
type providers struct {
	provider.Set
	inUse   context.Context // ends when others take their place
	replace context.CancelFunc
}

// UseProviders replaces the identity providers. Tokens are checked again, so those of a removed provider stop working.
func (t *Tokens) UseProviders(issuers []provider.Config) error {
	set, err := provider.Open(issuers, t.dir, t.log)
	if err != nil {
		return err
	}
	next := &providers{Set: set}
	next.inUse, next.replace = context.WithCancel(context.Background())
	if old := t.providers.Swap(next); old != nil {
		old.replace()
	}
	return nil
}

// RunProviders keeps the keys of identity providers up to date until ctx ends.
func (t *Tokens) RunProviders(ctx context.Context) error {
	for ctx.Err() == nil {
		if err := t.providers.Load().run(ctx); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// run returns nil when ctx ends, or the providers are replaced.
func (p *providers) run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(p.inUse, cancel)()
	if len(p.Set) == 0 {
		<-ctx.Done()
	} else if err := p.Run(ctx); ctx.Err() == nil {
		return err
	}
	return nil
}
