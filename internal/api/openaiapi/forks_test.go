package openaiapi_test

import (
	"slices"
	"strings"
	"sync"
	"testing"
)

// resend asks a question behind a history without ids. It returns the response's id and the longer history.
func (f *fixture) resend(history []object, question string) (string, []object) {
	history = append(slices.Clip(history), says("user", question))
	a := f.ask(history, object{"user": "ann"})
	return a.id(), append(history, withoutIDs(a.said())...)
}

// asksIn checks how many chains have a question as a message of its own.
func (f *fixture) asksIn(question string, want int) {
	f.t.Helper()
	got := 0
	for _, rest := range strings.Split(f.get("sessions").is(200).Body.String(), `"id":"chain_`)[1:] {
		name, _, _ := strings.Cut(rest, `"`)
		if strings.Contains(f.get("sessions/chain_"+name+"/messages").is(200).Body.String(), `:"`+question+`"`) {
			got++
		}
	}
	if got != want {
		f.t.Fatalf("%d chains have %q, want %d", got, question, want)
	}
}

func TestDeletionReachesForks(t *testing.T) {
	f := newFixture(t)
	first, begun := f.resend(nil, "PIN")
	f.resend(begun, "two")
	forked, fork := f.resend(begun, "three")
	f.resend(fork, "four")
	last, _ := f.resend(fork, "five")
	f.resend(nil, "PIN") // equal words in another chat are no copy
	f.chains("", 4)
	f.chains("?label=chain.forked_from="+f.get("sessions?label=user=ann").find("chain.forked_from", "chain_"), 2)
	f.asksIn("PIN", 4)

	f.do("DELETE", "/responses/"+first, nil).is(200)
	f.asksIn("PIN", 1)
	f.asksIn("three", 2)
	f.get("/responses/"+last+"/input_items").is(200, `!"text":"PIN"`, `!said: "PIN".`, `"text":"five"`)

	f.do("DELETE", "/responses/"+forked, nil).is(200)
	f.asksIn("three", 0)
	f.get("/responses/" + last).is(200)
}

func TestDeletionInAForkLeavesTheOriginal(t *testing.T) {
	f := newFixture(t)
	first, begun := f.resend(nil, "one")
	f.resend(begun, "two")
	forked, _ := f.resend(begun, "three")
	f.resend(begun, "four")
	f.asksIn("one", 3)
	f.do("DELETE", "/responses/"+forked, nil).is(200)
	f.asksIn("one", 2)
	f.get("/responses/"+first).is(200, "one")
}

func TestDeletionReachesAForkInProgress(t *testing.T) {
	f := newFixture(t)
	first, begun := f.resend(nil, "PIN")
	f.resend(begun, "two")
	for len(f.asked) > 0 {
		<-f.asked
	}
	resume := f.pause()
	var fork sync.WaitGroup
	var got answer
	fork.Go(func() { got = f.ask(append(begun, says("user", "three")), object{"user": "ann"}) })
	<-f.asked
	f.do("DELETE", "/responses/"+first, nil).is(200)
	resume()
	fork.Wait()
	got.is(200)
	f.asksIn("PIN", 0)
	f.asksIn("three", 1)
}
