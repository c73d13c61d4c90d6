package said

import (
	"encoding/json"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// ResponseRecord is what readers outside the OpenAI endpoint need of the record of a response.
type ResponseRecord struct {
	Response map[string]json.RawMessage `json:"response"`
	Output   []string                   `json:"output"` // ids of the answer's messages
	Node     string                     `json:"node"`
	Fallback bool                       `json:"fallback"`
	Same     map[string]string          `json:"same"` // for each field that Response leaves out, the closing message that has it
}

// ReadResponseRecord returns the record in the metadata of a closing message. It is empty if the message was redacted or overwritten.
func ReadResponseRecord(metadata json.RawMessage) ResponseRecord {
	var members map[string]json.RawMessage
	var record ResponseRecord
	if json.Unmarshal(metadata, &members) != nil || json.Unmarshal(members[ResponseMember], &record) != nil {
		return ResponseRecord{}
	}
	return record
}

// Model returns the name of the model that answered.
func (r ResponseRecord) Model() string {
	name, _ := rawjson.String(r.Response["model"])
	return name
}
