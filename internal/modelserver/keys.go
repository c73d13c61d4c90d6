package modelserver

import (
	"context"
	"errors"
	"log/slog"
	"strings"

	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// CheckKeys reads the keys that a check of the configuration can read. It calls no server.
func (c Config) CheckKeys(ctx context.Context, secrets *secret.Reader, log *slog.Logger) error {
	var errs []error
	for _, name := range c.names() {
		for i, s := range c[name] {
			ref := s.keyRef(pathOf(name, i))
			secret.WarnOfCredentials(log, ref)
			if ref.Checkable() {
				_, err := readKey(ctx, secrets, ref)
				errs = append(errs, err)
			}
		}
	}
	return errors.Join(errs...)
}

func readKey(ctx context.Context, secrets *secret.Reader, ref secret.Ref) (string, error) {
	if ref.From == "" {
		return "", nil
	}
	content, err := secrets.Read(ctx, ref)
	if err != nil {
		return "", err
	}
	key := strings.TrimSpace(string(content))
	if key == "" || strings.ContainsFunc(key, func(r rune) bool { return r < ' ' || r > '~' }) {
		return "", &config.FieldError{Path: ref.Key, Got: "a secret that is no API key", Rule: "one line of ASCII"}
	}
	return key, nil
}

// loadKey reads the server's key. After an error the server keeps the key that it had.
func (p *Pool) loadKey(ctx context.Context, s *server) error {
	key, err := readKey(ctx, p.secrets, s.keyRef(s.path))
	if err == nil {
		s.key.Store(&key)
	}
	return err
}

// withoutKey removes a key from text that a server has sent.
func withoutKey(text, key string) string {
	if key == "" {
		return text
	}
	return strings.ReplaceAll(text, key, "[key]")
}
