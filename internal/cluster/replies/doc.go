// Package replies carries an answer over NATS that may be larger than one message, such as a list of all nodes.
//
// An asker says that it takes parts by ending its reply subject in [Suffix]; [Request] does that. [Send] answers with one
// plain message whenever that fits. A larger answer goes out in numbered parts, which a
// [Joiner] puts together.
//
// If an answer cannot be sent, the asker gets an empty message with the reason in a header, and does not wait for its timeout.
//
// Parts are sent without flow control, and none is sent again. A list that grows with the history needs pages instead.
//
// [IsWrongSequence] reads the error code in JetStream's reply to a publication.
package replies
