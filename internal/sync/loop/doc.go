// Package loop is the loop of a node: it steps the sync machines of package protocol, has
// what they ask for done, and decides what follows from the outcome. Edge, core and
// simulator run it; each gives it a [Host], which does the work and decides nothing.
//
// One goroutine at a time calls a loop, and no call waits for work: its outcome comes with
// a later call.
//
// There is an object for each job:
//
//   - [Uplink] sends what is written here and takes what others wrote. New origins, forks, guest spaces, visits to
//     other core nodes and neighbours are its work too. [Availability.Visit] holds a request until its space or session is here.
//   - [Delivery], at core nodes, gives those who are attached what they lack. [StreamReader] puts the messages of one
//     stream in order, [Stream] takes them into the store, and [Packer] puts frames of many edges on a stream together.
//   - [Repairs] mends damaged records, and [Seeker] asks for ops that their authors have given up.
//   - [Sweep] expires, purges and forgets sessions.
//   - [Files] brings files to a core node; [Fetch] gets one from there. [Prefetch] knows which files a node lacks, and
//     has an edge fetch them ahead.
//   - [Start] begins a run over what the store holds; [Write] carries out a client's command.
//   - [Breaker] decides whether a write waits for the core; [Arbiter], at core nodes, decides who runs a tool call.
//
// # Files
//
// Each file has one topic, with all that a node decides about it: the object that says when something is done, and the
// functions that say what is done in one transaction of the store. Hosts call those functions too.
//
// Contract with the caller. What is given to a machine is true of the store:
// commit first, then tell ([EdgeHeads] or [Moved.TakeCore]), then
// give what was made of it. An error that wraps [session.ErrCorrupt] names a
// record to repair ([RepairOf]); what came back beside it may still be used
// where the function says so. Functions over a [session.Tx] may run more than
// once, when the store runs the transaction again.
//
// Values of [Told], [Moved], [Acks], [Mover] and [Attached] are owned by one
// goroutine; their zero values are ready.
//
// # Why it is built so
//
// Claims: the first claim in the op stream could win instead of a slot. That needs a wait for the stream at every
// edge, and a second rule of merging.
//
// Forgetting takes two steps, an expiry and a whole retention later the erasure, because erasing by policy must
// not undo what somebody writes at the same time. A node that has the expiry refuses writes; one that had not
// heard of it has time to send what it took. Before it forgets, a core node reads what the streams hold: one that
// was cut off for a year would otherwise erase sessions in which others went on.
//
// Guests: feeds have no gaps and are chained for each space, so a space is what is fetched, not a session. Each
// change begins deliveries anew, so spaces are taken ten at once and then one a second.
//
// Refill: a visit ends when the node holds what the peer showed at its beginning, since steady ingest never ends.
// An attach of a peer is granted when the streams are read, that of an edge when the peers were asked, so that all
// can start at once. Receipts of a core node's own ops do not prove that the stream has them: a visit may have
// brought them. It publishes them all the same.
//
// Neighbours do not push, they are asked. A question shows what the asker holds, so lost answers and restarts
// need no state at either side. Neighbours write on top of what they got, so feeds must not fork there, and do not:
// each process has a new origin.
//
// Repair: an op is put back only when what is behind it proves its chain; one that only follows on the op before
// could say anything. What a start reads is repaired before it, since a process that ends at damage would end at it
// again. The stand-in for a lost op ([replica.Replica.GiveUp]) keeps the chain, and so the numbers and names of the
// ops behind it. A fold would need no copy of the op's hash, but ops that depend on a folded one wait for ever.
//
// Clocks: a hybrid clock never goes back, so a node that wrote while its clock was ahead would go on there for
// ever. When the sources agree and it is more than 2.5 s ahead, it takes a new origin with a new clock.
//
// Not repaired are: the evidence of a fork, which nothing reads; the store's own commit number, without which it
// does not open; a late write, which is listed as damaged, as another node has it; the head of a feed and the
// record of its last op, if a start finds both damaged: the node does not start; an answer that was kept for a
// retry, which is told the present state; an op of another node of which no other copy can be reached, where
// deliveries of its space end. A damaged record of the origin or cluster gives the node a new origin, and the
// cluster's name of the configuration.
package loop
