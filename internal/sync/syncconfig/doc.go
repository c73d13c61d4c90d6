// Package syncconfig declares the configuration keys that reach sync, and carries them as one value, [Settings], from
// the configuration to the loop of a node.
//
// To add a key:
//
//  1. Add a field to [Keys]. If the key needs them, add a default to [Default] and a check to [Keys.Validate].
//  2. Use it. For a parameter of a sync machine, add a line to [Settings.EdgeMachine] or [Settings.CoreMachine]. In
//     internal/sync, read the Settings field of uplink.Config, startup.Start or sweep.Sweep.
//  3. Describe it in configs/edge.yaml or configs/core.yaml, and in CHANGELOG.md. Add it to nodeFlagGroups in cmd/causeway.
//     Then remake docs/reference/configuration.md with UPDATE=1 go test ./cmd/causeway -run TestDocumentedConfiguration.
//  4. Test what it does. To have the simulator try the key in drawn plans, set Plan.Config in generate.Draw.
//
// Nothing else changes. The key is then read from configuration files and flags, and from config in a scenario file.
// The simulator writes it into the plans that it saves, and sim/live passes it to its nodes. End-to-end tests set it in
// the Sync field of a node's configuration.
package syncconfig
