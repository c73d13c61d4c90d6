package said

import "bytes"

// Doubt is what a node could not decide alone when it stored a turn. It is part of the record of the turn's response, and
// package copies reads it after the sync.
type Doubt struct {
	// Unmatched says that the request had earlier turns which the session lacked, and which were not stored.
	Unmatched bool `json:"unmatched,omitempty"`
	// Unseen has, for each origin whose ops reached the session while the model answered, the first of those ops. The node
	// has not compared them with the turn's hearsay.
	Unseen []string `json:"unseen,omitempty"`
	// Left is set if the client had left before the end. It is the time since the turn began, in milliseconds.
	Left uint64 `json:"left_ms,omitempty"`
}

// HasDoubt reports whether the metadata of a closing message may have a [Doubt]. It does not decode the metadata.
func HasDoubt(metadata []byte) bool { return bytes.Contains(metadata, []byte(`"doubt":`)) }

// HasUnseen reports whether the metadata of a closing message may have [Doubt].Unseen.
func HasUnseen(metadata []byte) bool { return bytes.Contains(metadata, []byte(`"unseen":`)) }

// HasLeft reports whether the metadata of a closing message may have [Doubt].Left, which says that the client had left.
func HasLeft(metadata []byte) bool { return bytes.Contains(metadata, []byte(`"left_ms":`)) }
