package main

import (
	"bytes"
	"fmt"
	"strings"
)

const (
	activeSessions  = 256
	historyMessages = 60 // in a session before the load
	pageMessages    = 50
	shortestPage    = 48 // a model view has only whole turns

	// markSign begins the mark in the text of a message, and occurs nowhere else in an answer.
	markSign = '#'
	// proseJSON has the quotes and line ends of real text.
	proseJSON     = `The order left the depot on Monday, and the driver noted \"gate closed\" at the second stop.\nShall I book it again? `
	japaneseProse = "荷物は月曜日に倉庫を出ました。"
)

var longProse = strings.Repeat(proseJSON, payloadBytes/len(proseJSON)+1)

// talk is a session, and what the benchmark knows of it. One client uses it at a time, so every answer can be checked.
type talk struct {
	name   string
	tools  bool // every turn has a tool call and its result
	length int  // messages so far

	varied, japanese, edited, branches bool   // see variedTalks
	callAt                             int    // within variedPeriod
	further                            int    // turns that a varied session has before the load, beyond historyMessages
	authorization                      string // a line of the header, or empty

	text      *corpus  // of the messages; if it is nil, they repeat one sentence
	sequences []uint64 // of the messages, in a stream of NATS
}

func newTalks(prefix string, n int, tools bool) []talk {
	talks := make([]talk, n)
	for i := range talks {
		talks[i] = talk{name: fmt.Sprint(prefix, i), tools: tools}
	}
	return talks
}

// appendMark appends the mark of the latest message.
func (t *talk) appendMark(to []byte) []byte {
	return fmt.Appendf(to, "%c%s-%d ", markSign, t.name, t.length)
}

// In a varied session, five turns have twelve messages, because one of them has a tool call. The system prompt is message 0.
const (
	variedPeriod = 12
	namedAt      = 3 * variedPeriod // the answer that is edited, or to which two questions reply
	namedID      = "named"
	branchAt     = namedAt + variedPeriod + 1 // the second of those questions
)

// variedTalks returns sessions as applications have them. A fifth are in Japanese, a tenth have an edited message, and a
// tenth have two branches, as a cut leaves them.
func variedTalks(n int) []talk {
	talks := newTalks("s", n, false)
	for i := range talks {
		t := &talks[i]
		t.varied, t.callAt, t.japanese, t.edited, t.branches = true, 2+i/10%5*2, i%5 == 0, i%10 == 1, i%10 == 2
	}
	return talks
}

// history is how many messages the session has before the load.
func (t *talk) history() int {
	if !t.varied {
		return historyMessages
	}
	n := historyMessages + 1
	for range t.further {
		n += 2
		if t.calls(n - 1) {
			n += 2
		}
	}
	return n
}

// calls reports whether the message with a number is a tool call.
func (t *talk) calls(number int) bool {
	return t.tools && number%4 == 1 || t.varied && number%variedPeriod == t.callAt
}

// next makes the next message: payloadBytes of JSON in the form of Chat Completions.
func (t *talk) next() []byte {
	m := make([]byte, 0, payloadBytes)
	switch {
	case t.varied && t.length == 0:
		m = append(m, `{"role":"system"`...)
	case t.calls(t.length):
		m = fmt.Appendf(m, `{"role":"assistant","tool_calls":[{"id":"call_%d","type":"function",`+
			`"function":{"name":"find","arguments":"{\"order\":7}"}}]`, t.length)
	case t.calls(t.length - 1):
		m = fmt.Appendf(m, `{"role":"tool","tool_call_id":"call_%d"`, t.length-1)
	case t.varied == (t.length%2 == 1):
		m = append(m, `{"role":"user"`...)
	default:
		m = append(m, `{"role":"assistant"`...)
	}
	switch {
	case (t.edited || t.branches) && t.length == namedAt:
		m = append(m, `,"id":"`+namedID+`"`...)
	case t.branches && t.length == branchAt:
		m = append(m, `,"parent":"`+namedID+`"`...)
	}
	t.length++
	m = t.appendMark(append(m, `,"content":"`...))
	if t.text != nil {
		return append(t.text.appendNext(m, payloadBytes-len(m)-len(`"}`)), `"}`...)
	}
	const end = `n"}` // the letter completes an escape that was cut
	for t.japanese && len(m)+len(japaneseProse)+len(end) <= payloadBytes {
		m = append(m, japaneseProse...)
	}
	return append(append(m, longProse[:payloadBytes-len(m)-len(end)]...), end...)
}

// check fails unless an answer with so many messages is a full page whose latest message is the one written last.
// That message is the last one in text.
func (t *talk) check(messages int, text []byte) error {
	least := shortestPage
	if t.varied {
		least-- // a turn of four messages may not have fitted beside the system prompt
	}
	if messages < least || messages > pageMessages {
		return fmt.Errorf("a page of %s has %d messages, want %d to %d", t.name, messages, least, pageMessages)
	}
	last := text[max(0, bytes.LastIndexByte(text, markSign)):]
	if want := t.appendMark(nil); !bytes.HasPrefix(last, want) {
		return fmt.Errorf("a page of %s ends with %.30q, want %q", t.name, last, want)
	}
	return nil
}

// talker is one connection to a system that stores sessions. Its methods check the answers.
type talker interface {
	begin(t *talk) error        // makes the session, with historyMessages
	write(t *talk, n int) error // appends n messages durably, in one round trip
	read(t *talk) error         // gets the last pageMessages
	ask(t *talk) error          // is a write of one message and a read, in one round trip
	Close() error
}

// step is what a load repeats and counts.
type step func(talker, *talk) error

// takeTurn stores a question, reads the history for the model, and stores the answer.
func takeTurn(c talker, t *talk) error {
	if err := c.write(t, 1); err != nil {
		return err
	}
	if err := c.read(t); err != nil {
		return err
	}
	return answer(c, t)
}

// takeShortTurn is [takeTurn] in two round trips.
func takeShortTurn(c talker, t *talk) error {
	if err := c.ask(t); err != nil {
		return err
	}
	return answer(c, t)
}

func answer(c talker, t *talk) error {
	if t.calls(t.length) {
		return c.write(t, 3) // the call, its result and the answer
	}
	return c.write(t, 1)
}

func appending(n int) step { return func(c talker, t *talk) error { return c.write(t, n) } }
