// Package learning has edges learn a model together, and compares what the core makes of it with Flower.
package learning

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

func TestMain(m *testing.M) { e2etest.Main(m) }

func TestDigits(t *testing.T) {
	t.Parallel()
	need.Integrations(t)
	e2etest.ProgramBeside(t, 10, []string{"."}, ".venv/bin/python", "digits.py")
}
