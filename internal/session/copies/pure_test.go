package copies_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/purity"
)

func TestPure(t *testing.T) { purity.Check(t) }
