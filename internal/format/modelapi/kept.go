package modelapi

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Kept is a file that the session keeps. Messages name it by its id in the form of any API.
type Kept struct {
	Type string // media type
	Size int64
	Head []byte        // its beginning
	Read func() []byte // all of it; nil if it cannot be read
	URL  string        // where a model server may read it; empty: it is told the content

	shown         *Shown // the request that it was found for; nil: none
	width, height int    // in place of Head, with shown
}

// opaque reports whether it is neither a picture, a sound, a text nor a document: APIs refuse it, and
// with it the whole conversation.
func (k *Kept) opaque() bool { return strings.HasPrefix(k.Type, "application/octet-stream") }

// Files are those of a session.
type Files interface {
	// Find gives one by its id, nil if it is not here.
	Find(id string) *Kept
}

// fileParts finds the parts of a content that name kept files, in the form of any API.
var fileParts = regexp.MustCompile(`"file_id"\s*:\s*"(sha256-[0-9a-f]{64})"`)

// FilesIn gives the ids of the kept files that parts of a content name, each once.
func FilesIn(content []byte) (ids []string) {
	if !bytes.Contains(content, []byte(`"sha256-`)) {
		return nil
	}
	for _, m := range fileParts.FindAllSubmatch(content, -1) {
		ids = append(ids, string(m[1]))
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// named stands for a file that is not to be shown.
var named = &Kept{}

// Named leaves files as messages name them.
type Named struct{}

// Find implements [Files].
func (Named) Find(string) *Kept { return named }

func (f *File) isKept() bool { return strings.HasPrefix(f.ID, "sha256-") }

// NamesFiles reports whether a step names kept files. If not, [Step.Fill] and [Step.FileTokens] have nothing to do.
func (s *Step) NamesFiles() bool {
	kept := func(p Part) bool { return p.Kind == Media && p.Media.isKept() }
	return slices.ContainsFunc(s.Parts, kept) || slices.ContainsFunc(s.Answers, func(r Result) bool { return slices.ContainsFunc(r.Parts, kept) })
}

// Fill puts the content of kept files into a step, or a text where a model cannot have it.
func (s *Step) Fill(files Files) {
	s.Parts = filled(s.Parts, files, false)
	s.Answers = slices.Clone(s.Answers)
	for i := range s.Answers {
		a := &s.Answers[i]
		a.setParts(filled(a.Parts, files, previewed(a.Parts)))
	}
}

// previewed reports whether a result has a text beside its files. The text is their preview: the
// model reads the files if it needs them.
func previewed(parts []Part) bool {
	return slices.ContainsFunc(parts, func(p Part) bool { return p.Kind != Media && strings.TrimSpace(p.Text) != "" })
}

func filled(parts []Part, files Files, previewed bool) []Part {
	parts = slices.Clone(parts)
	for i := range parts {
		if p := &parts[i]; p.Kind == Media && p.Media.isKept() {
			switch k := files.Find(p.Media.ID); {
			case k == named:
			case previewed:
				*p = Part{Text: p.Media.note()}
			default:
				*p = p.Media.filled(k)
			}
		}
	}
	return parts
}

func (f *File) filled(k *Kept) Part {
	shown := File{Kind: f.Kind, Name: f.Name}
	note := func(why string) Part {
		return Part{Text: strings.TrimSuffix(shown.note(), "]") + ", " + why + "]"}
	}
	tooMuch := func() Part { return note(fmt.Sprintf("%.1f MB: too much to show", float64(k.Size)/1e6)) }
	switch {
	case k == nil:
		return note("which has not come yet")
	case k.opaque():
		return note("which no model reads")
	}
	out := File{Kind: kindOf(k.Type), Type: k.Type, Name: f.Name, Detail: f.Detail, URL: k.URL}
	out.Type, _, _ = strings.Cut(k.Type, ";")
	switch {
	case k.URL != "":
	case k.Size > MaxFileBytes || !k.shown.take(int(k.Size)):
		return tooMuch()
	default:
		content := k.Read()
		if content == nil {
			return note("which cannot be read")
		}
		if out.Type == "text/plain" {
			if !k.shown.take(escapes(content)) {
				return tooMuch()
			}
			return Part{Text: shown.note() + "\n" + strings.ToValidUTF8(string(content), "\uFFFD")}
		}
		out.Data = base64.StdEncoding.EncodeToString(content)
	}
	return Part{Kind: Media, Media: &out}
}

// FileTokens is how much more, or less, the kept files of a step cost than [Weight] takes them to:
// it does not know them. Only those of the user are shown, and texts.
func (s *Step) FileTokens(api API, files Files) (more int) {
	for i := range s.Parts {
		if f := s.Parts[i].Media; s.Parts[i].Kind == Media && f.isKept() && s.Role == User {
			more += files.Find(f.ID).tokens(api, f.Detail) - f.tokens()
		} else {
			more += s.Parts[i].textTokens(files)
		}
	}
	for i := range s.Answers {
		parts := s.Answers[i].Parts
		for j := range parts {
			if !previewed(parts) {
				more += parts[j].textTokens(files)
			}
		}
	}
	return more
}

// textTokens is what a text costs that stands where only texts are shown.
func (p *Part) textTokens(files Files) int {
	if p.Kind != Media || !p.Media.isKept() {
		return 0
	}
	if k := files.Find(p.Media.ID); k != nil && strings.HasPrefix(k.Type, "text/") && k.Size <= MaxFileBytes {
		return Tokens(int(k.Size))
	}
	return 0
}

const noteTokens = 30 // of the text that stands for a file

// tokens is what a file costs where its API counts it.
func (k *Kept) tokens(api API, detail string) int {
	switch {
	case k == nil || k == named || k.opaque() || k.Size > MaxFileBytes && k.URL == "":
		return noteTokens
	case strings.HasPrefix(k.Type, "text/"):
		return Tokens(int(k.Size)) + noteTokens
	case kindOf(k.Type) != "image":
		return (&File{Kind: kindOf(k.Type)}).tokensOf(int(min(k.Size, MaxFileBytes)) * 4 / 3)
	}
	w, h := k.width, k.height
	if k.shown == nil {
		w, h = sizeOf(k.Head)
	}
	if w == 0 || h == 0 {
		return pictureTokens
	}
	return pictureCost(api, detail, w, h)
}

// pictureCost follows what the providers say of their models: Anthropic counts the pixels of a
// picture whose longer side is at most 1,568, Gemini tiles of 768, OpenAI tiles of 512 of a picture
// whose shorter side is at most 768.
func pictureCost(api API, detail string, w, h int) int {
	width, height := float64(w), float64(h)
	scale := func(to, side float64) {
		if side > to {
			width, height = width*to/side, height*to/side
		}
	}
	tiles := func(side float64) int {
		n := func(x float64) int { return max(1, int((x+side-1)/side)) }
		return n(width) * n(height)
	}
	switch api {
	case Anthropic:
		scale(1568, max(width, height))
		return int(width*height/750) + 1
	case Gemini:
		if w <= 384 && h <= 384 {
			return 258
		}
		return 258 * tiles(768)
	}
	if detail == "low" {
		return 85
	}
	scale(2048, max(width, height))
	scale(768, min(width, height))
	return 85 + 170*tiles(512)
}

// sizeOf reads width and height of a picture from its beginning; 0 if they are not there.
func sizeOf(b []byte) (w, h int) {
	be, le := binary.BigEndian, binary.LittleEndian
	switch {
	case bytes.HasPrefix(b, []byte("\x89PNG\r\n\x1a\n")) && len(b) >= 24:
		return int(be.Uint32(b[16:])), int(be.Uint32(b[20:]))
	case bytes.HasPrefix(b, []byte("GIF8")) && len(b) >= 10:
		return int(le.Uint16(b[6:])), int(le.Uint16(b[8:]))
	case len(b) >= 30 && string(b[:4]) == "RIFF" && string(b[8:12]) == "WEBP":
		switch string(b[12:16]) {
		case "VP8X":
			return 1 + int(b[24]) + int(b[25])<<8 + int(b[26])<<16, 1 + int(b[27]) + int(b[28])<<8 + int(b[29])<<16
		case "VP8L":
			bits := le.Uint32(b[21:])
			return 1 + int(bits&0x3fff), 1 + int(bits>>14&0x3fff)
		case "VP8 ":
			return int(le.Uint16(b[26:]) & 0x3fff), int(le.Uint16(b[28:]) & 0x3fff)
		}
	case bytes.HasPrefix(b, []byte{0xff, 0xd8}):
		return sizeOfJPEG(b[2:])
	}
	return 0, 0
}

// sizeOfJPEG looks for the segment that begins the picture. The size stands as it is stored, also
// where the camera was turned.
func sizeOfJPEG(b []byte) (w, h int) {
	for len(b) >= 9 && b[0] == 0xff {
		marker, length := b[1], int(binary.BigEndian.Uint16(b[2:]))
		if marker >= 0xc0 && marker <= 0xcf && marker != 0xc4 && marker != 0xc8 && marker != 0xcc {
			return int(binary.BigEndian.Uint16(b[7:])), int(binary.BigEndian.Uint16(b[5:]))
		}
		if length+2 > len(b) {
			return 0, 0
		}
		b = b[length+2:]
	}
	return 0, 0
}
