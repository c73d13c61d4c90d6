package browsertest

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// stepTimeout is how long a browser may take to start, or for one action.
const stepTimeout = 3 * time.Minute

// picturesVariable names the directory in which pictures of pages are kept.
const picturesVariable = "CAUSEWAY_PICTURES"

// commonFlags are those of every browser of a test.
var commonFlags = []string{"--headless", "--no-sandbox", "--disable-gpu", "--disable-quic",
	"--no-first-run", "--disable-sync", "--disable-background-networking", "--disable-component-update",
	"--disable-dev-shm-usage", "--disable-breakpad", "--hide-scrollbars", "--force-device-scale-factor=1"}

// Path gives the path of a Chromium, or skips the test.
func Path(t testing.TB) string {
	t.Helper()
	if own := os.Getenv("CAUSEWAY_BROWSER"); own != "" {
		return own
	}
	return need.Tool(t, "chromium", "chromium-browser", "google-chrome", "google-chrome-stable")
}

// Print opens a page and gives what the browser prints, as flags tell it.
func Print(t testing.TB, url string, flags ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), stepTimeout)
	defer cancel()
	own := []string{"--enable-logging=stderr", "--user-data-dir=" + newProfile(t), url}
	cmd := exec.CommandContext(ctx, Path(t), slices.Concat(commonFlags, flags, own)...)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); err != nil {
		t.Fatalf("%s: %v\n%s", cmd.Path, err, errs.String())
	}
	reportLogged(t, errs.String())
	return out.String()
}

// newProfile makes a directory for the data of one browser.
func newProfile(t testing.TB) string {
	t.Helper()
	profile, err := os.MkdirTemp(t.TempDir(), "profile")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { // a helper process may still write while it ends
		for range 1000 {
			if os.RemoveAll(profile) == nil {
				return
			}
		}
	})
	return profile
}

// Keep stores a picture for a person to look at, if $CAUSEWAY_PICTURES names a
// directory for it.
func Keep(t testing.TB, name string, picture []byte) {
	t.Helper()
	dir := os.Getenv(picturesVariable)
	if dir == "" {
		return
	}
	file := filepath.Join(dir, strings.ReplaceAll(t.Name()+name, "/", "-")+".png")
	if err := os.WriteFile(file, picture, 0o600); err != nil {
		t.Error(err)
	}
}
