// Package e2e tests whole clusters. Most tests run in virtual time, by [e2etest.Virtual]. The others need processes or
// real sockets, and say why after the marker //test:system. That marker also keeps the longest tests out of `make test`.
//
// Files with a common prefix have one subject:
//
//	follow    clients that follow, write and talk while they change nodes
//	models    the model view, against stand-ins for the APIs of models
//	quorum    three core nodes, of which some are killed, wiped or new
//	recovery  nodes that are killed, are damaged or come back with old data
//	sizes     values that are too large for an op, and writes of many messages
//	uploads   the specification of tus 1.0.0
package e2e

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestMain(m *testing.M) { e2etest.Main(m) }

// object is a JSON object.
type object = map[string]any
