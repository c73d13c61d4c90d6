package main

import (
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestApprovalIsShownExportedAndImported(t *testing.T) {
	t.Parallel()
	c := e2etest.NewCluster(t, 1)
	site, ctx := c.Sites[0], t.Context()
	api, err := client.New(site.URL)
	if err != nil {
		t.Fatal(err)
	}
	site.Cut(false)
	s := api.Session("default", "visit")
	s.Actor = "nurse"
	_, opened := s.Open(ctx, client.Opening{})
	_, appended := s.Append(ctx, client.Draft{Role: "assistant", Text: "I will order it.",
		ToolCalls: json.RawMessage(`[{"id":"c","type":"function","function":{"name":"order","arguments":"{}"}}]`)})
	large := json.RawMessage(`"` + strings.Repeat("x", 300<<10) + `"`)
	_, asked := s.AskApproval(ctx, "c", client.Proposal{Tool: "order", Arguments: json.RawMessage(`{"mg":4750}`), Question: large})
	page, listed := api.WaitingSessions(ctx, 0)
	_, decided := s.Decide(ctx, "c", client.Verdict{Verdict: "change", Arguments: json.RawMessage(`{"mg":125}`), Reason: "child"})
	_, closed := s.CloseApproval(ctx, "c", client.Closing{State: "ran", Arguments: json.RawMessage(`{"mg":125}`)})
	record, read := s.Approvals(ctx)
	if err := errors.Join(opened, appended, asked, listed, decided, closed, read); err != nil {
		t.Fatal(err)
	}
	if page.Count != 1 || page.Waiting[0].Approvals[0].Tool != "order" || len(page.Waiting[0].Approvals[0].Question) != len(large) {
		t.Errorf("the waiting list is %.500v, want the tool and the whole question", page)
	}
	for command, wanted := range map[string][]string{
		"session get visit":      {`proposed: order {"mg":4750}`, `nurse at `, `: change {"mg":125} because "child"`, `: ran {"mg":125}`},
		"export --format openai": {`"arguments":{"mg":4750}`, `"by":"nurse"`, `"outcome":{"state":"ran","arguments":{"mg":125}`},
	} {
		out := ok(t, append(strings.Fields(command), "--node", site.URL)...)
		for _, want := range wanted {
			if !strings.Contains(out, want) {
				t.Errorf("%s lacks %s:\n%s", command, want, strings.ReplaceAll(out, "xx", ""))
			}
		}
	}
	other := e2etest.NewCluster(t, 1).Sites[0].URL
	exported := ok(t, "export", "--node", site.URL)
	importLines(t, other, "default", strings.TrimSpace(exported))
	var shown shownSession
	if err := json.Unmarshal([]byte(ok(t, "session", "get", "visit", "--json", "--node", other)), &shown); err != nil {
		t.Fatal(err)
	}
	record[0].Message = shown.Messages[0].ID
	if !reflect.DeepEqual(shown.Approvals, record) {
		t.Errorf("the import has %.100v, want %.100v", shown.Approvals, record)
	}
}
