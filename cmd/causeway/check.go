package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/causeway-sync/causeway/internal/auth/accounts"
	"github.com/causeway-sync/causeway/internal/auth/authn"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// checkNode carries out --check. The function check gives the node's name; its warnings go to standard error.
func checkNode(role string, key nodeKeys, std streams, check func(*slog.Logger) (string, error)) error {
	log := slog.New(slog.NewTextHandler(std.err, &slog.HandlerOptions{Level: slog.LevelWarn,
		ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
			if a.Key == slog.TimeKey {
				return slog.Attr{}
			}
			return a
		}}))
	if line := os.Getenv(envInvitation); line != "" && !credentials.Exist(*key.data) {
		if _, err := trust.DecodeInvitation(line); err != nil {
			return fmt.Errorf("%s: %w", envInvitation, err)
		}
		log.Warn("the node joins when it starts, so the configuration is checked without its certificate")
	}
	name, err := check(log)
	if err != nil {
		return err
	}
	admitted, err := describeAdmitted(key)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(std.out, "the configuration of %s %s is valid\n%s\n", role, name, admitted)
	return err
}

// describeAdmitted says who can use a node without a token or a certificate, if this process's account runs the node.
func describeAdmitted(key nodeKeys) (string, error) {
	who, err := accounts.NewRule(*key.accounts, *key.insecure).Describe()
	if err != nil {
		return "", err
	}
	founded := credentials.Exist(*key.data) || joinsAtStart(*key.data)
	if founded && (key.tokens.Require == authn.RequireAlways || config.CheckListen("api", *key.api, *key.insecure) != nil) {
		return "every client of the API needs a token; a listener that asks for no token or certificate admits " + who, nil
	}
	return "without a token or a certificate, the node admits " + who, nil
}

// checkAsService prepares root's --check of a file in the package's configuration directory. The process takes the
// service's user and working directory for good, and the parsed flags become those of the unit. data is that of --data.
func checkAsService(role, file, data string, fs *flag.FlagSet) error {
	data = cmp.Or(data, packageData(role))
	if absent(packageHome) || filepath.Clean(data) != packageData(role) {
		return nil
	}
	file, err := filepath.Abs(file)
	if err != nil {
		return err
	}
	_, owner := otherOwner(data)
	if owner == nil || filepath.Dir(file) != filepath.Dir(packageConfig(role)) {
		return nil
	}
	if _, err := actAsOwner(data); err != nil {
		return err
	}
	uid, gid := os.Geteuid(), os.Getegid() // the check calls access(2), which looks at the real ids
	return errors.Join(syscall.Setregid(gid, gid), syscall.Setreuid(uid, uid), os.Chdir("/"),
		fs.Set("config", file), fs.Set("data", data))
}

// warnOfSandbox names the files of a configuration that ProtectHome= and PrivateTmp= hide from the package's services.
func warnOfSandbox(cfg any, log *slog.Logger) {
	for _, setting := range inputSettings(cfg) {
		path, isFile := secret.Ref{From: *setting}.File()
		for _, hidden := range []string{"/home/", "/root/", "/run/user/", "/tmp/", "/var/tmp/"} {
			if isFile && strings.HasPrefix(path, hidden) {
				log.Warn("the service cannot see a file, unless you changed its unit; move the file to /etc/causeway", slog.String("path", path))
			}
		}
	}
}
