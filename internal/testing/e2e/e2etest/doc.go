// Package e2etest runs whole clusters for tests: real stores, real NATS, real HTTP. Those of a
// [Cluster] run in one process behind links that can be cut, those of a [Fleet] in processes of their
// own that can be killed. [Main] belongs into the TestMain of a package that starts processes.
package e2etest
