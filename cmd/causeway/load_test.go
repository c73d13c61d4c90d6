package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/tool/load"
)

func TestLoad(t *testing.T) {
	t.Parallel()
	node := aloneEdge(t)
	for _, address := range []string{node, strings.Replace(node, "http", "ws", 1), node + "," + node} {
		var out, errs bytes.Buffer
		code := run(t.Context(), []string{"load", "--node", address, "--clients", "4", "--rate", "20,max", "--for", "1s", "--json"}, nil, &out, &errs)
		var r load.Report
		if err := json.Unmarshal(out.Bytes(), &r); err != nil || code != exitOK {
			t.Fatalf("%s: exit code %d, %v: %s%s", address, code, err, out.Bytes(), errs.Bytes())
		}
		if len(r.Steps) != 2 || r.Messages == 0 || r.Lost+r.Twice != 0 || r.Steps[1].Heard == nil || r.Steps[0].Fault != "" {
			t.Errorf("%s: reported %s", address, out.Bytes())
		}
	}
}

func TestLoadReadsTokenFileAsSaved(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(file, []byte("\uFEFFa.b.c\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	var flags nodeFlags
	flags.node = "http://127.0.0.1:1"
	flags.token = file
	nodes, err := flags.loadNodes(t.Context())
	if err != nil || len(nodes) != 1 || nodes[0].Token != "a.b.c" {
		t.Errorf("got %+v, %v; want the bare token", nodes, err)
	}
}

func TestLoadRefusals(t *testing.T) {
	t.Parallel()
	for _, args := range []string{"--rate fast", "--rate 0", "--clients 0", "--for 1ms", "--node ftp://127.0.0.1:1", "--node 127.0.0.1", "--node http://127.0.0.1"} {
		var out, errs bytes.Buffer
		if code := run(t.Context(), append([]string{"load"}, strings.Fields(args)...), nil, &out, &errs); code != exitUsage || errs.Len() == 0 {
			t.Errorf("load %s: exit code %d: %s", args, code, errs.Bytes())
		}
	}
}
