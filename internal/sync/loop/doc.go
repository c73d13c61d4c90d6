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
//     other core nodes and neighbours are its work too. [Uplink.Visit] holds a request until its space or session is here.
//   - [Delivery], at core nodes, gives those who are attached what they lack. [StreamReader] puts the messages of one
//     stream in order, [Stream] takes them into the store, and [Packer] puts frames of many edges on a stream together.
//   - [Repairs] mends damaged records, and [Seeker] asks for ops that their authors have given up.
//   - [Sweep] expires, purges and forgets sessions.
//   - [Files] brings files to a core node; [Fetch] gets one from there.
//   - [Start] begins a run over what the store holds; [Write] carries out a client's command.
//   - [Breaker] decides whether a write waits for the core; [Arbiter], at core nodes, decides who runs a tool call.
package loop
