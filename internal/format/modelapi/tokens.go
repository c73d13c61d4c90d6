package modelapi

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
