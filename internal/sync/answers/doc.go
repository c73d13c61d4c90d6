// Package answers stores the first answer under an idempotency key, so that a retry gets the same answer.
package answers
