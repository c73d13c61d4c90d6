package openaiapi_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/modelserver"
)

// BenchmarkLongChat measures a stored turn of a chat that resends 500 messages.
func BenchmarkLongChat(b *testing.B) {
	model := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, err := io.Copy(io.Discard, r.Body); err != nil {
			b.Error(err)
		}
		fmt.Fprint(w, `data: {"choices":[{"delta":{"content":"Yes."},"finish_reason":"stop"}]}`+"\n\ndata: [DONE]\n\n")
	}))
	defer model.Close()
	pool, err := modelserver.New(b.Context(), modelserver.Config{"m": {{URL: model.URL, API: "chat", Model: "m", Spaces: []string{"*"}}}}, modelserver.Options{})
	if err != nil {
		b.Fatal(err)
	}
	defer pool.Close()
	var history []object
	for i := range 501 {
		history = append(history, says([]string{"user", "assistant"}[i%2], fmt.Sprint(i, strings.Repeat(" word", 100))))
	}
	body, err := json.Marshal(object{"model": "m", "messages": history})
	if err != nil {
		b.Fatal(err)
	}
	server := httpapi.NewServer(&node{}, httpapi.Options{Models: pool})
	for b.Loop() {
		w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "http://localhost/v1/spaces/shop/openai/chat/completions", bytes.NewReader(body))
		r.Header.Set("Causeway-Session", "s")
		server.HTTP.Handler.ServeHTTP(w, r)
		if w.Code != http.StatusOK {
			b.Fatal(w.Body)
		}
	}
}
