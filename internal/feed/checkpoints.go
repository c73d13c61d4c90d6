package feed

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
)

// withoutCheckpoints takes LangGraph's checkpoints out of the context of a change. It returns nil for a change of the type
// "context" that had nothing else.
func withoutCheckpoints(raw json.RawMessage) (json.RawMessage, error) {
	if !bytes.Contains(raw, []byte(`"`+session.GraphMember+`"`)) {
		return raw, nil
	}
	var fields, patch map[string]json.RawMessage
	if err := json.Unmarshal(raw, &fields); err != nil {
		return nil, fmt.Errorf("read a change: %w", err)
	}
	if !bytes.HasPrefix(fields["context"], []byte("{")) { // that of an "adjust" is a list
		return raw, nil
	}
	if err := json.Unmarshal(fields["context"], &patch); err != nil {
		return nil, fmt.Errorf("read the context of a change: %w", err)
	}
	if patch[session.GraphMember] == nil {
		return raw, nil
	}
	delete(patch, session.GraphMember)
	if len(patch) == 0 && string(fields["type"]) == `"context"` {
		return nil, nil
	}
	fields["context"] = rawjson.MustMarshal(patch)
	return rawjson.MustMarshal(fields), nil
}
