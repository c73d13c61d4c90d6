// Package writes carries out the commands of clients. It commits them, and waits until they have the requested
// durability. The [Breaker] ends that wait at once while the core does not answer. The package also stores the first
// answer under an idempotency key, so that a retry gets the same answer; see [KeepAnswer].
//
// To read the code, start at [Write.Do]. A write is plain, blocking code, and its [Host] does all IO and all waiting.
package writes
