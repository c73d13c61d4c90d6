package e2etest

import "testing"

// ProgramAt is [Program] beside a cluster that the test has set up, with further environment variables.
func ProgramAt(t *testing.T, c *Cluster, env, reads []string, name string, args ...string) {
	t.Helper()
	runProgram(t, append(waysEnv(t, c), env...), reads, name, args...)
}
