package mcpserver

import (
	"errors"
	"strings"
	"testing"
)

func TestStoreRefusesWhatCannotBeRead(t *testing.T) {
	t.Parallel()
	var withoutAPI node // nothing may be written
	in := putIn{Name: "large.txt", Text: strings.Repeat("x", mostFile+1)}
	if _, _, err := withoutAPI.store(t.Context(), nil, in); !errors.Is(err, errFileSize) {
		t.Errorf("a file above the limit gives %v", err)
	}
}
