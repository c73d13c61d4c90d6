package oracle

import (
	"bytes"
	"regexp"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/sim/check"
)

// clientValue finds the values of clients in the bytes of records: each is a JSON
// string of its own.
var clientValue = regexp.MustCompile(`"v[0-9]+"`)

// contentOfRecord returns the part of a record that can hold a client's value. It leaves out chains and hashes, which
// sometimes look like a value by chance.
func contentOfRecord(key, value []byte) []byte {
	switch {
	case bytes.HasPrefix(key, []byte("o/")):
		if rec, err := session.ParseRecord(key, value); err == nil {
			return rec.Bytes
		}
	case bytes.HasPrefix(key, []byte("f/")):
		return nil
	case bytes.HasPrefix(key, []byte("s/")):
		if parts := bytes.SplitN(key, []byte{0}, 3); len(parts) == 3 && bytes.HasPrefix(parts[2], []byte("o")) {
			return nil // an entry in the list of a text's ops
		}
	}
	return value
}

// CheckRedacted checks that redacted messages show no content.
func CheckRedacted(report Report, space, id string, seen *check.Seen) {
	for i := range seen.Messages {
		if m := &seen.Messages[i]; m.Redacted && (m.Value != "" || len(m.Others) > 0) {
			report("redacted messages show nothing", "message %s of %s/%s is redacted and shows %q %q",
				m.ID, space, id, m.Value, m.Others)
		}
	}
}

// CheckErased checks that no record of a node holds a value of an erased session. It skips the frames that are kept as
// evidence of forks. eachRecord visits the node's records with a key prefix.
func CheckErased(report Report, f *check.Final, calls []check.Call, eachRecord func(prefix string, visit func(key, value []byte))) {
	gone := map[string]string{} // sessions by value
	var copied []string         // to a session that goes on
	for _, c := range calls {
		name := c.Space + "/" + c.Session
		for _, v := range c.Values {
			if quoted := `"` + v.Value + `"`; f.Sessions[name].Gone == "erased" {
				gone[quoted] = name
			} else if c.Carried {
				copied = append(copied, quoted)
			}
		}
	}
	for _, v := range copied {
		delete(gone, v)
	}
	if len(gone) == 0 {
		return
	}
	for _, prefix := range []string{"a/", "b/", "f/", "g/", "i/", "n/", "o/", "p/", "s/", "u/", "w/", "x/", "y/"} {
		eachRecord(prefix, func(key, value []byte) {
			for _, v := range clientValue.FindAll(contentOfRecord(key, value), -1) {
				if name, ok := gone[string(v)]; ok {
					report("nothing is left of erased sessions", "%s of %s is in the record at %q", v, name, key)
				}
			}
		})
	}
}
