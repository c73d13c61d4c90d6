// Package quorum tests clusters of three core nodes, of which some are killed, wiped or new.
package quorum

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestMain(m *testing.M) { e2etest.Main(m) }
