// Package devcluster runs a whole cluster in one process, for causeway dev.
//
// [Run] opens the core nodes, the edges and the model servers, all on loopback. Each edge reaches the core and the cloud
// model through a link of proxies, and so does each region reach the other region. A control server lists the nodes, cuts,
// slows and heals the links, and serves the example chat page.
//
// The package prints nothing. The caller checks the [Options], and shows the addresses that it gets in [Started].
package devcluster
