// Package vans tests the story of the example.
package vans

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/causeway-sync/causeway/internal/search"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

// No erasure or command reaches the first van after the shift, so its disk shows what the end of the visit has left.
func TestStory(t *testing.T) {
	t.Parallel()
	need.Full(t)
	python, data := filepath.Join(need.Made(t, "client/python/.venv"), "bin/python"), t.TempDir()
	base := strconv.Itoa(porttest.Base(t, 1, 2, 3, 4))
	cmd := exec.CommandContext(t.Context(), python, "story.py", "--causeway", nodetest.Binary(t), "--data", data, "--base-port", base)
	cmd.Env = append(os.Environ(), "PYTHONPATH=../../client/python/src", "PYTHONDONTWRITEBYTECODE=1")
	cmd.Stdout, cmd.Stderr = t.Output(), t.Output()
	if err := cmd.Run(); err != nil {
		t.Fatal(err)
	}
	for _, node := range []string{"van-1", "van-2", "core"} {
		files := storetest.ReadFiles(t, filepath.Join(data, node))
		for path, content := range files {
			files[path] = append(content, search.TextsIn(content)...)
		}
		if storetest.Holding(files, node) == nil {
			t.Errorf("the search does not even find the name of %s on its disk", node)
		}
		for _, word := range []string{"wasp stings", "Mill Lane", "depot next", "can I eat"} {
			if found := storetest.Holding(files, word); found != nil {
				t.Errorf("%s has %q in %q", node, word, found)
			}
		}
	}
}
