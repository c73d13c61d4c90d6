package launch

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
)

// Binary returns the path of the causeway program: the one that CAUSEWAY_BINARY names, or else one that it builds into
// dir from the checkout at source, with the settings of `make build`.
func Binary(ctx context.Context, source, dir string) (string, error) {
	return binary(ctx, source, dir, []string{"-trimpath"}, []string{"CGO_ENABLED=0"})
}

// BinaryForTests is [Binary] with the build settings of the environment. `go test` has compiled the dependencies with
// those settings, and any others would compile them all again, which takes minutes on two cores.
func BinaryForTests(ctx context.Context, source, dir string) (string, error) {
	return binary(ctx, source, dir, nil, nil)
}

func binary(ctx context.Context, source, dir string, flags, env []string) (string, error) {
	if path := os.Getenv("CAUSEWAY_BINARY"); path != "" {
		if _, err := os.Stat(path); err != nil {
			return "", fmt.Errorf("CAUSEWAY_BINARY: %w", err)
		}
		return filepath.Abs(path)
	}
	path := filepath.Join(dir, "causeway")
	args := slices.Concat([]string{"build", "-C", source}, flags, []string{"-ldflags", "-s -w", "-o", path, "./cmd/causeway"})
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Env = append(os.Environ(), env...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build causeway: %w: %s", err, out)
	}
	return path, nil
}
