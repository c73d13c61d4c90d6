package openai

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

// promptTest runs the program of the guide on rollouts at an edge that is offline, with the fixture of the guide on testing.
const promptTest = `
import pathlib, subprocess, httpx2

def test_rolled_out_prompt(cluster):
    core, edge = (cluster.nodes[name]["api"] for name in ("core-1", "edge-1"))
    pathlib.Path("prompt.txt").write_text("You are kind.")
    subprocess.run(["causeway", "rollout", "start", "prompt", "prompt.txt", "--steps", "100:10m", "--node", core], check=True)
    rollout = "/v1/spaces/default/rollouts/prompt"
    httpx2.get(f"{edge}{rollout}/version?wait=1m", timeout=90).raise_for_status()
    cluster.link("edge-1", up=False)
    names = {}
    exec(pathlib.Path("prompted.py").read_text().replace("http://127.0.0.1:7101", edge), names)
    assert (names["reply"].model, names["reply"].instructions) == ("scripted-site", "You are kind.")
`

// TestGuides saves the files that the guides on testing and rollouts show, and runs them as a reader would.
func TestGuides(t *testing.T) {
	t.Parallel()
	need.Full(t)
	python := filepath.Join(need.Made(t, "integrations/python/.venv"), "bin", "python")
	files := map[string]string{
		"go.mod":         "module shop\n\ngo 1.27\n",
		"outage_test.go": read(t, "../../examples/testdata/outage_test.go"),
		"test_prompt.py": promptTest,
	}
	for _, page := range []string{"testing.md", "rollouts.md"} {
		text, err := os.ReadFile("../../docs/develop/" + page)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile("(?s)<!-- file: (\\S+) -->\n```\\w+\n(.*?)```").FindAllStringSubmatch(string(text), -1) {
			files[m[1]] = m[2]
		}
	}
	dir := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink(binary(t), filepath.Join(dir, "causeway")); err != nil {
		t.Fatal(err)
	}
	nodetest.AwaitSlot(t)
	for want, args := range map[string][]string{
		"4 passed":             {python, "-m", "pytest", "-q", "--basetemp", t.TempDir()},
		"--- PASS: TestOutage": {"go", "test", "-v", "-vet=off"},
	} {
		cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
		cmd.Dir = dir
		cmd.Env = append(cmd.Environ(), "PATH="+dir+string(os.PathListSeparator)+os.Getenv("PATH"))
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
			t.Errorf("%s: %v, want %q:\n%s", cmd, err, want, out)
		}
	}
}
