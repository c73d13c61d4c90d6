package client

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
)

// attempt is a case of testdata/attempts.json, which the clients in other languages are held to as well.
type attempt struct {
	Name  string     `json:"name"`
	Nodes [][]string `json:"nodes"`
	Calls int        `json:"calls"`
	Asked []int      `json:"asked"`
	Code  string     `json:"code"`
}

func TestAttempts(t *testing.T) {
	t.Parallel()
	b, err := os.ReadFile("testdata/attempts.json")
	if err != nil {
		t.Fatal(err)
	}
	var file struct{ Cases []attempt }
	if err := json.Unmarshal(b, &file); err != nil || len(file.Cases) == 0 {
		t.Fatalf("%d cases, %v", len(file.Cases), err)
	}
	for _, c := range file.Cases {
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			c.run(t)
		})
	}
}

func (a *attempt) run(t *testing.T) {
	var mu sync.Mutex // guards asked and answers
	var asked []int
	var nodes []http.Handler
	for number, answers := range a.Nodes {
		nodes = append(nodes, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, err := io.ReadAll(r.Body)
			if key := r.Header.Get("Idempotency-Key"); err != nil || key != "message:m-1" || !strings.Contains(string(body), `"hello"`) {
				t.Errorf("key %q, body %s, %v", key, body, err)
			}
			mu.Lock()
			asked = append(asked, number)
			answer := answers[0]
			if len(answers) > 1 {
				answers = answers[1:]
			}
			mu.Unlock()
			answerAs(w, answer)
		}))
	}
	client, _ := dial(t, nodes...)
	for range max(a.Calls, 1) {
		_, err := client.Session("default", "s").Append(t.Context(), Draft{ID: "m-1", Role: "user", Text: "hello"})
		if a.Code == "" && err != nil || a.Code != "" && !IsCode(err, a.Code) {
			t.Errorf("error = %v, want %q", err, a.Code)
		}
	}
	if !slices.Equal(asked, a.Asked) {
		t.Errorf("nodes asked: %v, want %v", asked, a.Asked)
	}
}

// answerAs gives an answer as the file calls it.
func answerAs(w http.ResponseWriter, answer string) {
	switch answer {
	case "lost":
		panic(http.ErrAbortHandler)
	case "login":
		w.Header().Set("Content-Type", "text/html")
		_, _ = io.WriteString(w, "<h1>Welcome! Please log in.</h1>")
		return
	case "hollow":
		w.Header().Set("Content-Type", "application/json")
		return
	case "empty":
		return
	case "ok":
		answer = "201"
	}
	number, code, isProblem := strings.Cut(answer, " ")
	status, err := strconv.Atoi(number)
	if err != nil {
		panic(err)
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	if isProblem {
		_ = json.NewEncoder(w).Encode(map[string]any{"status": status, "code": code, "title": code})
	} else if status < http.StatusBadRequest {
		_, _ = io.WriteString(w, `{"id": "m-1", "role": "user", "version": "AA"}`)
	}
}
