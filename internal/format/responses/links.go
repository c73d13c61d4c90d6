package responses

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// Links returns the links to pictures and files in a history of either API, the oldest first. A link that occurs twice
// has its later place.
func Links(history []json.RawMessage) (links []string) {
	for _, message := range history {
		replaceParts(message, nil, func(part json.RawMessage) bool {
			if link := linkOf(members(part)); link != "" {
				links = append(slices.DeleteFunc(links, func(other string) bool { return other == link }), link)
			}
			return false
		})
	}
	return links
}

// WithoutLinks returns a history with a note in place of some of its [Links].
func WithoutLinks(history []json.RawMessage, links []string, chat bool) []json.RawMessage {
	if len(links) == 0 {
		return history
	}
	history = slices.Clone(history)
	isNamed := func(part json.RawMessage) bool { return slices.Contains(links, linkOf(members(part))) }
	for i, message := range history {
		if changed := replaceParts(message, noteFor(chat), isNamed); changed != nil {
			history[i] = changed
		}
	}
	return history
}

// StoredLinks returns the links in the content or the further members of a stored message.
func StoredLinks(stored json.RawMessage) (links []string) {
	modelapi.ReplaceFiles(stored, modelapi.User, func(p modelapi.FilePart) json.RawMessage {
		if link := linkOf(members(p.JSON)); link != "" {
			links = append(links, link)
		}
		return nil
	})
	return links
}

// linkOf returns the URL that a server would fetch for a part, or "".
func linkOf(part Fields) string {
	for _, name := range []string{"image_url", "file_url"} {
		url := text(part[name]) + text(members(part[name])["url"])
		if url != "" && !strings.HasPrefix(url, "data:") {
			return url
		}
	}
	return ""
}
