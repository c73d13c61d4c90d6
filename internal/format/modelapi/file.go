package modelapi

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"strings"
)

// File is a picture, sound or file in a message: its data, or where it lies.
type File struct {
	Kind   string // image, audio or file
	Type   string // media type; may be empty
	Data   string // base64
	URL    string
	ID     string // of a file that the API keeps
	Name   string
	Detail string

	api API // that knows ID
}

// fileOf reads a part of chat completions, Responses, Anthropic or a framework that is a file,
// nil for any other.
func fileOf(kind string, p map[string]json.RawMessage) *File {
	var f File
	switch kind {
	case "image_url", "input_image":
		f = File{Kind: "image", ID: str(p["file_id"]), Detail: str(p["detail"]), api: Responses}
		at := p["image_url"]
		if inner := object(at); inner != nil {
			at, f.Detail = inner["url"], str(inner["detail"])
		}
		f.at(str(at))
	case "input_audio":
		inner := object(p["input_audio"])
		f = File{Kind: "audio", Type: "audio/" + str(inner["format"]), Data: str(inner["data"])}
	case "file", "input_file":
		inner := p
		if o := object(p["file"]); o != nil {
			inner = o
		}
		f = File{Kind: "file", ID: str(inner["file_id"]), Name: str(inner["filename"]), api: Responses}
		f.at(str(inner["file_data"]))
		if f.Data == "" && f.URL == "" {
			f.at(str(inner["file_url"]))
		}
	case "image", "document":
		source := object(p["source"])
		f = File{Kind: "image", Type: str(source["media_type"]), URL: str(source["url"]), ID: str(source["file_id"]), api: Anthropic}
		f.Name = str(p["title"])
		if kind == "document" {
			f.Kind = "file"
		}
		f.Data = str(source["data"])
		if str(source["type"]) == "text" {
			f.Data = base64.StdEncoding.EncodeToString([]byte(f.Data))
		}
	default:
		return nil
	}
	f.Data = standardBase64(f.Data)
	if f.Data == "" && f.URL == "" && f.ID == "" {
		return frameworkFile(kind, p)
	}
	return &f
}

func geminiFile(p map[string]json.RawMessage) *File {
	in := geminiMembers(p["inlineData"])
	if data := standardBase64(str(in["data"])); data != "" {
		return &File{Kind: kindOf(str(in["mimeType"])), Type: str(in["mimeType"]), Data: data}
	}
	if at := geminiMembers(p["fileData"]); str(at["fileUri"]) != "" {
		return &File{Kind: kindOf(str(at["mimeType"])), Type: str(at["mimeType"]), URL: str(at["fileUri"])}
	}
	return nil
}

func kindOf(mediaType string) string {
	switch kind, _, _ := strings.Cut(mediaType, "/"); kind {
	case "image", "audio":
		return kind
	}
	return "file"
}

// at takes a URL, which can hold the data itself.
func (f *File) at(url string) {
	rest, ok := strings.CutPrefix(url, "data:")
	if !ok {
		if strings.Contains(url, "://") {
			f.URL = url
		}
		return
	}
	head, data, _ := strings.Cut(rest, ",")
	f.Type, _, _ = strings.Cut(head, ";")
	f.Data = data
}

var fromURLSafe = strings.NewReplacer("-", "+", "_", "/")

// standardBase64 returns data in the standard alphabet, or "" if it is not base64. Google's Python library
// writes the URL-safe one.
func standardBase64(data string) string {
	data = fromURLSafe.Replace(data)
	if isBase64(data) {
		return data
	}
	return ""
}

// isBase64 reports whether s is base64 of something.
func isBase64(s string) bool {
	s = strings.TrimRight(s, "=")
	for i := range len(s) {
		c := s[i]
		if !('a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' || c == '+' || c == '/') {
			return false
		}
	}
	return s != "" && len(s)%4 != 1
}

// url gives where the file is, in one text.
func (f *File) url() string {
	if f.Data != "" {
		return "data:" + f.mediaType() + ";base64," + padded(f.Data)
	}
	return f.URL
}

func padded(data string) string {
	data = strings.TrimRight(data, "=")
	return data + strings.Repeat("=", (4-len(data)%4)%4)
}

// typeByEnding has the usual endings of names and URLs, also of files that no API takes.
var typeByEnding = map[string]string{
	"png": "image/png", "gif": gif, "webp": "image/webp", "bmp": "image/bmp", "tif": "image/tiff", "tiff": "image/tiff",
	"heic": "image/heic", "avif": "image/avif", "svg": "image/svg+xml",
	"mp3": "audio/mp3", "wav": "audio/wav", "m4a": "audio/m4a", "ogg": "audio/ogg", "mp4": "video/mp4", "webm": "video/webm",
	"txt": plainText, "md": "text/markdown", "csv": "text/csv", "json": "application/json", "rtf": "application/rtf", "zip": "application/zip",
	"docx": docx, "xlsx": xlsx, "pptx": pptx, "doc": "application/msword", "xls": "application/vnd.ms-excel", "ppt": "application/vnd.ms-powerpoint",
}

// mediaType gives the type, or the likeliest one.
func (f *File) mediaType() string {
	if strings.Contains(f.Type, "/") {
		return f.Type
	}
	end, _, _ := strings.Cut(cmp.Or(f.URL, f.Name), "?")
	if known := typeByEnding[strings.ToLower(end[strings.LastIndexByte(end, '.')+1:])]; known != "" {
		return known
	}
	switch f.Kind {
	case "image":
		return "image/jpeg"
	case "audio":
		return "audio/wav"
	}
	return "application/pdf"
}

// size returns how many bytes the data has.
func (f *File) size() int {
	return base64.RawStdEncoding.DecodedLen(len(strings.TrimRight(f.Data, "=")))
}

// content returns the beginning of the data: all of it, or at least so many bytes.
func (f *File) content(least int) []byte {
	data := strings.TrimRight(f.Data, "=")
	b, _ := base64.RawStdEncoding.DecodeString(data[:min(len(data), (least/3+1)*4)]) // isBase64 has seen it
	return b
}

// text gives the data of a text file.
func (f *File) text() string { return strings.ToValidUTF8(string(f.content(f.size())), "\uFFFD") }

// note stands for a file where an API takes none.
func (f *File) note() string {
	if f.isKept() { // who reads it may ask for it
		return "[" + strings.TrimSpace(f.Kind+" "+f.Name) + ", id " + f.ID + "]"
	}
	if f.Name != "" {
		return "[" + f.Kind + " " + f.Name + "]"
	}
	return "[" + f.Kind + "]"
}
