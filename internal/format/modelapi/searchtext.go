package modelapi

import "strings"

// SearchText returns the text of a message that a search looks at, with a line for each part.
func SearchText(s Stored) string {
	var texts []string
	parts := func(list []Part) {
		for i := range list {
			if p := &list[i]; p.Kind == Text || p.Kind == Refusal {
				texts = append(texts, p.Text)
			}
		}
	}
	for _, t := range Tell(s) {
		parts(t.Parts)
		for _, c := range t.Calls {
			texts = append(texts, c.Name, string(Unescaped([]byte(c.ArgumentText()))))
		}
		for _, r := range t.Results {
			parts(r.Parts)
		}
	}
	return strings.Join(texts, "\n")
}
