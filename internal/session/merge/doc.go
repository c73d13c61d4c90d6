// Package merge applies ops to the stored records of a session. [Ready] reports whether the causes of an op are applied, and
// [Apply] applies the op. The result depends only on the set of applied ops, not on their order of arrival. [Purge] removes
// the content of an erased session, and [Rebuild] computes a session's records again from its ops. Package spec says what
// the result must be, and a change of a rule begins there.
//
// When a client retries a request at several nodes, the ops of all tries count as one write, dated by the first. A writer that
// has seen one of these ops has seen all. The ops stay as they are, because feeds never change; see repeat.go. Applying such
// an op reads the ops that the first try had not seen, so n retries within one partition cost n² reads. An op that repeats
// nothing reads no other op.
package merge
