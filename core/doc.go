// Package core puts a core node together: the embedded NATS server with its streams, the
// store that reads them, and delivery to attached nodes.
//
// A core node is a replica like an edge: it answers the same API and writes under its own
// origin; what it writes goes up its own bus. In addition it takes the op streams into its
// store, gives receipts for what is durable there, and hands each attached node what it
// lacks. What it does, and when, is decided in internal/sync.
//
// This package has the configuration, the wiring, and the hosts of the loop. The NATS server and the
// administration of the cluster's nodes are packages under internal/cluster.
//
// Full streams drop their oldest frames instead of refusing new ones, or a healthy core would stop when they are
// full. An author sends again what too few stores have read; only one that dies meanwhile takes it along.
//
// A wiped core node keeps its name: with static peers a new one would be a fourth member. It refuses edges until
// it has read its streams and asked its peers, and the operator starts it beside healthy peers only.
package core
