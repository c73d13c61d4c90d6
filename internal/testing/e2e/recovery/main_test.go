// Package recovery tests that nodes which are killed, are damaged or come back with old data lose
// nothing that was acknowledged.
package recovery

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestMain(m *testing.M) { e2etest.Main(m) }
