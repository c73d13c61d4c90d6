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
	proseJSON = `The order left the depot on Monday, and the driver noted \"gate closed\" at the second stop.\nShall I book it again? `
)

var longProse = strings.Repeat(proseJSON, payloadBytes/len(proseJSON)+1)

// talk is a session, and what the benchmark knows of it. One client uses it at a time, so every answer can be checked.
type talk struct {
	name   string
	tools  bool // every turn has a tool call and its result
	length int  // messages so far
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

// next makes the next message: payloadBytes of JSON in the form of Chat Completions.
func (t *talk) next() []byte {
	m := make([]byte, 0, payloadBytes)
	switch {
	case t.tools && t.length%4 == 1:
		m = fmt.Appendf(m, `{"role":"assistant","tool_calls":[{"id":"call_%d","type":"function",`+
			`"function":{"name":"find","arguments":"{\"order\":7}"}}]`, t.length/4)
	case t.tools && t.length%4 == 2:
		m = fmt.Appendf(m, `{"role":"tool","tool_call_id":"call_%d"`, t.length/4)
	case t.length%2 == 0:
		m = append(m, `{"role":"user"`...)
	default:
		m = append(m, `{"role":"assistant"`...)
	}
	t.length++
	m = t.appendMark(append(m, `,"content":"`...))
	const end = `n"}` // the letter completes an escape that was cut
	return append(append(m, longProse[:payloadBytes-len(m)-len(end)]...), end...)
}

// check fails unless an answer with so many messages is a full page whose latest message is the one written last.
// That message is the last one in text.
func (t *talk) check(messages int, text []byte) error {
	if messages < shortestPage || messages > pageMessages {
		return fmt.Errorf("a page of %s has %d messages, want %d to %d", t.name, messages, shortestPage, pageMessages)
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
	return c.write(t, 1)
}

func appending(n int) step { return func(c talker, t *talk) error { return c.write(t, n) } }
