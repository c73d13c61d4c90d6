package authn

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/auth/provider"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// Config says when clients need tokens.
type Config struct {
	// Require is "beyond" for all clients of a listener beyond loopback, or "always". A local address does not
	// exempt a client of such a listener: it may be a proxy. Without a founded cluster there are no tokens.
	Require string `yaml:"require" arg:"beyond|always" help:"when clients need a token in a founded cluster; beyond means all clients, local ones too, once the API listens beyond loopback"`
	// Issuers are identity providers whose tokens this node takes, and exchanges for ones that
	// hold at all nodes.
	Issuers []provider.Config `yaml:"issuers"`
	// Files are kept filled with valid tokens, for programs on this machine.
	Files []FileConfig `yaml:"files"`
}

// DefaultConfig trusts the machine.
func DefaultConfig() Config {
	return Config{Require: RequireBeyond, Issuers: []provider.Config{}, Files: []FileConfig{}}
}

// The values of [Config.Require].
const RequireBeyond, RequireAlways = "beyond", "always"

// Validate checks the words.
func (c Config) Validate() error {
	errs := validateFiles(c.Files)
	if c.Require != RequireBeyond && c.Require != RequireAlways {
		errs = append(errs, &config.FieldError{Path: "tokens.require", Got: fmt.Sprintf("%q", c.Require), Rule: "beyond or always"})
	}
	for i := range c.Issuers {
		errs = append(errs, c.Issuers[i].Validate(fmt.Sprintf("tokens.issuers[%d]", i))...)
	}
	return errors.Join(errs...)
}
