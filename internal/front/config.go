package front

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/session"
)

// TLSConfig names the certificate of the API's listener.
type TLSConfig struct {
	// Certificate is a file in PEM, with those between it and its authority, and Key refers to
	// its key. They are read again when a file changes; while they do not fit the old ones hold.
	Certificate string `yaml:"certificate" arg:"FILE" help:"HTTPS certificate with its chain; issued by the cluster if not set"`
	Key         string `yaml:"key" arg:"SECRET" help:"private key of the HTTPS certificate"`
	// LocalName gets a certificate from an authority of the node's own, which can vouch for no other site. LocalDir
	// holds that authority, its root for browsers, and the certificate for the server of the site's pages.
	LocalName string `yaml:"local_name" arg:"NAME" help:"name that the site's browsers call, such as shop.local; it gets a root certificate of its own"`
	LocalDir  string `yaml:"local_dir" arg:"DIR" help:"existing directory for the certificates of tls.local_name"`
}

// KeyRef is the reference to the key.
func (c TLSConfig) KeyRef() secret.Ref { return secret.Ref{Key: "tls.key", From: c.Key} }

// Validate reports keys that do not fit together, and a local name that a public site could have.
func (c TLSConfig) Validate() error {
	if (c.Certificate == "") != (c.Key == "") {
		return &config.FieldError{Path: "tls.key", Got: fmt.Sprintf("only one of it and tls.certificate (%q)", c.Certificate), Rule: "both, or none"}
	}
	switch {
	case c.LocalName == "" && c.LocalDir == "":
	case !validLocalName(c.LocalName):
		return &config.FieldError{Path: "tls.local_name", Got: strconv.Quote(c.LocalName),
			Rule: fmt.Sprintf("a lower-case name of at most %d characters that ends in .local, .internal or .home.arpa", maxLocalName)}
	case c.LocalDir == "":
		return &config.FieldError{Path: "tls.local_dir", Got: "none", Rule: "a directory for the certificates of tls.local_name"}
	case c.Certificate != "":
		return &config.FieldError{Path: "tls.local_name", Got: "both it and tls.certificate", Rule: "one of them"}
	}
	return nil
}

// RedisConfig says how clients of Redis are served.
type RedisConfig struct {
	Listen string   `yaml:"listen" arg:"HOST:PORT" help:"listen address for Redis clients; off if not set"`
	Spaces []string `yaml:"spaces" arg:"SPACE,..." help:"spaces that Redis clients see as databases 0, 1 and so on"`
	Locks  string   `yaml:"locks" arg:"cluster|local" help:"who grants locks, such as SET NX; local also works offline in a shared space, but two nodes can then grant one lock"`
}

// DefaultRedisConfig serves none.
func DefaultRedisConfig() RedisConfig {
	return RedisConfig{Spaces: []string{"default"}, Locks: "cluster"}
}

// Validate reports everything that is wrong. Beyond loopback clients need tokens, and the certificate
// of the API: that must be there, too.
func (c *RedisConfig) Validate(api string, insecure, founded bool) error {
	if c.Listen == "" {
		return nil
	}
	safe := insecure || founded && config.CheckListen("api", api, false) != nil
	errs := []error{config.CheckListen("redis.listen", c.Listen, safe)}
	if c.Locks != "cluster" && c.Locks != "local" {
		errs = append(errs, &config.FieldError{Path: "redis.locks", Got: strconv.Quote(c.Locks), Rule: "cluster or local"})
	}
	if len(c.Spaces) == 0 {
		errs = append(errs, &config.FieldError{Path: "redis.spaces", Got: "none", Rule: "at least one"})
	}
	for i, space := range c.Spaces {
		if !session.ValidName(space) {
			errs = append(errs, &config.FieldError{Path: fmt.Sprintf("redis.spaces[%d]", i), Got: strconv.Quote(space), Rule: "the name of a space"})
		}
	}
	return errors.Join(errs...)
}
