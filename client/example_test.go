package client_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http/httptest"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/session"
)

// startNode stands for a node that runs already, such as one of causeway dev.
func startNode() (url string, stop func()) {
	s := httptest.NewServer(httpapi.Handler(&httpapitest.Service{}, nil))
	return s.URL, s.Close
}

// An agent: it follows a session and answers what users say.
func Example() {
	node, stop := startNode()
	defer stop()
	ctx := context.Background()
	c, err := client.New(node) // or several: one is used, the others when it fails
	if err != nil {
		log.Fatal(err)
	}
	hello := c.Session("default", "hello")
	if _, err := hello.Open(ctx, client.Opening{}); err != nil {
		log.Fatal(err)
	}
	if _, err := hello.Append(ctx, client.Draft{Role: "user", Text: "Is my parcel here?"}); err != nil {
		log.Fatal(err)
	}
	for change, err := range hello.Follow(ctx, "") { // keep change.Version to go on from there
		if err != nil {
			log.Fatal(err)
		}
		if change.Type != "message" || change.Message.Role != "user" {
			continue
		}
		answer := hello.Answer(ctx, client.Draft{ID: "answer-1", Role: "assistant"})
		for _, word := range []string{"It is ", "on ", "shelf 3."} {
			fmt.Fprint(answer, word) // who follows the session hears it now
		}
		m, err := answer.Done(ctx)
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(client.TextOf(change.Message.Content), client.TextOf(m.Content))
		break
	}
	// Output: Is my parcel here? It is on shelf 3.
}

// A tool call is carried out by one executor, whatever becomes of the others.
func ExampleSession_Claim() {
	node, stop := startNode()
	defer stop()
	ctx := context.Background()
	c, err := client.New(node)
	if err != nil {
		log.Fatal(err)
	}
	s := c.Session("default", "hello")
	s.Actor = "agent-1"
	if _, err := s.Open(ctx, client.Opening{}); err != nil {
		log.Fatal(err)
	}
	wants := json.RawMessage(`[{"id":"call-1","function":{"name":"print_label"}}]`) // as the model answered
	if _, err := s.Append(ctx, client.Draft{Role: "assistant", ToolCalls: wants}); err != nil {
		log.Fatal(err)
	}
	call, err := s.Claim(ctx, "call-1")
	if err != nil {
		log.Fatal(err) // somebody else is at it: client.IsCode(err, "tool_claimed")
	}
	if call.Status != session.ToolDone {
		result := json.RawMessage(`{"printed":true}`) // here is the side effect
		if call, err = s.Complete(ctx, call, result, false); err != nil {
			log.Fatal(err)
		}
	}
	fmt.Println(call.Status, string(call.Result))
	// Output: done {"printed":true}
}

// Two people edit one text; neither needs to know how it is merged.
func ExampleSession_Edit() {
	node, stop := startNode()
	defer stop()
	ctx := context.Background()
	c, err := client.New(node)
	if err != nil {
		log.Fatal(err)
	}
	s := c.Session("default", "hello")
	if _, err := s.Open(ctx, client.Opening{}); err != nil {
		log.Fatal(err)
	}
	notes, err := s.Text(ctx, "notes") // empty
	if err != nil {
		log.Fatal(err)
	}
	if notes, err = s.Edit(ctx, notes, text.Edit{Ins: "shelf 3"}); err != nil {
		log.Fatal(err)
	}
	if _, err := s.Edit(ctx, notes, text.Edit{Pos: 0, Ins: "look on "}); err != nil { // Ann
		log.Fatal(err)
	}
	notes, err = s.Edit(ctx, notes, text.Edit{Pos: 6, Del: 1, Ins: "4"}) // Bob, who has not seen it
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(notes.Text)
	// Output: look on shelf 4
}

// Messages are taken without a network, and sent when there is one.
func ExampleOutbox() {
	node, stop := startNode()
	defer stop()
	c, err := client.New(node)
	if err != nil {
		log.Fatal(err)
	}
	box, err := client.OpenOutbox(c, "") // with a directory they outlast the program
	if err != nil {
		log.Fatal(err)
	}
	s := c.Session("default", "till-4")
	for _, text := range []string{"Is my parcel here?", "Hello?"} {
		if _, err := box.Append(s, client.Draft{Role: "user", Text: text}); err != nil {
			log.Fatal(err) // client.ErrOutboxFull, or the disk
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	err = box.Run(ctx, func(sent client.Sent) { // usually in a goroutine of its own
		fmt.Println(sent.Session, sent.Err)
		if box.Len() == 1 { // this one
			cancel()
		}
	})
	fmt.Println(err)
	// Output:
	// till-4 <nil>
	// till-4 <nil>
	// context canceled
}
