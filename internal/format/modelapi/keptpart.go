package modelapi

import "encoding/json"

// KeptPart returns the content part that stands for a kept file in a user's message: the file, its text, or a note with
// its name. api is [OpenAI] or [Responses]. file is nil if the file is not here.
func KeptPart(api API, id, name string, file *Kept) json.RawMessage {
	shown := Show(api, oneFile{file}, func(int) error { return nil })
	part := shown.filled([]Part{{Kind: Media, Media: &File{Kind: "file", ID: id, Name: name}}}, true, false)[0]
	if api == Responses {
		return part.responses()
	}
	return part.openAI(User)
}

// oneFile implements [Files] for a request that names one file.
type oneFile struct{ file *Kept }

func (f oneFile) Find(string) *Kept { return f.file }
