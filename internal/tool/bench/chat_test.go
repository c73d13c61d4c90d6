package main

import (
	"net/http/httptest"
	"strings"
	"testing"
)

func TestWrongAnswersAreRefused(t *testing.T) {
	t.Parallel()
	model, recorded := &pacedModel{}, httptest.NewRecorder()
	model.tokens.Store(2)
	model.ServeHTTP(recorded, httptest.NewRequest("POST", "/chat/completions", nil))
	whole, want := recorded.Body.String(), tokenText(0)+tokenText(1)
	if first, err := readAnswer(strings.NewReader(whole), want); err != nil || first.IsZero() {
		t.Errorf("a whole answer: first token at %v, %v", first, err)
	}
	for what, stream := range map[string]string{
		"short":      strings.Replace(whole, tokenText(1), "", 1),
		"repeated":   whole + whole,
		"unfinished": strings.Replace(whole, `"stop"`, "null", 1),
		"failed":     strings.Replace(whole, "[DONE]", `{"error":{"code":"overloaded"}}`, 1),
	} {
		if _, err := readAnswer(strings.NewReader(stream), want); err == nil {
			t.Errorf("an answer that is %s was accepted", what)
		}
	}
}
