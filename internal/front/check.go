package front

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/causeway-sync/causeway/internal/auth/accounts"
	"github.com/causeway-sync/causeway/internal/auth/authn"
)

// CheckAccess reads the files that [OpenAccess] reads, and gives the errors that OpenAccess would give. It warns of
// faults with which a node starts all the same. It writes nothing, and does not use c.Listener.
func CheckAccess(ctx context.Context, c AccessConfig, log *slog.Logger) error {
	warnOfAccounts(accounts.NewRule(c.Accounts, c.Insecure), log)
	var errs []error
	if c.Own != nil {
		errs = append(errs, authn.CheckTokens(ctx, c.Data, c.Tokens.Issuers, log))
	} else if len(c.Tokens.Issuers) > 0 {
		log.Warn("tokens.issuers has no effect before the node is in a founded cluster")
	}
	switch {
	case c.TLS.Certificate == "":
	case !c.TLS.KeyRef().Checkable():
		_, err := readCertificate(c.TLS)
		errs = append(errs, ifUsed(c, err, log))
	default:
		_, err := readPair(ctx, c.TLS, c.Secrets)
		errs = append(errs, ifUsed(c, err, log))
	}
	if err := checkLocal(c); err != nil {
		log.Warn("tls.local_name gets no certificate", slog.Any("error", err))
	}
	for _, f := range c.Tokens.Files {
		if c.Own == nil {
			log.Warn(noTokenFiles, slog.String("path", f.Path))
		} else if err := mayWrite(filepath.Dir(f.Path)); err != nil {
			log.Warn("tokens.files: the node starts, but cannot write a token file", slog.String("path", f.Path), slog.Any("error", err))
		}
	}
	if c.Audit != "" {
		if _, err := os.Stat(filepath.Dir(c.Audit)); err != nil {
			log.Warn("audit: the node starts, but cannot write its audit log", slog.Any("error", err))
		}
	}
	return errors.Join(append(errs, c.Models.CheckKeys(ctx, c.Secrets, log), checkData(c.Data))...)
}

// warnOfAccounts logs where a rule admits more or fewer accounts than the configuration says.
func warnOfAccounts(rule *accounts.Rule, log *slog.Logger) {
	if err := rule.Unsupported(); err != nil {
		log.Warn("every account of this machine is admitted where no token is needed", slog.Any("why", err))
	}
	for _, name := range rule.UnknownNames() {
		log.Warn("accounts: /etc/passwd has no such name; list the account's user ID instead", slog.String("name", name))
	}
}

// ifUsed gives an error about the certificate of the API if the API speaks HTTPS. Otherwise it only warns.
func ifUsed(c AccessConfig, err error, log *slog.Logger) error {
	if c.https() {
		return err
	}
	log.Warn("tls.certificate is not used: the API speaks HTTPS only beyond loopback, in a founded cluster, without insecure")
	if err != nil {
		log.Warn("tls.certificate could not be used", slog.Any("error", err))
	}
	return nil
}

// checkData reports whether the user may write in the data directory, or create it.
func checkData(data string) error {
	for dir := data; ; dir = filepath.Dir(dir) {
		err := mayWrite(dir)
		if err == nil {
			return nil
		}
		if !errors.Is(err, fs.ErrNotExist) || dir == filepath.Dir(dir) {
			return fmt.Errorf("data: cannot write in %s: %w", dir, err)
		}
	}
}
