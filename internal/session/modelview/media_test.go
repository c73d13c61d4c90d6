package modelview_test

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/modelview"
)

// album is a session with photos. It notes which of their files are read.
type album struct {
	session.Reader
	replica *enginetest.Replica
	packer  large.Packer
	turns   int
	photos  []string          // in base64
	kept    map[string][]byte // by id
	read    map[string]bool   // the files
}

func newAlbum(t *testing.T) *album {
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	return &album{replica: r, kept: map[string][]byte{}}
}

func (a *album) Expand(_ string, text []byte) ([]byte, error) {
	return large.Expand(text, func(ref large.Ref) ([]byte, error) {
		a.read[ref.File] = true
		value, _ := a.packer.Value(ref)
		return value, nil
	})
}

func (a *album) Find(id string) *modelapi.Kept {
	content := a.kept[id]
	return &modelapi.Kept{Size: int64(len(content)), Head: content, Read: func() []byte {
		a.read[id] = true
		return content
	}}
}

// part fills a form with a new photo of about so many bytes in base64. The form has DATA, or the ID of a kept file.
func (a *album) part(form string, size int) string {
	photo := image.NewGray(image.Rect(0, 0, size*3/4, 1))
	photo.Pix[0] = byte(len(a.photos))
	var file bytes.Buffer
	if err := (&png.Encoder{CompressionLevel: png.NoCompression}).Encode(&file, photo); err != nil {
		a.replica.TB.Fatal(err)
	}
	id, data := fmt.Sprintf("sha256-%064d", len(a.photos)), base64.StdEncoding.EncodeToString(file.Bytes())
	a.photos, a.kept[id] = append(a.photos, data), file.Bytes()
	return strings.NewReplacer("DATA", data, "ID", id).Replace(form)
}

// add stores a message, with its long strings as large values.
func (a *album) add(d session.Draft) {
	a.packer.Fit(2000, large.Part{JSON: (*[]byte)(&d.Content)}, large.Part{JSON: (*[]byte)(&d.More)})
	a.replica.Do("s", session.Append{Messages: []session.Draft{d}})
}

// turn adds a question with parts, and its answer.
func (a *album) turn(parts ...string) {
	a.turns++
	a.add(session.Draft{ID: fmt.Sprint("q", a.turns), Role: "user", Content: []byte("[" + strings.Join(parts, ",") + "]")})
	a.add(session.Draft{Role: "assistant", Content: []byte(`"Nice."`)})
}

// view returns the page for a further question, and a + or - for each photo that it has or lacks.
func (a *album) view(api string, budget *session.MediaBudget) (page session.ModelPage, shown string) {
	a.Reader, a.read = a.replica.Tx, map[string]bool{}
	question := enginetest.Say("Which one?")
	question.ID = "new"
	page, err := modelview.Page(a, enginetest.Space, "s", session.Query{Model: true, Repair: true, For: api, Media: budget, Files: a,
		Unsaved: &session.Append{Messages: []session.Draft{question}}})
	if err != nil {
		a.replica.TB.Fatal(err)
	}
	return page, a.shownIn(page)
}

func (a *album) shownIn(page session.ModelPage) (shown string) {
	wire := enginetest.Marshal(a.replica.TB, page.Wire)
	for _, photo := range a.photos {
		shown += map[bool]string{true: "+", false: "-"}[strings.Contains(wire, photo)]
	}
	return shown
}

const chatPhoto = `{"type":"image_url","image_url":{"url":"data:image/png;base64,DATA"}}`

func TestOlderPhotosAreNotRead(t *testing.T) {
	t.Parallel()
	for name, form := range map[string]string{
		"chat":      chatPhoto,
		"responses": `{"type":"input_image","image_url":"data:image/png;base64,DATA"}`,
		"anthropic": `{"type":"image","source":{"type":"base64","media_type":"image/png","data":"DATA"}}`,
		"kept":      `{"type":"input_image","file_id":"ID"}`,
	} {
		a := newAlbum(t)
		for range 5 {
			a.turn(a.part(form, 10_000))
		}
		for _, api := range []string{"openai", "responses"} {
			page, shown := a.view(api, &session.MediaBudget{Bytes: 25_000, LastTwo: 25_000})
			notes := strings.Count(enginetest.Marshal(t, page.Wire), modelapi.LeftOut)
			if shown != "---++" || notes != 3 || len(a.read) != 2 || !page.LacksMedia || page.Next != "" {
				t.Errorf("%s for %s: %s with %d notes and %d files read, want the last two: %.600s", name, api, shown, notes, len(a.read), page.Wire)
			}
			whole, _ := a.view(api, nil)
			page, shown = a.view(api, &session.MediaBudget{Bytes: 60_000, LastTwo: 60_000})
			if shown != "+++++" || enginetest.Marshal(t, page) != enginetest.Marshal(t, whole) {
				t.Errorf("%s for %s: a budget that suffices has changed the page: %s", name, api, shown)
			}
		}
	}
}

func TestWhichPhotosStay(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		sizes  []int // in thousands
		exempt []string
		want   string
	}{
		"many small ones":          {[]int{1, 3, 3, 3, 3}, nil, "--+++"},
		"two large ones":           {[]int{1, 9, 9}, nil, "-++"},
		"a gap is not filled":      {[]int{1, 9, 3, 3}, nil, "--++"},
		"one that can never stay":  {[]int{3, 3, 30}, nil, "++-"},
		"input that was stored":    {[]int{9, 9, 9, 30, 9}, []string{"q4", "q5"}, "-++++"},
		"only one of the last two": {[]int{1, 12, 12}, nil, "--+"},
	} {
		a := newAlbum(t)
		for _, size := range c.sizes {
			a.turn(a.part(chatPhoto, size*1000))
		}
		if _, shown := a.view("openai", &session.MediaBudget{Bytes: 11_000, LastTwo: 20_000, Exempt: c.exempt}); shown != c.want {
			t.Errorf("%s: got %s, want %s", name, shown, c.want)
		}
	}
}

func TestLastTurnKeepsItsPhotosAndEarlierResultsDoNot(t *testing.T) {
	t.Parallel()
	a, budget := newAlbum(t), &session.MediaBudget{Bytes: 15_000, LastTwo: 15_000}
	a.add(session.Draft{Role: "user", Content: []byte("[" + a.part(chatPhoto, 10_000) + "," + a.part(chatPhoto, 10_000) + "]")})
	for _, call := range []string{"c1", "c2"} {
		a.add(enginetest.Call(`[{"id":"` + call + `","name":"look","arguments":{}}]`))
		output := a.part(`{"type":"input_image","image_url":"data:image/png;base64,DATA"}`, 10_000)
		a.add(session.Draft{Role: "tool", More: json.RawMessage(`{"type":"function_call_output","call_id":"` + call + `","output":[` + output + `]}`)})
	}
	a.Reader, a.read = a.replica.Tx, map[string]bool{}
	page, err := modelview.Page(a, enginetest.Space, "s", session.Query{Model: true, Repair: true, For: "responses", Media: budget})
	if shown := a.shownIn(page); err != nil || shown != "++++" || page.LacksMedia {
		t.Errorf("in their own turn: %s, %v", shown, err)
	}
	if _, shown := a.view("responses", budget); shown != "---+" || len(a.read) != 1 {
		t.Errorf("one question later: %s, and %d files were read", shown, len(a.read))
	}
}

func TestLinksAndTextsAreOutsideTheBudget(t *testing.T) {
	t.Parallel()
	a := newAlbum(t)
	a.turn(`{"type":"image_url","image_url":{"url":"https://shop.example/a.png"}}`,
		`{"type":"file","file":{"filename":"order.txt","file_data":"data:text/plain;base64,a2V0dGxl"}}`,
		`{"type":"text","text":"`+strings.Repeat("an image ", 1000)+`end"}`)
	a.turn(a.part(chatPhoto, 10_000), a.part(chatPhoto, 10_000))
	page, shown := a.view("openai", &session.MediaBudget{Bytes: 15_000, LastTwo: 15_000})
	wire := enginetest.Marshal(t, page.Wire)
	if shown != "-+" || !strings.Contains(wire, "shop.example/a.png") || !strings.Contains(wire, "kettle") || !strings.Contains(wire, "image end") {
		t.Errorf("got %s and %.400s", shown, wire)
	}
}

func TestFingerprintsNeedNoFiles(t *testing.T) {
	t.Parallel()
	a := newAlbum(t)
	a.turn(a.part(chatPhoto, 10_000))
	a.turn(`{"type":"text","text":"` + strings.Repeat("an image ", 1000) + `end"}`)
	a.Reader, a.read = a.replica.Tx, map[string]bool{}
	list, _, err := modelview.Messages(a, enginetest.Space, "s", session.Query{Fingerprints: true})
	got, want := enginetest.Marshal(t, list), large.Fingerprint([]byte(`"data:image/png;base64,`+a.photos[0]+`"`))
	if err != nil || len(a.read) != 1 || !strings.Contains(got, want) || !strings.Contains(got, "image end") {
		t.Errorf("got %.400s and %v after %d files, want %s and only the text's file", got, err, len(a.read), want)
	}
}
