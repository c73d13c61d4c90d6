// Package trust decides who a node is and what it may do: certificates of a cluster,
// invitations, and the rights that follow from them.
//
// A cluster has a root key. It signs the issuers, one at each core node; they sign the
// certificates of nodes, web certificates and tokens. Names are URIs in the certificate:
// causeway://CLUSTER/edge/NAME, and causeway://CLUSTER/space/SPACE?write for each space.
// Certificates of nodes do not expire, and no clock is asked: a node that was away for
// months, or whose clock is wrong, is still known.
//
// An edge of a founded cluster may publish only to cw.via.CORE.NODE.SUBJECT. The core node that it is connected to
// judges what it says ([Identity.Pass]) and passes it on to SUBJECT. Behind that prefix cw.last asks for the last message
// of a feed's subject, without its ops, and cw.news for records of core nodes and revocations. An edge may subscribe to cw.dlv.NODE,
// cw.rcpt.NODE, _INBOX.NODE.>, cw.news, and in its spaces to cw.sig and cw.have.SPACE. What is refused is dropped and
// counted; an Attach is answered with code 8, a frame with 403.
//
// cw.join.CORE.ID is for who has an invitation, cw.admin.CORE for who has the core node's certificate, both with JSON.
// The stream CW_TRUST keeps signed records that never change. Edges fetch some of them ([Fetch]), and send back those that a
// restored core lacks ([Ledger.Returned]).
//
// The package is pure: keys, randomness and time are arguments.
package trust
