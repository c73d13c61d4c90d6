package edge_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"

	"github.com/causeway-sync/causeway/edge"
)

// A program runs an edge inside itself, and asks a model through the edge's OpenAI endpoint.
func Example() {
	model := httptest.NewServer(http.HandlerFunc(standInModel))
	defer model.Close()
	data, err := os.MkdirTemp("", "till") // a real program keeps its directory
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(data)

	cfg := edge.DefaultConfig()
	cfg.Node, cfg.Data = "till-1", data
	cfg.API = "127.0.0.1:0" // any free port
	cfg.Core = nil          // this edge works alone; to sync, list the core nodes
	cfg.Models = map[string][]edge.ModelServer{
		"assistant": {{URL: model.URL + "/v1", API: "chat", Model: "local", Spaces: []string{"*"}}},
	}

	ctx, stop := context.WithCancel(context.Background())
	node, err := edge.Open(ctx, cfg, "1.0.0", slog.Default()) // the version of your program, which the status shows
	if err != nil {
		log.Fatal(err)
	}
	ended := make(chan error)
	go func() { ended <- node.Run(ctx) }()

	if err := printAnswer(node.URL() + "/v1/spaces/default/openai"); err != nil {
		log.Print(err)
	}

	stop()
	if err := <-ended; err != nil { // Run returns when the store is closed
		log.Fatal(err)
	}
	// Output: It is on shelf 3.
}

// printAnswer asks one question. An OpenAI SDK takes the same base URL.
func printAnswer(baseURL string) error {
	question := `{"model": "assistant", "input": "Is my parcel here?"}`
	resp, err := http.Post(baseURL+"/responses", "application/json", strings.NewReader(question))
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("the edge answers %s", resp.Status)
	}
	var reply struct {
		Output []struct{ Content []struct{ Text string } }
	}
	if err := json.NewDecoder(resp.Body).Decode(&reply); err != nil {
		return err
	}
	fmt.Println(reply.Output[0].Content[0].Text)
	return nil
}

// standInModel takes the place of a server such as llama.cpp.
func standInModel(w http.ResponseWriter, _ *http.Request) {
	const chunk = `{"choices": [{"delta": {"content": "It is on shelf 3."}, "finish_reason": "stop"}]}`
	w.Header().Set("Content-Type", "text/event-stream")
	fmt.Fprintf(w, "data: %s\n\ndata: [DONE]\n\n", chunk)
}
