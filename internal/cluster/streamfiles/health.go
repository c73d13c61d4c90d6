package streamfiles

import (
	"slices"
	"strings"

	"github.com/nats-io/nats-server/v2/server"
)

// Health reads the server's health report. writeFailed says that a stream or a Raft log takes no writes until JetStream
// is started again. Other problems, such as a missing leader, pass by themselves, and may hide a failed write until then.
//
// The report has no code for a failed write, so this depends on its wording.
func Health(srv *server.Server) (healthy, writeFailed bool) {
	problems := srv.Healthz(&server.HealthzOptions{Details: true}).Errors
	return len(problems) == 0, slices.ContainsFunc(problems, func(p server.HealthzError) bool {
		return strings.Contains(p.Error, "write error") || strings.Contains(p.Error, "apply error")
	})
}
