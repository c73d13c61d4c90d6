package openaiapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// applyConfigurationUpdates moves what the items of the type configuration_update say into the fields of their request, where
// every server takes it. The items are not stored, so an update lasts only as long as the client resends it.
func applyConfigurationUpdates(f fields) error {
	const kind = "configuration_update"
	if !bytes.Contains(f["input"], []byte(kind)) {
		return nil
	}
	items, isList := modelapi.Elements(f["input"])
	if !isList {
		return nil
	}
	var rest []json.RawMessage
	for i, raw := range items {
		item := fieldsOf(raw).withoutNulls()
		if item.text("type") != kind {
			rest = append(rest, raw)
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(item)) {
			switch name {
			case "type", "id":
			case "reasoning", "text":
				merged := fields{}
				maps.Copy(merged, fieldsOf(f[name]))
				maps.Copy(merged, fieldsOf(item[name]).withoutNulls())
				f[name] = encode(merged)
			case "tools":
				f[name] = updatedTools(f[name], fieldsOf(item[name]).withoutNulls())
			default:
				return unsupported(fmt.Sprintf("input[%d].%s", i, name))
			}
		}
	}
	f["input"] = encode(append([]json.RawMessage{}, rest...))
	return nil
}

// updatedTools returns a list of tools after an update, which has the member replace, or add and remove.
func updatedTools(list json.RawMessage, update fields) json.RawMessage {
	if update["replace"] != nil {
		return update["replace"]
	}
	tools, _ := modelapi.Elements(list)
	added, _ := modelapi.Elements(update["add"])
	removed, _ := modelapi.Elements(update["remove"])
	tools = slices.DeleteFunc(tools, func(tool json.RawMessage) bool {
		return slices.ContainsFunc(slices.Concat(removed, added), func(other json.RawMessage) bool {
			a, b := fieldsOf(tool), fieldsOf(other)
			return a.text("name") == b.text("name") && (a.text("name") != "" || a.text("type") == b.text("type"))
		})
	})
	return encode(slices.Concat([]json.RawMessage{}, tools, added))
}
