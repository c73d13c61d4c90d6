package feed

import (
	"crypto/tls"
	"errors"
	"net"
	"time"
)

// failure is an error of a sink, with what the sink knows about its cause. The sinks only classify;
// [retries.after] decides what the feed does.
type failure struct {
	error
	lasting bool // sending the same again will not help until somebody changes something
	smaller hope
	wait    time.Duration // how long the receiver asked the feed to wait
	taken   int           // how many changes at the start of the batch were taken before the error
}

func (f failure) Unwrap() error { return f.error }

// hope says whether a smaller batch could succeed.
type hope uint8

const (
	noHelp   hope = iota // the failure has nothing to do with the batch
	mayHelp              // some receivers fail like this when a batch is too large, or because of one change in it
	willHelp             // the batch was too large, or took too long
)

// tooLarge is the failure of a batch that exceeds a limit of the receiver.
func tooLarge(err error) failure { return failure{error: err, lasting: true, smaller: willHelp} }

// failureOf returns what is known about an error of a sink. An error that the sink has not classified is a passing one.
func failureOf(err error) failure {
	f, ok := errors.AsType[failure](err)
	if !ok {
		f.error = err
	}
	return f
}

// refusedTLS reports whether one side of a TLS connection has rejected the other.
func refusedTLS(err error) bool {
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	_, notTLS := errors.AsType[tls.RecordHeaderError](err)
	op, ok := errors.AsType[*net.OpError](err)
	// crypto/tls has no exported type for an alert that it receives.
	alert := ok && op.Op == "remote error" && op.Err.Error() != "tls: internal error"
	return untrusted || notTLS || alert
}

const (
	firstPause   = 100 * time.Millisecond
	longestPause = 30 * time.Second
	longestAsked = 10 * time.Minute // bounds the wait that a receiver can ask for

	// A refusal is believed when it has come this often, which takes about 3 s: a receiver that
	// is being deployed may answer 404 for a moment.
	refusalsToGiveUp = 6
	// A batch is sent this often unchanged before the feed suspects the batch itself.
	failuresToSplit = 4
)

// step is what the feed does after a failure.
type step uint8

const (
	repeat step = iota // send the same batch after a pause
	split              // send a smaller batch at once
	giveUp             // end the feed
)

// retries counts the failures since the sink last took a batch.
type retries struct {
	failures int // that were followed by a pause
	suspect  int // of these, the ones with which a smaller batch may help
	refusals int // of these, the lasting ones, since the last split
}

// after decides what to do when a batch of n changes has failed.
func (r *retries) after(f failure, n int) (step, time.Duration) {
	if n > 1 && (f.smaller == willHelp || f.smaller == mayHelp && r.suspect+1 >= failuresToSplit) {
		r.refusals = 0
		return split, 0
	}
	r.failures++
	if f.smaller != noHelp {
		r.suspect++
	}
	if f.lasting {
		if r.refusals++; r.refusals >= refusalsToGiveUp {
			return giveUp, 0
		}
		return repeat, backoff(r.refusals)
	}
	return repeat, max(backoff(r.failures), min(f.wait, longestAsked))
}

// backoff returns the pause after the nth failure in a row.
func backoff(n int) time.Duration { return min(firstPause<<min(n-1, 16), longestPause) }

const (
	batchBytes = 900 << 10 // fits the default limits of nginx and Kafka
	growAfter  = 32        // batches taken in a row, after which twice the size is tried
)

// batches cuts pages into batches of a size that the sink takes. The zero value is ready.
type batches struct {
	limit  int // in bytes; 0 stands for batchBytes
	streak int // batches taken since the limit changed
}

// next returns the batch at the start of the list. It has at least one change, however large.
func (b *batches) next(list []Change) []Change {
	if b.limit == 0 {
		b.limit = batchBytes
	}
	size := 0
	for i, c := range list {
		if size += len(c.JSON); size > b.limit && i > 0 {
			return list[:i]
		}
	}
	return list
}

// halve lowers the limit to half of a batch that failed.
func (b *batches) halve(failed []Change) {
	size := 0
	for _, c := range failed {
		size += len(c.JSON)
	}
	b.limit, b.streak = max(size/2, 1), 0
}

// taken raises the limit again in time, since the receiver may have been slow only for a while.
func (b *batches) taken() {
	if b.streak++; b.streak >= growAfter {
		b.limit, b.streak = min(2*b.limit, batchBytes), 0
	}
}
