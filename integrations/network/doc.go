// Package network tests an edge behind tinyproxy and a core behind nginx, with real processes in
// network namespaces. The tests need Linux, root, ip, tc, openssl, nginx and tinyproxy.
package network
