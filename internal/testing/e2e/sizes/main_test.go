// Package sizes tests values that are too large for an op, and writes of many messages.
package sizes

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestMain(m *testing.M) { e2etest.Main(m) }
