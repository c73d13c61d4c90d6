// Package accounts decides which accounts of the machine may use a node without a token or a certificate.
//
// A [Rule] admits root, the node's own account, the members of the group causeway if the node runs in it, and the accounts that the configuration
// lists. A server asks the rule once for each connection who the [Caller] is. The kernel answers with the owner of the
// socket at the other end. A connection whose owner the kernel does not name is refused.
//
// Names and groups come from /etc/passwd and /etc/group, which are read when a caller is checked. So a new member of the
// group is admitted at once, and a former member keeps only the connections that are open.
//
// HAZARD: A proxy or a tunnel owns its connections. Admitting its account admits everybody who can reach it.
package accounts
