package modelapi

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
)

// Bounds of the kept files that are put into one request for a model.
const (
	MaxFileBytes  = 5 << 20  // of one file
	MaxFilesBytes = 24 << 20 // of all files, each as often as it is named
)

// Shown decides what a model gets of the files of one request: the file, its text, or a note with its name. It looks
// each kept file up once, however often messages name it. The steps that it is given first have the first claim
// on the limits of the request.
type Shown struct {
	api     API
	accepts *accepted
	from    Files
	reserve func(bytes int) error
	found   map[string]*keptFile
	taken   taken
	bytes   int // of kept files
	err     error

	withheld int // files that another request may have shown
}

// keptFile is a [Kept] that was inspected.
type keptFile struct {
	facts
	read func() []byte // nil: the file is only named
}

// Show returns the files for one request. With from nil, kept files stay as messages name them. reserve is asked
// before a content is read.
func Show(api API, from Files, reserve func(bytes int) error) *Shown {
	if from == nil {
		from = Named{}
	}
	return &Shown{api: api, accepts: cmp.Or(acceptedBy[api], acceptedBy[OpenAI]), from: from, reserve: reserve}
}

// Err returns the first error of reserve. After one, no more files were read.
func (s *Shown) Err() error { return s.err }

// find returns a kept file, or nil if it is not here.
func (s *Shown) find(id string) *keptFile {
	file, known := s.found[id]
	if known {
		return file
	}
	if k := s.from.Find(id); k == named {
		file = &keptFile{}
	} else if k != nil {
		file = &keptFile{inspect(k.Head, int(k.Size)), k.Read}
	}
	if s.found == nil {
		s.found = map[string]*keptFile{}
	}
	s.found[id] = file
	return file
}

// EncodedSize returns the bytes of a kept file in base64, or 0 if the model would get only a note. It reads only the file's head.
func (s *Shown) EncodedSize(id string) int {
	k := s.find(id)
	if k == nil || k.read == nil || k.size > MaxFileBytes {
		return 0
	}
	return base64.StdEncoding.EncodedLen(k.size)
}

// take counts n more bytes of kept files, and reports whether they fit.
func (s *Shown) take(n int) bool {
	if s.err != nil || s.bytes+n > MaxFilesBytes {
		s.withheld++
		return false
	}
	s.bytes += n
	s.err = s.reserve(n)
	return s.err == nil
}

// Prepare is [Prepare] with the files of the request.
func (s *Shown) Prepare(step Step) (Prepared, error) {
	s.fill(&step)
	return prepareCompact(s.api, &step)
}

// Fits reports whether the request has room for the files of a step that was prepared by itself, and counts them if so.
func (s *Shown) Fits(p *Prepared) bool {
	if p.files == nil {
		return true
	}
	all := s.taken.plus(*p.files)
	if !s.accepts.fits(all) {
		return false
	}
	s.taken = all
	return true
}

// fill puts the content of kept files into a step, and a note in the place of each file that the API would refuse.
func (s *Shown) fill(step *Step) {
	before := s.withheld
	step.Answers = slices.Clone(step.Answers)
	for i := range slices.Backward(step.Answers) {
		a := &step.Answers[i]
		a.setParts(s.filled(a.Parts, true, previewed(a.Parts)))
	}
	step.Parts = s.filled(step.Parts, step.Role == User, false)
	step.unsure = step.unsure || s.withheld > before
}

// filled returns parts as the API takes them. input says that a user or a tool gave them, and not the model.
func (s *Shown) filled(parts []Part, input, previewed bool) []Part {
	parts = slices.Clone(parts)
	for i := range slices.Backward(parts) {
		switch p := &parts[i]; {
		case p.Kind != Media || !input && p.api == s.api: // a model takes back what it has made
		case !p.Media.isKept():
			s.check(p)
		default:
			switch k := s.find(p.Media.ID); {
			case k == nil && !previewed:
				s.withheld++
				*p = p.Media.inPlaceOf("which has not come yet", 0)
			case k != nil && k.read == nil:
			case previewed:
				*p = Part{Text: p.Media.note()}
			default:
				*p = s.kept(p.Media, k)
			}
		}
	}
	return parts
}

// kept returns the part that stands for a kept file.
func (s *Shown) kept(f *File, k *keptFile) Part {
	found := k.facts
	if found.mediaType != plainText {
		if why := s.refuses(&found); why != "" {
			return f.inPlaceOf(why, k.size)
		}
	}
	if k.size > MaxFileBytes || !s.take(k.size) {
		return f.inPlaceOf(tooLarge, k.size)
	}
	content := k.read()
	switch {
	case content == nil:
		return f.inPlaceOf("which cannot be read", 0)
	case found.mediaType == plainText && !s.take(escapes(content)):
		return f.inPlaceOf(tooLarge, k.size)
	case found.mediaType == plainText:
		return f.asText(content)
	}
	found.complete(content)
	if why := s.admit(&found); why != "" {
		return f.inPlaceOf(why, k.size)
	}
	data := base64.StdEncoding.EncodeToString(content)
	return Part{Kind: Media, Media: &File{Kind: kindOf(found.mediaType), Type: found.mediaType, Data: data, Name: f.Name, Detail: f.Detail}}
}

// check replaces or corrects a part that has a file itself, or says where the file lies.
func (s *Shown) check(p *Part) {
	f := p.Media
	declared := usualName(f.mediaType())
	found := facts{mediaType: declared}
	switch {
	case f.Data == "" && f.URL == "" && f.Kind != "image": // the provider has it, and has checked it
		return
	case f.Data == "" && s.accepts.videos > 0 && (strings.HasPrefix(declared, "video/") || strings.HasPrefix(declared, "audio/")):
		return // Google has many names for these types, and takes video/* for YouTube
	case f.Data == "" && s.api == Anthropic && isTextType(declared): // at a URL it takes no other document than a PDF
		found.mediaType = ""
	case f.Data != "" && slices.Contains(headless, declared):
		found.size = f.size()
	case f.Data != "":
		if found = inspect(f.content(HeadBytes), f.size()); found.needsContent() {
			found.complete(f.content(found.size))
		}
	}
	if found.mediaType == plainText && f.Data != "" {
		content := f.content(found.size)
		if found.mediaType = declared; f.Kind != "file" || declared == pdf && f.Type != "" {
			*p = f.inPlaceOf(unreadable, 0)
			return
		}
		if text, _, _ := decodeText(content); text != string(content) || !isTextType(declared) || !s.accepts.has(declared) {
			*p = f.asText(content)
			return
		}
	}
	if why := s.admit(&found); why != "" {
		*p = f.inPlaceOf(why, found.size)
	} else if f.Data != "" && (found.mediaType != declared || kindOf(declared) != f.Kind || found.isPicture() && f.Type != declared) {
		corrected := *f
		corrected.Kind, corrected.Type = kindOf(found.mediaType), found.mediaType
		*p = Part{Kind: Media, Media: &corrected, raw: p.raw}
	}
}

func isTextType(t string) bool {
	return strings.HasPrefix(t, "text/") || t == "application/json" || t == "application/rtf"
}

// refuses says why the request cannot have a file, or returns "".
func (s *Shown) refuses(f *facts) string {
	if why := s.accepts.refuses(f); why != "" {
		return why
	}
	if !s.accepts.fits(s.taken.plus(s.accepts.count(f))) {
		s.withheld++
		return tooMany
	}
	return ""
}

// admit is [Shown.refuses], and counts a file that is not refused.
func (s *Shown) admit(f *facts) string {
	why := s.refuses(f)
	if why == "" {
		s.taken = s.taken.plus(s.accepts.count(f))
	}
	return why
}

// inPlaceOf returns the note that says why a model does not get a file.
func (f *File) inPlaceOf(why string, size int) Part {
	if why == tooLarge {
		why = fmt.Sprintf("%.1f MB: %s", float64(size)/1e6, why)
	}
	return Part{Text: "[" + strings.TrimSpace(f.Kind+" "+cmp.Or(f.Name, f.URL)) + ", " + why + "]"}
}

// asText returns a text file as a text below its name.
func (f *File) asText(content []byte) Part {
	text, guess, ok := decodeText(content)
	switch {
	case !ok:
		return f.inPlaceOf("a text in an unknown encoding", 0)
	case guess != "":
		return Part{Text: f.inPlaceOf("read as "+guess, 0).Text + "\n" + text}
	}
	return Part{Text: (&File{Kind: f.Kind, Name: f.Name}).note() + "\n" + text}
}

// escapes returns how many more bytes the control characters of a text take in JSON.
func escapes(text []byte) (n int) {
	for _, c := range text {
		if c < ' ' && c != '\n' && c != '\r' && c != '\t' {
			n += len(`\u0000`) - 1
		}
	}
	return n
}

// noteTokens is the cost of the text that stands for a file.
const noteTokens = 30

// Tokens is how much more, or less, the kept files of a step cost than [Weight] takes them to: it does not know them.
// Only those of the user are shown, and texts.
func (s *Shown) Tokens(step *Step) (more int) {
	for i := range step.Parts {
		if f := step.Parts[i].Media; step.Parts[i].Kind == Media && f.isKept() && step.Role == User {
			more += s.keptTokens(s.find(f.ID), f.Detail) - f.tokens()
		} else {
			more += s.textTokens(&step.Parts[i])
		}
	}
	for i := range step.Answers {
		if parts := step.Answers[i].Parts; !previewed(parts) {
			for j := range parts {
				more += s.textTokens(&parts[j])
			}
		}
	}
	return more
}

// textTokens is what a text costs that stands where only texts are shown.
func (s *Shown) textTokens(p *Part) int {
	if p.Kind != Media || !p.Media.isKept() {
		return 0
	}
	if k := s.find(p.Media.ID); k != nil && k.mediaType == plainText && k.size <= MaxFileBytes {
		return Tokens(k.size)
	}
	return 0
}

// keptTokens is what a file costs where its API counts it.
func (s *Shown) keptTokens(k *keptFile, detail string) int {
	switch {
	case k == nil || k.read == nil || k.size > MaxFileBytes:
		return noteTokens
	case k.mediaType == plainText:
		return Tokens(k.size) + noteTokens
	case s.accepts.refuses(&k.facts) != "":
		return noteTokens
	case !k.isPicture():
		return (&File{Kind: kindOf(k.mediaType)}).tokensOf(k.size * 4 / 3)
	case k.width == 0 || k.height == 0:
		return pictureTokens
	}
	return pictureCost(s.api, detail, k.width, k.height)
}
