// Package bus runs the NATS server inside a core node, and keeps its JetStream streams. It also has the services that a
// core node runs on that server: the answers to claims, the questions among core nodes, and the WebSocket bridge.
//
// A [Bus] is the listener for edges, the routes to the other core nodes, and three kinds of stream: one op stream for each
// partition, the stream of claims on tool calls, and the stream of trust records. A Bus keeps these streams whole. It
// does not know what their messages mean, nor who may connect: a [Gate] decides that.
//
//	bus.go, config.go, serverlog.go       starting and stopping the server; plain messages
//	clients.go                            who is connected
//	stream.go, claims.go, trust.go        the settings of the streams, and writing to them
//	consume.go, followers.go, queue.go    the consumers and requests with which streams.StreamReader reads an op stream
//	resize.go, grow.go, revive.go         another stream_bytes; from one core node to three; after a full disk
//	compact.go, progress.go               taking the messages that the stores have off the disk
//	routes.go, members.go, watch.go       finding, removing and watching the other core nodes
//	layout.go                             refusing a core node with another number of nodes or partitions
//	handover.go                           passing the lead on before a stop
//	clusterids.go                         the slot in which the core nodes agree on the ids of their cluster
//	claimjudge.go                         answering the claims of tool calls
//	corestate.go, state*.go               asking all core nodes for their state, and answering
//	wsbridge.go                           passing edges that come by WebSocket to the NATS port
package bus
