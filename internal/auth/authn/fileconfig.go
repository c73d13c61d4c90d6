package authn

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/run/config"
)

const (
	fileLife    = 7 * 24 * time.Hour // by default; a disk may be full over a long weekend
	minFileLife = 4 * LookAtFiles
)

// FileConfig describes a file in which the node keeps a valid token.
type FileConfig struct {
	Path    string          `yaml:"path"`
	Subject string          `yaml:"subject"`
	Scope   string          `yaml:"scope"`
	Say     []string        `yaml:"say"`    // nil: all roles
	Actors  []string        `yaml:"actors"` // other names that the token may use
	For     config.Duration `yaml:"for"`    // life of each token; 0: seven days
}

func (f *FileConfig) life() time.Duration { return cmp.Or(time.Duration(f.For), fileLife) }

// claims returns those of a token that is made now, without id and cluster.
func (f *FileConfig) claims(now time.Time) (token.Claims, error) {
	scope, err := token.ParseScope(f.Scope)
	now = now.Truncate(time.Second)
	return token.Claims{Subject: f.Subject, Scope: scope, Say: f.Say, Actors: f.Actors, Issued: now, Expires: now.Add(f.life())}, err
}

func validateFiles(files []FileConfig) (errs []error) {
	for i, f := range files {
		wrong := func(key string, got any, rule string) {
			errs = append(errs, &config.FieldError{Path: fmt.Sprintf("tokens.files[%d]%s", i, key), Got: fmt.Sprintf("%q", got), Rule: rule})
		}
		if f.Path == "" || slices.ContainsFunc(files[:i], func(o FileConfig) bool { return filepath.Clean(o.Path) == filepath.Clean(f.Path) }) {
			wrong(".path", f.Path, "a file that no other entry has")
		}
		c, err := f.claims(time.Unix(1, 0))
		if err != nil {
			wrong(".scope", f.Scope, "a scope such as write:shop: "+err.Error())
		} else if c.Scope.IsEmpty() || c.Scope.Admin {
			wrong(".scope", f.Scope, "a scope such as write:shop, without admin")
		}
		if f.life() < minFileLife || f.life() > token.MaxLife {
			wrong(".for", f.life(), fmt.Sprintf("%v to %v", minFileLife, token.MaxLife))
		} else if f.Subject == "" {
			wrong(".subject", "", "the name of the program")
		} else if err := c.Validate(); err != nil {
			wrong("", f.Subject, "a valid subject, say and actors: "+err.Error())
		}
	}
	return errs
}
