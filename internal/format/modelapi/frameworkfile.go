package modelapi

import (
	"cmp"
	"encoding/json"
	"strings"
)

// frameworkFile reads a file in the form of the AI SDK, LangChain or the Agents SDK for JavaScript. It returns nil for any
// other part. These forms have a URL or bare base64 in one member, and the media type beside it.
func frameworkFile(kind string, p map[string]json.RawMessage) *File {
	f := File{
		Type:   cmp.Or(str(p["mediaType"]), str(p["mime_type"]), str(p["mimeType"])),
		Name:   str(p["filename"]),
		Detail: str(p["detail"]),
	}
	value := cmp.Or(str(p["url"]), str(p["base64"]), str(p["data"]), str(p["image"]), str(p["file"]))
	switch {
	case strings.Contains(value, ":"):
		f.at(value)
	case f.Type != "" && str(p["source_type"]) != "text":
		f.Data = value
	}
	f.Data = standardBase64(f.Data)
	if f.Data == "" && f.URL == "" {
		return nil
	}
	f.Kind = kindOf(f.Type)
	if strings.HasSuffix(kind, "image") {
		f.Kind = "image"
	}
	return &f
}
