package modelserver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/run/telemetry"
)

// Embed passes a request for embeddings on, and returns the server's answer. Vectors of two models cannot be compared, so
// it falls back only to servers with the same model as the first one. The errors are those of [Pool.Respond].
func (p *Pool) Embed(ctx context.Context, r Request) (json.RawMessage, error) {
	var model string
	var up, down []*server
	for _, s := range p.serving(r.Space, false) { // pinning a space must not change its model
		if s.name != r.Model {
			continue
		}
		model = cmp.Or(model, s.Model)
		switch {
		case s.Model != model || !s.serves(r.Space, r.Pinned):
		case p.isDown(s):
			down = append(down, s)
		default:
			up = append(up, s)
		}
	}
	if len(up)+len(down) == 0 {
		return nil, ErrUnknownModel
	}
	none := &UnavailableError{}
	for _, s := range slices.Concat(up, down) {
		now := time.Now()
		c := &candidate{server: s, begun: now, sent: now}
		answer, err := p.embed(ctx, s, &r)
		p.measure(ctx, telemetry.Embeddings, &r, c, &responses.Answer{Usage: answer.usage}, err)
		why, failed := errors.AsType[failure](err)
		if err == nil {
			p.answered(c)
		}
		if !failed {
			return answer.body, err
		}
		none.add(why)
		if why.status == 0 { // a status may mean only that this is no model for embeddings
			p.failed(s, why)
		}
	}
	return nil, none
}

// embeddings is the answer of a server, and its member usage.
type embeddings struct{ body, usage json.RawMessage }

func (p *Pool) embed(ctx context.Context, s *server, r *Request) (answer embeddings, err error) {
	fields := map[string]any{"model": s.Model}
	for name, value := range r.Fields {
		fields[name] = value
	}
	for name, value := range s.Fields {
		if value == nil {
			delete(fields, name)
		} else {
			fields[name] = value
		}
	}
	wishes, err := responses.PrivacyWishes(r.Fields, s.fixed)
	if err != nil && !s.freeFallback() {
		return answer, err
	}
	for name, value := range wishes {
		fields[name] = value
	}
	body, err := json.Marshal(fields)
	if err != nil {
		return answer, fmt.Errorf("encode the request to the model server: %w", err)
	}
	err = p.post(ctx, &exchange{server: s, reserve: r.Reserve}, "embeddings", body, func(from io.Reader) (err error) {
		if answer.body, err = io.ReadAll(io.LimitReader(from, MaxAnswerBytes)); err != nil {
			return err
		}
		var list struct {
			Data  []struct{}
			Usage json.RawMessage
		}
		if json.Unmarshal(answer.body, &list) != nil || list.Data == nil {
			return fmt.Errorf("the answer is no list of embeddings of at most %d bytes", MaxAnswerBytes)
		}
		answer.usage = list.Usage
		return nil
	})
	return answer, err
}
