package session

import (
	"encoding/base64"
	"fmt"
	"regexp"
	"strings"
)

// A message that the OpenAI endpoint writes has an id like msg_cwKEY. Clients get that id with the session behind it, so that
// an id alone finds its message at every node. The ids of other messages are encoded together with their session.

var endpointID = regexp.MustCompile(`^([a-z]+_cw[a-z0-9]{16})(?:_([\w-]+))?$`)

const foreignItemPrefix = "item_x"

// ItemID says where an item or a response of the OpenAI endpoint is stored.
type ItemID struct {
	Session, Message string
	Part             int // a message of another API may be several items
}

// HasEndpointForm reports whether an id is one that the endpoint gives to a message, with or without the session behind it.
func HasEndpointForm(id []byte) bool { return endpointID.Match(id) }

// IsEndpointMessage reports whether the id of a message has exactly the form that the endpoint gives it.
func IsEndpointMessage(id string) bool {
	m := endpointID.FindStringSubmatch(id)
	return m != nil && m[2] == ""
}

// String is the id that clients get.
func (i ItemID) String() string {
	if i.Part == 0 && IsEndpointMessage(i.Message) {
		return i.Message + "_" + base64.RawURLEncoding.EncodeToString([]byte(i.Session))
	}
	return foreignItemPrefix + base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, "%s %s %d", i.Session, i.Message, i.Part))
}

// ParseItemID is the inverse of [ItemID.String].
func ParseItemID(id string) (i ItemID, ok bool) {
	if m := endpointID.FindStringSubmatch(id); m != nil {
		name, err := base64.RawURLEncoding.DecodeString(m[2])
		return ItemID{Session: string(name), Message: m[1]}, err == nil && ValidName(string(name))
	}
	rest, ok := strings.CutPrefix(id, foreignItemPrefix)
	text, err := base64.RawURLEncoding.DecodeString(rest)
	if !ok || err != nil {
		return i, false
	}
	_, err = fmt.Sscanf(string(text), "%s %s %d", &i.Session, &i.Message, &i.Part)
	return i, err == nil && i.Part >= 0 && ValidName(i.Session) && ValidName(i.Message)
}
