package exporter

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

// A list of sessions that was cut off must not count as the whole list.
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
		ex := exporter{opts: Options{Client: c, Space: "default"}}
		ex.firstPage.Next = "more"
		if err := ex.write(ctx, io.Discard); !errors.Is(err, context.Canceled) {
			t.Fatalf("error %v, want the interruption", err)
		}
	}
}
