package authn

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/auth/provider"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// Config says when clients need tokens.
type Config struct {
	// Require is "beyond" for clients of other machines, or "always". Without a founded
	// cluster there are no tokens.
	Require string `yaml:"require" arg:"beyond|always" help:"which clients need a token once the cluster is founded; beyond means all if api listens beyond loopback, else those behind a proxy"`
	// Issuers are identity providers whose tokens this node takes, and exchanges for ones that
	// hold at all nodes.
	Issuers []provider.Config `yaml:"issuers"`
}

// DefaultConfig trusts the machine.
func DefaultConfig() Config {
	return Config{Require: RequireBeyond, Issuers: []provider.Config{}}
}

// The values of [Config.Require].
const RequireBeyond, RequireAlways = "beyond", "always"

// Validate checks the words.
func (c Config) Validate() error {
	var errs []error
	if c.Require != RequireBeyond && c.Require != RequireAlways {
		errs = append(errs, &config.FieldError{Path: "tokens.require", Got: fmt.Sprintf("%q", c.Require), Rule: "beyond or always"})
	}
	for i := range c.Issuers {
		errs = append(errs, c.Issuers[i].Validate(fmt.Sprintf("tokens.issuers[%d]", i))...)
	}
	return errors.Join(errs...)
}
