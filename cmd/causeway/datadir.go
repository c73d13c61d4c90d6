package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// packageHome has the data directories of the package's services. The package creates it for their user.
const packageHome = "/var/lib/causeway"

func packageData(role string) string   { return packageHome + "/" + role }
func packageConfig(role string) string { return "/etc/causeway/" + role + ".yaml" }

func inPackage(path string) bool {
	full, err := filepath.Abs(path)
	return err == nil && strings.HasPrefix(full, packageHome+"/")
}

// localData returns the default directory on a machine without the package.
func localData(role string) string {
	if role == peers.Core {
		return core.DefaultConfig().Data
	}
	return edge.DefaultConfig().Data
}

// absent reports whether a path is known not to exist. A path that this user may not look at is not absent.
func absent(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, os.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

func denied(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, os.ErrPermission)
}

// findData returns the data directory of a command that was given none: local if that exists or the package is not
// installed, else the package's directory for the first of the roles that has one.
func findData(local string, roles ...string) string {
	// After sudo -u, the working directory is often closed to the user.
	if absent(packageHome) || !absent(local) && !denied(".") {
		return local
	}
	for _, role := range roles {
		if !absent(packageData(role)) {
			return packageData(role)
		}
	}
	return packageData(roles[0])
}

// bindData adds the flag that names the data directory of a node with one of the roles.
func bindData(fs *flag.FlagSet, roles ...string) *string {
	local := localData(roles[0])
	data := fs.String("data", local, "`DIR` data directory of the node; if the default does not exist, the package's in "+packageHome)
	*data = findData(local, roles...)
	return data
}

// newData is [findData] for a command that gives a node its certificate. If the package is installed and its directory
// is not the one to use, a person has probably made a mistake, while a script may rely on the local directory.
func newData(local, role string, std streams) (string, error) {
	data := findData(local, role)
	var doubt string
	switch {
	case absent(packageHome):
		return data, nil
	case denied(packageData(role)):
		doubt = "run the command with sudo"
	case data == local:
		doubt = "pass --data " + packageData(role)
	default:
		return data, nil
	}
	if isTerminal(std.in) {
		return "", usagef("for the service causeway-%s, %s; for a node that you start by hand, pass --data %s", role, doubt, local)
	}
	fmt.Fprintf(std.err, "causeway: warning: using %s; for the service causeway-%s, %s\n", local, role, doubt)
	return local, nil
}

// nodeData returns the directory of a node that was given none: the package's only if the node has joined there.
func nodeData(role string) string {
	data := findData(localData(role), role)
	if _, err := credentials.RootText(data); err != nil {
		return localData(role)
	}
	return data
}

// explainDenied adds the remedy to an error about a file of the package's services that may not be opened.
func explainDenied(err error) error {
	failed, ok := errors.AsType[*os.PathError](err)
	switch {
	case !ok || !errors.Is(failed, os.ErrPermission) || !inPackage(failed.Path):
		return err
	case denied(packageData(peers.Edge)):
		return fmt.Errorf("%w\nrun the command with sudo", err)
	}
	return fmt.Errorf("%w\ngive the files back to the service: sudo chown -R causeway: %s", err, packageHome)
}

// startAdvice says how to start the node of a data directory, which may be running if it has a store.
func startAdvice(role, data string) string {
	service := filepath.Clean(data) == packageData(role)
	switch {
	case service && hasStore(role, data):
		return fmt.Sprintf("Restart it: sudo systemctl enable causeway-%s && sudo systemctl restart causeway-%[1]s", role)
	case service:
		return "Start it: sudo systemctl enable --now causeway-" + role
	case hasStore(role, data):
		return fmt.Sprintf("Stop the node if it runs. Start it: causeway %s --data %s", role, data)
	}
	return fmt.Sprintf("Start it: causeway %s --data %s", role, data)
}

// commandAt returns a command line for the core node of a data directory.
func commandAt(data, command string) string {
	if filepath.Clean(data) == packageData(peers.Core) {
		return "sudo causeway " + command
	}
	return "causeway " + command + " --data " + data
}

// hasStore reports whether a node of the role has run in a data directory, or was restored there.
func hasStore(role, data string) bool {
	if role == peers.Core {
		return !absent(filepath.Join(data, inventory.CoreStore))
	}
	return !absent(filepath.Join(data, "db"))
}

// checkRole returns an error if a data directory cannot be read, or is meant for the other role.
func checkRole(role, data string) error {
	if _, err := credentials.RootText(data); err != nil && !errors.Is(err, credentials.ErrNone) {
		return err
	}
	other := peers.Core
	if role == peers.Core {
		other = peers.Edge
	}
	if hasStore(other, data) || filepath.Clean(data) == packageData(other) {
		return fmt.Errorf("%s is a directory for causeway %s, not for causeway %s", data, other, role)
	}
	return nil
}

// configOf returns the configuration file of the service that uses a data directory, or "" if no service does.
func configOf(role, data string) string {
	if filepath.Clean(data) != packageData(role) || absent(packageConfig(role)) {
		return ""
	}
	return packageConfig(role)
}

// dataOf returns the data directory of a configuration file. The files of earlier packages name the local default,
// which the service overrides.
func dataOf(role, file, configured string) string {
	if full, err := filepath.Abs(file); err == nil && full == packageConfig(role) && configured == localData(role) {
		return findData(configured, role)
	}
	return configured
}
