package mcpserver

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"

	"github.com/google/jsonschema-go/jsonschema"
	"github.com/modelcontextprotocol/go-sdk/mcp"
)

// decodeExact decodes JSON and keeps each number as it was written.
func decodeExact(b []byte, into any) error {
	dec := json.NewDecoder(bytes.NewReader(b))
	dec.UseNumber()
	return dec.Decode(into)
}

// addTool does what [mcp.AddTool] does, but keeps numbers exactly. The SDK passes arguments and
// results through float64, which changes an id of 19 digits.
func addTool[In, Out any](s *mcp.Server, t *mcp.Tool, handle mcp.ToolHandlerFor[In, Out]) {
	input := withNullableOptions(schemaOf[In]())
	t.InputSchema = input
	structured := reflect.TypeFor[Out]() != reflect.TypeFor[any]()
	if structured {
		t.OutputSchema = schemaOf[Out]()
	}
	s.AddTool(t, func(ctx context.Context, r *mcp.CallToolRequest) (*mcp.CallToolResult, error) {
		var in In
		if err := readArguments(r.Params.Arguments, input, &in); err != nil {
			return toolError(fmt.Errorf("arguments: %w", err)), nil
		}
		result, out, err := handle(ctx, r, in)
		if err != nil {
			return toolError(err), nil
		}
		if !structured {
			return result, nil
		}
		b, err := json.Marshal(out)
		return &mcp.CallToolResult{StructuredContent: json.RawMessage(b), Content: []mcp.Content{&mcp.TextContent{Text: string(b)}}}, err
	})
}

// toolError is a failure that the model is shown, as opposed to an error of the protocol.
func toolError(err error) *mcp.CallToolResult {
	var result mcp.CallToolResult
	result.SetError(err)
	return &result
}

func schemaOf[T any]() *jsonschema.Schema {
	schema, err := jsonschema.For[T](nil)
	if err != nil {
		panic("mcpserver: want a type that has a schema, have " + err.Error())
	}
	return schema
}

// withNullableOptions lets each optional argument be null. OpenAI's strict mode makes every argument required, so a model has no
// other way to leave one out.
func withNullableOptions(schema *jsonschema.Schema) *jsonschema.Schema {
	for name, property := range schema.Properties {
		if property.Type != "" && !slices.Contains(schema.Required, name) {
			property.Type, property.Types = "", []string{property.Type, "null"}
		}
	}
	return schema
}

// readArguments checks the arguments of a call against the tool's schema, and decodes them.
func readArguments(arguments json.RawMessage, schema *jsonschema.Schema, into any) error {
	if len(arguments) == 0 || string(arguments) == "null" {
		arguments = json.RawMessage("{}")
	}
	var rounded, exact map[string]any
	if err := json.Unmarshal(arguments, &rounded); err != nil {
		return err
	}
	resolved, err := schema.Resolve(nil)
	if err == nil {
		err = resolved.Validate(rounded)
	}
	if err == nil {
		err = decodeExact(arguments, &exact)
	}
	if err != nil {
		return err
	}
	for _, name := range filterArguments {
		if list, isList := exact[name].([]any); exact[name] == "" || isList && len(list) == 0 {
			return fmt.Errorf("%s is empty; give it a value, or else null", name)
		}
	}
	for name, property := range schema.Properties {
		if v, given := rounded[name]; given && (property.Type == "integer" || slices.Contains(property.Types, "integer")) {
			exact[name] = v // a schema takes 5.0 for an integer, and a Go int does not
		}
	}
	b, err := json.Marshal(exact)
	if err != nil {
		return err
	}
	return decodeExact(b, into)
}

// filterArguments select what a tool reads. An empty one is refused, because it would select everything.
var filterArguments = []string{"label", "state", "words", "session", "roles", "from", "until"}
