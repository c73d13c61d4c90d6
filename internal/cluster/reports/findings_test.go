package reports

import (
	"crypto/rand"
	"encoding/json"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/protocol"
)

func backlog(f *service.Findings) (ops uint64) {
	for _, s := range f.Status.Spaces {
		ops += s.Backlog
	}
	return ops
}

func TestLargeFindingsFitAReport(t *testing.T) {
	t.Parallel()
	f := service.Findings{Log: []string{"last"}}
	f.Status.Degraded = []service.Degradation{{Detail: strings.Repeat("x", 9000)}}
	for range 8000 {
		f.Status.Spaces = append(f.Status.Spaces, service.SpaceStatus{Space: rand.Text(), Backlog: 1})
	}
	ScrubStatus(&f.Status)
	packed, err := EncodeFindings(f)
	if err != nil {
		t.Fatal(err)
	}
	data, err := protocol.AppendMessage(nil, protocol.NodeReport{Node: "till", Examine: 1, Findings: packed,
		Degraded: []protocol.Mode{{Name: "disk_low", Detail: f.Status.Degraded[0].Detail}}})
	if err != nil {
		t.Fatal(err)
	}
	m, err := protocol.DecodeMessage(data)
	if err != nil {
		t.Fatal(err)
	}
	got, err := decodeFindings(m.(protocol.NodeReport).Findings)
	if err != nil {
		t.Fatal(err)
	}
	if backlog(got) != 8000 || len(got.Omitted) != 1 || len(got.Log) != 1 {
		t.Errorf("got a backlog of %d, the log %q, and %q left out", backlog(got), got.Log, got.Omitted)
	}
}

func TestConfineFindings(t *testing.T) {
	t.Parallel()
	f := service.Findings{Log: []string{`level=WARN msg="op given up" space=patients`}, Status: service.Status{
		Spaces:   []service.SpaceStatus{{Space: "patients", Backlog: 2}, {Space: "shop", Backlog: 1}},
		Degraded: []service.Degradation{{Name: "writes_held_back", Detail: "patients"}, {Name: "disk_low", Detail: "7 bytes"}},
		Trust:    &service.TrustStatus{Spaces: "patients,shop"}, Inventory: []service.Stock{{Lacks: "patients"}}}}
	ConfineFindings(&f, func(space string) bool { return space == "shop" })
	data, err := json.Marshal(f)
	if text := string(data); err != nil || strings.Contains(text, "patients") || backlog(&f) != 3 ||
		!strings.Contains(text, "7 bytes") || !strings.Contains(text, "op given up") {
		t.Errorf("got %s, %v", text, err)
	}
}

func FuzzDecodeFindings(f *testing.F) {
	packed, err := EncodeFindings(service.Findings{Log: []string{"line"}})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(packed)
	f.Add(packed[:len(packed)/2])
	f.Fuzz(func(t *testing.T, data []byte) {
		if got, err := decodeFindings(data); (got == nil) == (err == nil) {
			t.Errorf("Decode = %v, %v", got, err)
		}
	})
}
