// Package learning has edges learn a model together, and compares what the core makes of it with Flower.
package learning

import (
	"os"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestMain(m *testing.M) { e2etest.Main(m) }

func TestDigits(t *testing.T) {
	t.Parallel()
	if os.Getenv("CAUSEWAY_INTEGRATIONS") == "" {
		t.Skip("takes a minute: make integrations")
	}
	e2etest.ProgramBeside(t, 10, []string{"."}, ".venv/bin/python", "digits.py")
}
