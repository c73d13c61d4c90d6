// Package sdk runs OpenAI's Go SDK against the nodes that ../openai_test.go starts.
package sdk

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/openai/openai-go/v3"
	"github.com/openai/openai-go/v3/conversations"
	"github.com/openai/openai-go/v3/option"
	"github.com/openai/openai-go/v3/responses"
)

func TestToolsAndStreaming(t *testing.T) {
	edges := strings.Fields(os.Getenv("CAUSEWAY_EDGES"))
	if len(edges) == 0 {
		t.Fatal("CAUSEWAY_EDGES is not set: run make integrations")
	}
	client := openai.NewClient(option.WithBaseURL(edges[0]+"/v1/spaces/default/openai"),
		option.WithAPIKey(os.Getenv("CAUSEWAY_TOKEN")), option.WithMaxRetries(0))
	for _, model := range []string{"chat", "responses"} {
		t.Run(model, func(t *testing.T) { talk(t, client, model) })
	}
}

func talk(t *testing.T, client openai.Client, model string) {
	conversation, err := client.Conversations.New(t.Context(), conversations.ConversationNewParams{})
	if err != nil {
		t.Fatal(err)
	}
	ask := responses.ResponseNewParams{
		Model:        model,
		Conversation: responses.ResponseNewParamsConversationUnion{OfString: openai.String(conversation.ID)},
		Input:        responses.ResponseNewParamsInputUnion{OfString: openai.String("Any kettles?")},
		Tools:        []responses.ToolUnionParam{responses.ToolParamOfFunction("stock", map[string]any{"type": "object"}, false)},
	}
	first, err := client.Responses.New(t.Context(), ask)
	if err != nil || len(first.Output) != 1 || first.Output[0].Name != "stock" {
		t.Fatalf("want a call of stock, got %+v, %v", first, err)
	}
	result := responses.ResponseInputItemFunctionCallOutputParam{CallID: openai.String(first.Output[0].CallID)}
	result.Output.OfString = openai.String("seven left")
	ask.Input = responses.ResponseNewParamsInputUnion{OfInputItemList: responses.ResponseInputParam{{OfFunctionCallOutput: &result}}}
	stream := client.Responses.NewStreaming(t.Context(), ask)
	defer stream.Close()
	var streamed, whole string
	for stream.Next() {
		switch event := stream.Current().AsAny().(type) {
		case responses.ResponseTextDeltaEvent:
			streamed += event.Delta
		case responses.ResponseCompletedEvent:
			whole = event.Response.OutputText()
		}
	}
	if stream.Err() != nil || streamed != whole || !strings.Contains(whole, "Any kettles?") || !strings.Contains(whole, "seven left") {
		t.Fatalf("streamed %q, completed with %q, error %v", streamed, whole, stream.Err())
	}
	var types []string
	items := client.Conversations.Items.ListAutoPaging(t.Context(), conversation.ID, conversations.ItemListParams{Order: "asc", Limit: openai.Int(3)})
	for items.Next() {
		types = append(types, items.Current().Type)
	}
	if want := []string{"message", "function_call", "function_call_output", "message"}; items.Err() != nil || !slices.Equal(types, want) {
		t.Errorf("items %v, want %v; error %v", types, want, items.Err())
	}
}
