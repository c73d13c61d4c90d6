// Package neighbours syncs the edges of one site with each other, without the core. [Sync] runs the exchange, and
// [Messages] makes and reads its questions and answers.
//
// An edge pulls from its neighbours, and nobody pushes. A question shows what the asker holds, so neither side needs
// state to survive a lost answer or a restart. Neighbours write on top of what they got, so feeds must not fork between
// them. That is one reason why each process takes a new origin.
package neighbours
