// Package gossip lets the nodes of a cluster find each other: it carries the
// cards of package protocol/peers by memberlist, and calls the nodes that
// [peers.Book] names. What it tells is a hint; nothing but addresses to try
// depends on it.
//
// memberlist forgets nodes that were away for a minute and never calls them
// again, so the book does, across restarts. It panics on metadata of more than
// 512 bytes, so a card is checked when the node is opened. It cannot use a name
// as an address, so names are looked up before. Its calls cannot be ended, so
// they go through a transport of ours that ends them. It starts goroutines when
// it is made and does not wait for them: some may outlive [Ring.Run] by up to its
// timeout, and call a closed ring; leak checks leave them out.
package gossip
