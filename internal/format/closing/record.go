package closing

import (
	"encoding/json"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// Record is what readers outside the OpenAI endpoint need of the record of a response.
type Record struct {
	Response map[string]json.RawMessage `json:"response"`
	Output   []string                   `json:"output"` // ids of the answer's messages
	Node     string                     `json:"node"`
	Fallback bool                       `json:"fallback"`
	Same     map[string]string          `json:"same"` // for each field that Response leaves out, the closing message that has it
}

// Read returns the record in the metadata of a closing message. It is empty if the message was redacted or overwritten.
func Read(metadata json.RawMessage) Record {
	var members map[string]json.RawMessage
	var record Record
	if json.Unmarshal(metadata, &members) != nil || json.Unmarshal(members[Member], &record) != nil {
		return Record{}
	}
	return record
}

// Model returns the name of the model that answered.
func (r Record) Model() string {
	name, _ := rawjson.String(r.Response["model"])
	return name
}
