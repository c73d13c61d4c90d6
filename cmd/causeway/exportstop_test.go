package main

import (
	"context"
	"errors"
	"io"
	"net/http/httptest"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
)

// TestInterruptedExportFails: a list of sessions that was cut off does not pass for all of them.
func TestInterruptedExportFails(t *testing.T) {
	t.Parallel()
	node := httptest.NewServer(httpapi.Handler(&httpapitest.Service{}, nil))
	defer node.Close()
	c, err := client.New(node.URL)
	if err != nil {
		t.Fatal(err)
	}
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	for range 64 { // the reader of the list notices the end in one of two ways, by chance
		ex := exporter{client: c, space: "default"}
		ex.list.Next = "more"
		if err := ex.write(ctx, io.Discard); !errors.Is(err, context.Canceled) {
			t.Fatalf("error %v, want the interruption", err)
		}
	}
}
