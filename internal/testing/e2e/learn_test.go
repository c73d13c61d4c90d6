package e2e

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// model is a file of safetensors with one tensor.
func model(numbers ...float32) []byte {
	header := fmt.Sprintf(`{"w":{"dtype":"F32","shape":[%d],"data_offsets":[0,%d]}}`, len(numbers), 4*len(numbers))
	b := append(binary.LittleEndian.AppendUint64(nil, uint64(len(header))), header...)
	for _, x := range numbers {
		b = binary.LittleEndian.AppendUint32(b, math.Float32bits(x))
	}
	return b
}

// bytesTo posts bytes and decodes the answer.
func bytesTo(t *testing.T, url string, body []byte, want int, into any) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/octet-stream")
	a, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Body.Close()
	text, err := io.ReadAll(a.Body)
	if err != nil || a.StatusCode != want {
		t.Fatalf("%s: %d, %v, want %d: %s", url, a.StatusCode, err, want, text)
	}
	if err := json.Unmarshal(text, into); err != nil {
		t.Fatal(err)
	}
}

// Three edges train a model. The next version is the mean of two updates, weighted by examples; the third one went around
// the checks of its edge with a number that is none, has no effect, and is named.
func TestEdgesLearn(t *testing.T) { e2etest.Virtual(t, testEdgesLearn) }

func testEdgesLearn(t *testing.T) {
	c := e2etest.NewCluster(t, 3)
	const rollout = "/v1/spaces/default/rollouts/model"
	inside := func(node string) string { return node + e2etest.Sessions + "/rollout:model" }
	var file struct{ ID string }
	parts := func() []any { return []any{map[string]any{"type": "file", "file": map[string]any{"file_id": file.ID}}} }
	e2etest.Call(t, "POST", c.CoreURL+e2etest.Sessions, map[string]any{"id": "rollout:model", "order": "chat"}, 201, nil)
	bytesTo(t, inside(c.CoreURL)+"/files", model(0, 0), 201, &file)
	e2etest.Call(t, "PUT", c.CoreURL+rollout, map[string]any{"content": parts(), "silent": true,
		"steps": []any{map[string]any{"share": 100, "hold": "100ms"}}, "learn": map[string]any{"updates": 3, "within": "1h"}}, 200, nil)

	var at struct{ Version string }
	for _, s := range c.Sites {
		e2etest.Await(t, "the model to come to "+s.Name, func() bool {
			status, _ := e2etest.Do(t, "GET", s.URL+rollout+"/version", nil, &at)
			return status == 200
		})
	}
	send := func(site int, base string, examples, want int, numbers ...float32) (counts bool) {
		t.Helper()
		var a struct {
			Counts bool
			Detail string
		}
		bytesTo(t, fmt.Sprintf("%s%s/updates?base=%s&examples=%d", c.Sites[site].URL, rollout, base, examples), model(numbers...), want, &a)
		if want != 200 && !strings.Contains(a.Detail, "no model that can be averaged") {
			t.Errorf("refused with %q", a.Detail)
		}
		return a.Counts
	}
	send(0, at.Version, 1, 422, 1, 2, 3)
	send(0, at.Version, 1, 422, 1, float32(math.NaN()))
	if send(0, "another", 1, 200, 1, 0) || !send(0, at.Version, 1, 200, 1, 0) || !send(1, at.Version, 3, 200, 0, 1) {
		t.Error("want updates to count that were made from the present version, and no others")
	}
	third := c.Sites[2].URL + e2etest.Sessions
	updates := "updates:model:" + at.Version
	e2etest.Do(t, "POST", third, map[string]any{"id": updates, "order": "chat"}, nil) // it may have come from another edge
	bytesTo(t, third+"/"+updates+"/files", model(float32(math.Inf(1)), 0), 201, &file)
	e2etest.Call(t, "POST", third+"/"+updates+"/messages",
		map[string]any{"role": "user", "content": parts(), "metadata": map[string]any{"examples": 1000}}, 201, nil)

	var shown struct {
		Versions []struct {
			ID      string
			Learned struct {
				From    string
				By      []string
				LeftOut []struct{ Node, Why string } `json:"left_out"`
			}
		}
	}
	e2etest.Await(t, "the next version", func() bool {
		e2etest.Call(t, "GET", c.CoreURL+rollout, nil, 200, &shown)
		return shown.Versions[0].ID != at.Version
	})
	learned := shown.Versions[0].Learned
	slices.Sort(learned.By)
	if learned.From != at.Version || !slices.Equal(learned.By, []string{c.Sites[0].Name, c.Sites[1].Name}) ||
		len(learned.LeftOut) != 1 || learned.LeftOut[0].Node != c.Sites[2].Name {
		t.Errorf("%+v", learned)
	}
	var m struct {
		Content []struct {
			File struct {
				ID string `json:"file_id"`
			}
		}
	}
	e2etest.Call(t, "GET", inside(c.CoreURL)+"/messages/"+shown.Versions[0].ID, nil, 200, &m)
	got := []byte(e2etest.Page(t, inside(c.CoreURL)+"/files/"+m.Content[0].File.ID))
	if want := model(0.25, 0.75); !bytes.Equal(got[len(got)-8:], want[len(want)-8:]) {
		t.Errorf("the mean is %x, want %x", got, want)
	}
	e2etest.Await(t, "the next version to come to "+c.Sites[0].Name, func() bool {
		var next struct{ Version string }
		e2etest.Call(t, "GET", c.Sites[0].URL+rollout+"/version", nil, 200, &next)
		return next.Version != at.Version
	})
	if send(0, at.Version, 1, 200, 1, 0) {
		t.Error("an update counts although the next version is there")
	}
}
