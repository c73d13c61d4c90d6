package client

import (
	"context"
	"errors"
	"net/http"
	"time"
)

// ageForm is a way to state the age of a write. A write goes on to the next form when one is refused.
type ageForm int

const (
	// inHeader is Causeway-Age. An older node would ignore that header and store a late copy, so the write also accepts
	// only agedAnswer, which such a node refuses with 406.
	inHeader ageForm = iota
	// inType is parameters of Content-Type. Nodes of 0.6.0 read only those, and web application firewalls refuse them.
	inType
	nowhere
)

const (
	agedAnswer  = "application/vnd.causeway.aged+json"
	ageFormLife = time.Minute // after which a node gets the first form again, since it may have been upgraded
)

// knownForm is the form in which a node has taken a write, after it had refused the first one.
type knownForm struct {
	form  ageForm
	since time.Time
}

func (f ageForm) headers(stated string) map[string]string {
	switch f {
	case inHeader:
		return map[string]string{"Causeway-Age": stated, "Accept": agedAnswer}
	case inType:
		return map[string]string{"Content-Type": "application/json; age=" + stated}
	case nowhere:
	}
	return nil
}

// refusedBy reports whether the error of an attempt may be about the form.
func (f ageForm) refusedBy(err error) bool {
	if f == inHeader {
		return refusedWith(err, http.StatusNotAcceptable)
	}
	p, answered := errors.AsType[*Problem](err)
	return f == inType && answered && p.onTheWay()
}

// once makes one attempt, in the first form that is not refused. patience is as for [Client.send].
func (c *Client) once(ctx context.Context, node string, call *Call, patience time.Duration) (*reply, error) {
	if !call.age.due(time.Now()) || call.headers["Content-Type"] != "" {
		return c.exchange(ctx, node, call, patience)
	}
	first := inHeader
	if known, ok := c.ageForms.Load(node); ok && time.Since(known.(knownForm).since) < ageFormLife {
		first = known.(knownForm).form
	}
	for form := first; ; form++ {
		aged := *call
		aged.ageHeaders = form.headers(call.age.header(time.Now()))
		got, err := c.exchange(ctx, node, &aged, patience)
		if form.refusedBy(err) {
			continue
		}
		if err == nil && form != first {
			c.ageForms.Store(node, knownForm{form, time.Now()})
		}
		return got, err
	}
}
