package client

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"
)

// A write states its age in Causeway-Age. A node of 0.6.0 reads the age only from parameters of Content-Type, and web
// application firewalls refuse those. So a write has the parameters too only if its node is older than 0.7.0, and a
// request with them has got through to that node.

const (
	agedType    = "application/json; age=" // the value of Causeway-Age follows
	ageFormLife = time.Minute              // after which a node is asked again, since it may have been replaced
)

// ageForm says whether the writes to a node repeat their age in Content-Type.
type ageForm struct {
	inType bool
	asked  time.Time
}

// stateAge adds the age of a write to its request.
func (c *Client) stateAge(r *http.Request, node string, waited age) error {
	if !waited.due(time.Now()) {
		return nil
	}
	inType, err := c.wantsAgeInType(r.Context(), node)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	stated := waited.header(time.Now())
	r.Header.Set("Causeway-Age", stated)
	if kind := r.Header.Get("Content-Type"); inType && (kind == "" || kind == "application/json") {
		r.Header.Set("Content-Type", agedType+stated)
	}
	return nil
}

func (c *Client) wantsAgeInType(ctx context.Context, node string) (bool, error) {
	if known, ok := c.ageForms.Load(node); ok && time.Since(known.(ageForm).asked) < ageFormLife {
		return known.(ageForm).inType, nil
	}
	who, err := c.identify(ctx, node, "")
	if err != nil || who.Node == "" { // an answer that is not the node's is not remembered
		return false, err
	}
	form := ageForm{asked: time.Now()}
	if !who.AgeHeader {
		if who, err = c.identify(ctx, node, agedType+"0; tried=0"); err != nil {
			return false, err
		}
		form.inType = who.Node != ""
	}
	c.ageForms.Store(node, form)
	return form.inType, nil
}

// identity is a part of the answer to GET /v1/identity. It is zero if something else has answered.
type identity struct {
	Node      string `json:"node"`
	AgeHeader bool   `json:"age_header"`
}

// identify asks a node who it is, in a request with this Content-Type. It fails only if there is no answer.
func (c *Client) identify(ctx context.Context, node, contentType string) (identity, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, node+"/v1/identity", nil)
	if err != nil {
		return identity{}, err
	}
	if contentType != "" {
		r.Header.Set("Content-Type", contentType)
	}
	resp, err := c.request(r)
	if err != nil {
		return identity{}, err
	}
	defer func() { _ = resp.Body.Close() }() // everything wanted is read by then
	b, err := io.ReadAll(io.LimitReader(resp.Body, problemBytes))
	var who identity
	if resp.StatusCode != http.StatusOK || json.Unmarshal(b, &who) != nil {
		return identity{}, err
	}
	return who, err
}
