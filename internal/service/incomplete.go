package service

import "time"

// FilesToCome counts the large values and attachments that the sessions of a node show and the node lacks.
type FilesToCome struct {
	Count      int        `json:"count" doc:"files that the node wants, also those that no other node can give now"`
	Bytes      int64      `json:"bytes" doc:"their size, as far as it is known: a message does not tell the size of an attachment"`
	Since      *time.Time `json:"since,omitempty" doc:"since when the oldest of them is missing; not before the node's start"`
	LeftAtCore int        `json:"left_at_core" doc:"further files, which an edge does not fetch ahead because they are old or have no room"`
	Checking   bool       `json:"checking" doc:"the node is still looking through its sessions, so the numbers may be too low"`
}

// MaxIncomplete bounds the sessions that a client is told in [Incomplete].
const MaxIncomplete = 100

// Incomplete tells of the sessions that a node cannot show in full. The numbers cover all such sessions.
type Incomplete struct {
	Sessions     int                 `json:"sessions"`
	MissingFiles int                 `json:"missing_files"`
	WaitingOps   int                 `json:"waiting_ops"`
	List         []IncompleteSession `json:"list" doc:"at most 100, and only sessions that the token may read"`
}

// IncompleteSession is a session that lacks files, or has ops that wait for other ops.
type IncompleteSession struct {
	Space        string `json:"space"`
	Session      string `json:"session"`
	ID           string `json:"-"` // of the session in the store
	MissingFiles int    `json:"missing_files" doc:"large values and attachments that have not arrived"`
	WaitingOps   int    `json:"waiting_ops" doc:"ops that are not shown, because ops before them have not arrived"`
}
