package node_test

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"image"
	"image/png"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

// Small photos are in their ops, so the read cache can have them, and large ones are in files.
func TestCachedViewsFollowTheMediaBudget(t *testing.T) {
	t.Parallel()
	for _, side := range []int{100, 500} {
		n := open(t, "core-1")
		write(t, n, "s", session.OpenSession{})
		var photos [][]byte
		shown := func(budget *session.MediaBudget) (marks string) {
			page, err := n.ModelView(t.Context(), "default", "s", session.Query{Model: true, Repair: true, For: "openai", Media: budget})
			if err != nil {
				t.Fatal(err)
			}
			wire, err := json.Marshal(page.Wire)
			if err != nil {
				t.Fatal(err)
			}
			for _, photo := range photos {
				marks += map[bool]string{true: "+", false: "-"}[bytes.Contains(wire, photo)]
			}
			return marks
		}
		one := side * side * 3 / 2
		for i, want := range []string{"+", "++", "-++", "--++", "---++"} { // the last turn's photo, and one more
			photo := image.NewGray(image.Rect(0, 0, side, side))
			photo.Pix[0] = byte(i)
			var file bytes.Buffer
			if err := (&png.Encoder{CompressionLevel: png.NoCompression}).Encode(&file, photo); err != nil {
				t.Fatal(err)
			}
			photos = append(photos, base64.StdEncoding.AppendEncode(nil, file.Bytes()))
			write(t, n, "s", session.Append{Messages: []session.Draft{
				{Role: "user", Content: []byte(`[{"type":"image_url","image_url":{"url":"data:image/png;base64,` + string(photos[i]) + `"}}]`)},
				{Role: "assistant", Content: []byte(`"Nice."`)},
			}})
			for range 3 {
				all := "+++++"[:i+1]
				small, ample, none := shown(&session.MediaBudget{Bytes: one, LastTwo: one}), shown(&session.MediaBudget{Bytes: 9 * one, LastTwo: 9 * one}), shown(nil)
				if small != want || ample != all || none != all {
					t.Fatalf("side %d: %s with a small budget, %s with an ample one, %s with none; want %s and twice %s", side, small, ample, none, want, all)
				}
			}
		}
	}
}
