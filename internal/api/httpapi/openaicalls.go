package httpapi

import (
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/api/openaiapi"
)

// openaiCalls describes the routes of the OpenAI endpoint. [api.mountOpenAI] serves them.
func openaiCalls() (calls []route.Route) {
	details := openaiDetails()
	for _, served := range (&openaiapi.Endpoint{}).Routes() {
		rt := details[served.Name]
		rt.Method, rt.Path, rt.Name, rt.Status = served.Method, openaiPath+served.Path, "openai-"+served.Name, http.StatusOK
		if rt.Method == http.MethodGet {
			rt.Scope = access.ToSearch
		} else if rt.Scope == 0 {
			rt.Scope = access.ToOpen
		}
		calls = append(calls, rt)
	}
	return calls
}

// openaiDetails returns what only the description knows of each route, by the route's name.
func openaiDetails() map[string]route.Route {
	include, page := []string{"include"}, []string{"after", "limit", "order", "include"}
	turn := []string{route.HeaderSession, route.HeaderUser, route.HeaderHistory, route.HeaderTask, parse.HeaderKey, parse.HeaderActor, route.HeaderRetries}
	labelled := []string{route.HeaderUser, parse.HeaderKey, parse.HeaderActor}
	actor, keyed := []string{parse.HeaderActor}, []string{parse.HeaderKey, parse.HeaderActor}
	return map[string]route.Route{
		"list-models":         {Summary: "List the models that the token may call in the space"},
		"get-model":           {Summary: "Show a model that the token may call in the space"},
		"create-conversation": {Summary: "Open a session as a conversation", Headers: labelled, Body: openAIConversation{}},
		"get-conversation":    {Summary: "Show a session as a conversation"},
		"update-conversation": {Summary: "Replace the labels of a conversation", Headers: keyed, Body: openAIMetadata{}},
		"delete-conversation": {Summary: "Erase a conversation", Headers: actor, Scope: access.ToErase},
		"list-items":          {Summary: "List the messages of a conversation as items", Query: page},
		"create-items":        {Summary: "Append items to a conversation", Query: include, Headers: labelled, Body: openAIItems{}},
		"get-item":            {Summary: "Show one item", Query: include},
		"delete-item":         {Summary: "Redact the message of an item", Headers: actor},
		"create-response": {Summary: "Ask a model, and store the turn",
			Headers: turn, Body: openAIResponseRequest{}},
		"get-response":     {Summary: "Show a response, or resume its stream", Query: []string{"stream", "starting_after", "include"}},
		"delete-response":  {Summary: "Redact the messages of a response", Headers: actor},
		"list-input-items": {Summary: "List the input of a response, without the history", Query: page},
		"cancel-response":  {Summary: "Cancel a response; only at the node that runs it"},
		"compact-response": {Summary: "Have a model shorten a history; nothing is stored", Body: openAICompactRequest{}},
		"create-chat-completion": {Summary: "Ask a model by Chat Completions; the turn is stored only with Causeway-Session",
			Headers: turn, Body: openAIChatRequest{}},
		"create-embeddings": {Summary: "Ask a model for embeddings; nothing is stored", Body: openAIEmbeddingsRequest{}},
	}
}

// The types below only describe the binding fields of bodies; package openaiapi reads them.
type (
	openAIConversation struct {
		Items    []map[string]any  `json:"items,omitempty"`
		Metadata map[string]string `json:"metadata,omitempty" doc:"the labels of the session"`
	}
	openAIMetadata struct {
		Metadata map[string]string `json:"metadata" doc:"replaces all labels, but keeps user"`
	}
	openAIItems struct {
		Items []map[string]any `json:"items"`
	}
	openAIResponseRequest struct {
		Model              string            `json:"model"`
		Input              any               `json:"input,omitempty" doc:"a string, or an array of items"`
		Instructions       string            `json:"instructions,omitempty"`
		Conversation       any               `json:"conversation,omitempty" doc:"the name of a session, or an object with that id"`
		PreviousResponseID string            `json:"previous_response_id,omitempty" doc:"not with conversation"`
		Tools              []map[string]any  `json:"tools,omitempty" doc:"only tools that the client runs"`
		ToolChoice         any               `json:"tool_choice,omitempty"`
		Text               map[string]any    `json:"text,omitempty" doc:"its format is binding"`
		MaxOutputTokens    int               `json:"max_output_tokens,omitempty"`
		Stop               any               `json:"stop,omitempty" doc:"a string, or an array of strings; the answer ends before the first"`
		ParallelToolCalls  bool              `json:"parallel_tool_calls,omitempty" default:"true"`
		Truncation         string            `json:"truncation,omitempty" enum:"auto,disabled"`
		Stream             bool              `json:"stream,omitempty"`
		Background         bool              `json:"background,omitempty"`
		Store              bool              `json:"store,omitempty" default:"true"`
		Metadata           map[string]string `json:"metadata,omitempty" doc:"without a conversation: labels of the session"`
		SafetyIdentifier   string            `json:"safety_identifier,omitempty" doc:"without a conversation: the label user"`
		User               string            `json:"user,omitempty" doc:"in place of safety_identifier"`
	}
	openAICompactRequest struct {
		Model              string `json:"model"`
		Input              any    `json:"input,omitempty" doc:"a string, or an array of items"`
		PreviousResponseID string `json:"previous_response_id,omitempty"`
	}
	openAIChatRequest struct {
		Model               string           `json:"model"`
		Messages            []map[string]any `json:"messages"`
		Tools               []map[string]any `json:"tools,omitempty" doc:"only tools that the client runs"`
		ToolChoice          any              `json:"tool_choice,omitempty"`
		ResponseFormat      map[string]any   `json:"response_format,omitempty"`
		MaxCompletionTokens int              `json:"max_completion_tokens,omitempty"`
		MaxTokens           int              `json:"max_tokens,omitempty" doc:"in place of max_completion_tokens"`
		Stream              bool             `json:"stream,omitempty"`
	}
	openAIEmbeddingsRequest struct {
		Model          string `json:"model"`
		Input          any    `json:"input" doc:"a string or an array"`
		Dimensions     int    `json:"dimensions,omitempty"`
		EncodingFormat string `json:"encoding_format,omitempty" enum:"float,base64"`
	}
)
