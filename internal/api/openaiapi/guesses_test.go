package openaiapi_test

import "testing"

// After a question was removed, a request under its key gets one answer for the right question and for a wrong guess.
func TestKeyedRetryConfirmsNoGuess(t *testing.T) {
	f := newFixture(t)
	headers := []string{"Causeway-Session", "s", "Idempotency-Key", "k"}
	first := f.ask("4711", nil, headers...).is(200).id()
	f.ask("9035", nil, headers...).is(400, "idempotency_key_reused")
	f.redact("s", "4711")
	for _, guess := range []string{"9035", "4711"} {
		f.ask(guess, nil, headers...).is(200, first)
	}
	f.shows("s", "A")

	f.do("POST", "sessions/s/clear", object{}).is(200)
	for _, guess := range []string{"9035", "4711"} {
		f.ask(guess, nil, headers...).is(400, "idempotency_key_reused")
	}
	f.shows("s", "")
}
