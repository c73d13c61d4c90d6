package openaiapi

import (
	"cmp"
	"context"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/service"
)

func (e *Endpoint) createEmbeddings(c *Call) error {
	service.Committed(c.ctx())
	if err := c.Allowance.Reserve(len(c.Body)); err != nil {
		return err
	}
	f, err := readObject(c.Body) // the input may have a number for each token, and is not taken apart
	if err != nil {
		return err
	}
	known := []string{"model", "input", "dimensions", "encoding_format"}
	for _, name := range responses.PrivacyFields() {
		if responses.IsBinding(name, f[name]) {
			known = append(known, name)
		}
	}
	c.keepOnly(f, known...)
	c.takeModelFromPath(f)
	model := f.text("model")
	delete(f, "model")
	if model == "" {
		return invalid("model", "the name of a model")
	}
	if kind := kindOf(f["input"]); kind != aString && kind != anArray {
		return invalid("input", aString+" or "+anArray)
	}
	if err := service.Check(c.ctx(), service.Ask{Model: model, Instructs: responses.NeedsBackend(f)}); err != nil {
		return err
	}
	if err := e.meterOf(c).admit(modelapi.Tokens(len(c.Body))); err != nil {
		return err
	}
	ctx, stop := c.untilRevoked()
	defer stop()
	answer, err := e.o.Models.Embed(ctx, modelserver.Request{Model: model, Space: c.space(), Pinned: e.o.Pinned(c.space()),
		Fields: f, Reserve: c.Allowance.Reserve})
	if err = cmp.Or(context.Cause(ctx), err); err != nil {
		return err
	}
	return c.reply(answer)
}
