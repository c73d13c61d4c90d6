package responses

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
)

// toolKind says what a function that a server of Chat Completions calls is for the client.
type toolKind struct {
	name, namespace string
	custom          bool // it takes free text, which the server passes as the argument "input"
}

const customParameters = `{"type":"object","properties":{"input":{"type":"string"}},"required":["input"]}`

// translateTools gives a server of Chat Completions each tool as a plain function, which is the form that all of them know.
func (r *Request) translateTools(tools, choice json.RawMessage) error {
	r.tools = map[string]toolKind{}
	functions, err := r.functions(tools, "tools", "")
	if err != nil {
		return err
	}
	named := func(tool json.RawMessage, function Fields) bool {
		f, kind := members(tool), r.tools[text(function["name"])]
		return text(f["name"]) == kind.name && (f["namespace"] == nil || text(f["namespace"]) == kind.namespace)
	}
	switch f := members(choice); {
	case text(f["type"]) == "allowed_tools":
		allowed := elements(f["tools"])
		functions = slices.DeleteFunc(functions, func(function Fields) bool {
			return !slices.ContainsFunc(allowed, func(tool json.RawMessage) bool { return named(tool, function) })
		})
		choice = f["mode"]
	case f != nil:
		i := slices.IndexFunc(functions, func(function Fields) bool { return named(choice, function) })
		if i < 0 {
			return &FieldError{"tool_choice", "names none of the tools"}
		}
		choice = encode(object{"type": "function", "function": object{"name": functions[i]["name"]}})
		if !r.hasResponses { // llama.cpp takes only a string, and reads a named tool as auto
			functions, choice = functions[i:i+1], encode("required")
			r.hint("", "parallel_tool_calls", encode(false)) // a named tool is called once
		}
	case !absent(choice) && !slices.Contains([]string{"auto", "none", "required"}, text(choice)):
		return notInChat("tool_choice")
	}
	if len(functions) == 0 {
		if text(choice) == "required" {
			return &FieldError{"tool_choice", "needs tools"}
		}
		return nil
	}
	list := make([]object, len(functions))
	for i, function := range functions {
		list[i] = object{"type": "function", "function": function}
	}
	if r.binding["tools"] = list; !absent(choice) {
		r.binding["tool_choice"] = choice
	}
	return nil
}

// functions translates the tools of the request, or those of a namespace.
func (r *Request) functions(tools json.RawMessage, field, namespace string) (list []Fields, err error) {
	for i, tool := range elements(tools) {
		f, path := members(tool), fmt.Sprintf("%s[%d].", field, i)
		kind, name := text(f["type"]), text(f["name"])
		switch {
		case kind == "namespace":
			inner, err := r.functions(f["tools"], path+"tools", name)
			if err != nil {
				return nil, err
			}
			list = append(list, inner...)
			continue
		case kind == "tool_search": // the server gets all tools at once
			continue
		case kind != "function" && kind != "custom":
			return nil, notInChat(path + "type")
		case name == "":
			return nil, &FieldError{path + "name", "is required"}
		case kind == "custom":
			f["parameters"] = json.RawMessage(customParameters)
			if grammar := text(members(f["format"])["definition"]); grammar != "" {
				f["description"] = encode(text(f["description"]) + "\nThe input must follow this grammar:\n" + grammar)
			}
		}
		if _, taken := r.tools[name]; taken {
			f["name"] = encode(namespace + "__" + name)
		}
		r.tools[text(f["name"])] = toolKind{name, namespace, kind == "custom"}
		delete(f, "type")
		for _, member := range slices.Sorted(maps.Keys(f)) {
			if !slices.Contains([]string{"name", "description", "parameters", "strict"}, member) {
				r.Ignored = append(r.Ignored, "tools."+member)
				delete(f, member)
			}
		}
		list = append(list, f)
	}
	return list, nil
}

// ChatTools returns the tools of a response in the form of Chat Completions, without those that have no such form.
func ChatTools(tools json.RawMessage) (list []json.RawMessage) {
	r := Request{tools: map[string]toolKind{}}
	for _, tool := range elements(tools) {
		functions, err := r.functions(encode([]json.RawMessage{tool}), "tools", "")
		if err != nil { // a tool that is built into the model's server
			continue
		}
		for _, function := range functions {
			list = append(list, encode(object{"type": "function", "function": function}))
		}
	}
	return list
}
