package service

import "time"

// CompactionStatus says what a node has yet to remove from its disk, or to encrypt.
type CompactionStatus struct {
	Within     string     `json:"erase_within"`
	Sessions   int        `json:"sessions" doc:"erased sessions whose bytes the next compaction removes; at most 1000"`
	Running    bool       `json:"running"`
	Last       *time.Time `json:"last,omitempty" doc:"end of the last compaction since the start"`
	Key        string     `json:"key,omitempty" doc:"id of the key that encrypts; absent without store_key"`
	Converting bool       `json:"converting,omitempty" doc:"some data is still unencrypted, or needs the previous key"`
}

// Compacted is what a compaction has done.
type Compacted struct {
	ID          string `json:"id"`
	Running     bool   `json:"running" doc:"it has not ended yet: call again with compaction=ID"`
	Sessions    int    `json:"sessions" doc:"erased sessions whose bytes were removed"`
	Waiting     int    `json:"waiting" doc:"erased sessions that stay for now, usually because the core lacks their erasure; at most 1000"`
	BytesBefore uint64 `json:"bytes_before" doc:"of the store and the files"`
	BytesAfter  uint64 `json:"bytes_after"`
}
