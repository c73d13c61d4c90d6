package session

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"

	"github.com/causeway-sync/causeway/vclock"
)

// FileRecord has the facts about a file of a session that the stored ops do not show. None of them is needed to remove the file.
// A rebuild keeps these records, and an erasure deletes them with the session's other records.
type FileRecord struct {
	// Uploaded covers the ops whose removal spares the file: those that its upload had seen, and later ones that did not name it.
	Uploaded   vclock.Vector
	UploadedAt uint64           // when this node learnt of the upload, in milliseconds since 1970
	LeftOut    []LeftOutMessage // messages that name the file, and whose content this edge has left at the core

	// OldEmptied covers the emptied ops that named the file, as release 0.6.0 has noted them. It is read, and never written.
	OldEmptied vclock.Vector
}

// LeftOutMessage identifies a message without its op.
type LeftOutMessage struct {
	Dot vclock.Dot
	ID  string
}

// UploadedSince returns Uploaded, or the empty vector if the upload was before a time.
func (rec FileRecord) UploadedSince(since uint64) vclock.Vector {
	if rec.UploadedAt < since {
		return vclock.Vector{}
	}
	return rec.Uploaded
}

// fileKey has a digest of the file's id, because the id is part of the removed text.
func fileKey(space, session, file string) []byte {
	sum := sha256.Sum256(NamedKey(space, session, RecFile, file))
	return NamedKey(space, session, RecFile, string(sum[:16]))
}

// FileRecordAt returns the record of a file, or the zero value.
func FileRecordAt(r Reader, space, session, file string) (FileRecord, error) {
	key := fileKey(space, session, file)
	b, err := r.Get(key)
	if err != nil || b == nil {
		return FileRecord{}, err
	}
	return decodeFileRecord(key, b)
}

func decodeFileRecord(key, value []byte) (FileRecord, error) {
	p := Unpacker{Rest: value}
	rec := FileRecord{OldEmptied: p.Vector(), Uploaded: p.Vector(), UploadedAt: p.Uint()}
	for range p.Count() {
		rec.LeftOut = append(rec.LeftOut, LeftOutMessage{Dot: p.Dot(), ID: p.Text()})
	}
	return rec, p.End(key)
}

// ChangeFileRecords applies change to the record of each of the files.
func ChangeFileRecords(tx Tx, space, session string, files []string, change func(*FileRecord)) error {
	for _, file := range files {
		rec, err := FileRecordAt(tx, space, session, file)
		if err != nil {
			return err
		}
		change(&rec)
		b := rec.Uploaded.AppendBinary(vclock.Vector{}.AppendBinary(nil))
		b = binary.AppendUvarint(b, rec.UploadedAt)
		b = binary.AppendUvarint(b, uint64(len(rec.LeftOut)))
		for _, msg := range rec.LeftOut {
			b = PackText(PackDot(b, msg.Dot), msg.ID)
		}
		if err := tx.Put(fileKey(space, session, file), b); err != nil {
			return err
		}
	}
	return nil
}

// SoundFileRecords returns the stored file records of a session, without the damaged ones.
func SoundFileRecords(r Reader, space, session string) (records []Entry, _ error) {
	prefix := NamedKey(space, session, RecFile, "")
	for from := prefix; from != nil; {
		start := from
		from = nil
		for e, err := range r.Scan(prefix, start, false) {
			if bad, damaged := errors.AsType[*CorruptError](err); damaged && string(bad.Key) >= string(start) {
				from = []byte(string(bad.Key) + "\x00")
				break
			}
			if err != nil {
				return nil, err
			}
			if _, malformed := decodeFileRecord(e.Key, e.Value); malformed == nil {
				records = append(records, e)
			}
		}
	}
	return records, nil
}
