// Package follow tests clients that follow, write and talk while they change nodes.
package follow

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestMain(m *testing.M) { e2etest.Main(m) }
