// Package e2e tests whole clusters. Here links are cut and versions are mixed;
// package follow has clients that change nodes, package recovery nodes that are
// killed or damaged, package quorum clusters of three core nodes.
package e2e

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestMain(m *testing.M) { e2etest.Main(m) }
