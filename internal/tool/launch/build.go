package launch

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// Binary returns the path of the causeway program: the one that CAUSEWAY_BINARY names, or else one that it builds into
// dir from the checkout at source, with the settings of `make build`.
func Binary(ctx context.Context, source, dir string) (string, error) {
	if path := os.Getenv("CAUSEWAY_BINARY"); path != "" {
		if _, err := os.Stat(path); err != nil {
			return "", fmt.Errorf("CAUSEWAY_BINARY: %w", err)
		}
		return filepath.Abs(path)
	}
	path := filepath.Join(dir, "causeway")
	cmd := exec.CommandContext(ctx, "go", "build", "-C", source, "-trimpath", "-ldflags", "-s -w", "-o", path, "./cmd/causeway")
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build causeway: %w: %s", err, out)
	}
	return path, nil
}
