package openaiapi

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/service"
)

// callableModels returns the names of the models that the client may call in its space.
func (e *Endpoint) callableModels(c *Call) []string {
	return slices.DeleteFunc(e.o.Models.Models(c.space(), e.o.Pinned(c.space())), func(name string) bool {
		return service.Check(c.ctx(), service.Ask{Model: name}) != nil
	})
}

func modelObject(name string) object {
	return object{"id": name, "object": "model", "created": 0, "owned_by": "causeway"}
}

func (e *Endpoint) listModels(c *Call) error {
	models := []object{}
	for _, name := range e.callableModels(c) {
		models = append(models, modelObject(name))
	}
	return c.reply(object{"object": "list", "data": models})
}

func (e *Endpoint) getModel(c *Call) error {
	name := c.R.PathValue("model")
	if !slices.Contains(e.callableModels(c), name) {
		return modelserver.ErrUnknownModel
	}
	return c.reply(modelObject(name))
}

// takeModelFromPath sets the model of a request whose path names one, as the paths of Azure's clients do.
func (c *Call) takeModelFromPath(f fields) {
	if name := c.R.PathValue("model"); name != "" {
		f["model"] = encode(name)
	}
}
