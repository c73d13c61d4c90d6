package migrate

import "github.com/causeway-sync/causeway/internal/session"

const uploadsNumber = 12

// recordUploads gives the uploads that wait for their message the record that earlier releases did not write. Without
// the record, an upload counts as removed if any op of its session was emptied.
func recordUploads(h Host) error { return h.RecordUploads() }

// UploadsRecorded reports whether the uploads that an earlier release stored have their records.
func UploadsRecorded(r session.Reader) (bool, error) {
	done, err := list{{number: uploadsNumber}}.finished(r)
	return len(done) > 0, err
}
