// Package models stores every type of answer that the official Python SDKs of OpenAI, Anthropic and Google know, and
// checks that each goes back to its API unchanged.
package models

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

func TestMain(m *testing.M) { e2etest.Main(m) }

func TestTypesOfTheSDKs(t *testing.T) {
	t.Parallel()
	need.Integrations(t)
	e2etest.ProgramBeside(t, 1, []string{"."}, ".venv/bin/python", "sdk_types.py")
}
