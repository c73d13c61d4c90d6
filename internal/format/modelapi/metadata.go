package modelapi

import (
	"bytes"
	"encoding/json"
)

// No model is shown the metadata of a message. This file has the exceptions for items of Responses, and readlist.go
// has the one for elements of Redis lists.

// givenIDMember is the member of the metadata that holds the id of an item if that id cannot name a message.
const givenIDMember = "given_id"

// KeepID returns the metadata of a message with id added, for an id that cannot name a message, such as
// "__fake_id__". It reports false if the message is no item of Responses, or if its metadata is not an object.
func KeepID(s Stored, id string) (metadata json.RawMessage, ok bool) {
	more := object(s.More)
	if str(more["type"]) != "message" && !s.isItem(more) || !absent(s.Metadata) && object(s.Metadata) == nil {
		return nil, false
	}
	return with(s.Metadata, givenIDMember, text(id)), true
}

// idOfItem returns the id that an item of Responses was written with, or "" if it had none.
func (s *Stored) idOfItem() string {
	if bytes.Contains(s.Metadata, []byte(givenIDMember)) {
		if id := str(object(s.Metadata)[givenIDMember]); id != "" {
			return id
		}
	}
	if givenID.MatchString(s.ID) {
		return s.ID
	}
	return ""
}

// adaptersCompaction returns the compaction item that an adapter for the OpenAI Agents SDK has stored in the metadata
// of an empty answer, or nil. The item stands for the history before it, so the model must get it.
func (s *Stored) adaptersCompaction() json.RawMessage {
	if s.Role != Assistant || string(s.Content) != `""` || !absent(s.ToolCalls) {
		return nil
	}
	metadata := object(s.Metadata)
	for _, member := range []string{"item", "whole"} { // of the adapters for Python and for JavaScript
		item := object(metadata[member])
		if str(item["type"]) != "compaction" || !isString(item["encrypted_content"]) {
			continue
		}
		var o Object
		for _, name := range []string{"id", "type", "encrypted_content"} { // the SDKs add members that the API refuses
			if isString(item[name]) {
				o.Raw(name, item[name])
			}
		}
		return o.JSON()
	}
	return nil
}

// AsideMember is the member of the metadata with which the OpenAI endpoint marks the messages of a side question, such as
// a job's request for a title.
const AsideMember = "aside"

// Aside reports whether a message belongs to a side question. The model of the conversation is not shown such a message.
func Aside(metadata json.RawMessage) bool {
	if !bytes.Contains(metadata, []byte(AsideMember)) {
		return false
	}
	return ViaEndpoint(metadata) && string(object(metadata)[AsideMember]) == "true"
}

// ViaEndpoint reports whether the OpenAI endpoint has stored a message.
func ViaEndpoint(metadata json.RawMessage) bool { return str(object(metadata)["via"]) == "openai" }

// pinnedMember is the member of the metadata that pins a message.
const pinnedMember = "pinned"

// Pinned reports whether a message is to stay in a history that is fitted for a model.
func Pinned(metadata json.RawMessage) bool {
	if !bytes.Contains(metadata, []byte(pinnedMember)) && !bytes.Contains(metadata, []byte(`\u00`)) {
		return false
	}
	return string(object(metadata)[pinnedMember]) == "true"
}

// MentionsPin reports whether metadata says that its message is pinned, or that it is not.
func MentionsPin(metadata json.RawMessage) bool { return object(metadata)[pinnedMember] != nil }

// WithPin returns metadata with or without the pin. It reports false if the metadata is no object.
func WithPin(metadata json.RawMessage, pinned bool) (_ json.RawMessage, ok bool) {
	if !absent(metadata) && !bytes.HasPrefix(metadata, []byte("{")) {
		return nil, false
	}
	if pinned {
		return with(metadata, pinnedMember, json.RawMessage("true")), true
	}
	return with(metadata, pinnedMember, nil), true
}
