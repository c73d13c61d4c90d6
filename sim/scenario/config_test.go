package scenario_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/sim/scenario"
)

// Configuration keys are read into the plan, written with it, and checked as a node checks them.
func TestConfigKeys(t *testing.T) {
	t.Parallel()
	p, err := scenario.Load("keys.yaml", []byte("length: 1m\nconfig: {file_cache: 2MB}\n"), 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	if p.Config.FileCache != 2e6 {
		t.Errorf("file_cache is %v, want 2MB", p.Config.FileCache)
	}
	var text bytes.Buffer
	if err := scenario.Write(&text, p); err != nil || !strings.Contains(text.String(), "\nconfig: {file_cache: ") {
		t.Errorf("%v in\n%s", err, &text)
	}
	p.Config.FileCache = -1
	if err := scenario.Write(&text, p); !errors.Is(err, scenario.ErrNotWritable) {
		t.Errorf("a negative size gives %v", err)
	}
}
