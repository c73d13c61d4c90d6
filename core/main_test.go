package core

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

func TestMain(m *testing.M) { nodetest.Main(m) }
