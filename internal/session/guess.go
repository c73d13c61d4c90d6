package session

import (
	"cmp"
	"crypto/sha256"
)

// RefuseGuess keeps a client from testing guesses of redacted content that somebody else has written. The digest of
// that request outlasts the redaction, so that its author's retry is recognised. A request of another subject under the
// same idempotency key gets a digest that never matches.
func (rd *Source) RefuseGuess(cmd *Command) error {
	if cmd.Key == "" || cmd.Subject == "" || rd.Head == nil || !rd.Head.HasEdits {
		return nil
	}
	for _, key := range IdempotencyKeys(cmd) {
		known, err := rd.commandsOfUse(key, 0)
		if err != nil {
			return err
		}
		foreign, err := rd.redactedOfOthers(known, cmd.Subject)
		if err != nil {
			return err
		}
		if foreign {
			sum := sha256.Sum256([]byte(string(cmd.Request[:]) + cmd.Subject))
			cmd.Request = Digest(sum[:])
			return nil
		}
	}
	return nil
}

// redactedOfOthers reports whether none of the commands is the subject's, and one of them is redacted. That is
// not known if an op is removed, because the op then loses the name of its author.
func (rd *Source) redactedOfOthers(commands []KeyedCommand, subject string) (redacted bool, _ error) {
	for _, c := range commands {
		for i := range c.Count { // none in a stub, which has no digests
			op, _, err := OutlineAt(rd.Reader, rd.Space, c.DotAt(i))
			if err != nil || cmp.Or(op.Subject, op.Actor) == subject {
				return false, err
			}
			fate, err := rd.FateOf(&op)
			if err != nil {
				return false, err
			}
			if fate == Removed {
				return false, nil
			}
			redacted = redacted || fate == Blanked
		}
	}
	return redacted, nil
}
