package modelapi

import (
	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// What a file costs, in tokens, where its size does not tell. Providers count a
// picture of a usual size as 250 to 1,600, a page of a document as 250 to 3,000, a
// second of sound as 10 to 32.
const (
	pictureTokens  = 1500
	sketchTokens   = 100 // a picture of low detail
	documentTokens = 3000
	bytesOfPage    = 50_000
	bytesOfSound   = 1000 // that are a token, rather few
)

// bytesOfToken is how much text counts as a token: fewer than most texts have.
const bytesOfToken = 3

func (f *File) tokens() int { return f.tokensOf(len(f.Data)) }

// tokensOf is what the file costs if it has so many bytes in base64.
func (f *File) tokensOf(encoded int) int {
	switch size := encoded / 4 * 3; f.Kind {
	case "image":
		if f.Detail == "low" {
			return sketchTokens
		}
		return pictureTokens
	case "audio":
		return max(pictureTokens, size/bytesOfSound)
	default:
		return documentTokens * (1 + size/bytesOfPage)
	}
}

// Weight says how many bytes of text are in content and what its files cost in
// tokens. How JSON escapes the text does not count.
func Weight(content []byte) (bytes, tokens int) {
	if n, ok := rawjson.StringLen(content); ok { // most messages
		return n + 2, 0
	}
	var m Message
	m.content(content, "")
	for i := range m.Parts {
		if p := &m.Parts[i]; p.Kind == Media {
			tokens += p.Media.tokens()
		} else {
			bytes += len(p.Text) + 2
		}
	}
	return bytes, tokens
}

// callFrame is about what a call has beside id, name and arguments.
const callFrame = 24

// CallWeight says likewise how many bytes of text are in tool_calls.
func CallWeight(raw []byte) (bytes int) {
	for _, c := range toolCalls(raw) {
		bytes += len(c.ID) + len(c.Name) + len(c.ArgumentText()) + callFrame
	}
	return bytes
}

// Tokens guesses, rather high, what so much text costs.
func Tokens(bytes int) int { return (bytes + bytesOfToken - 1) / bytesOfToken }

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
	case Gemini, Interactions:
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
