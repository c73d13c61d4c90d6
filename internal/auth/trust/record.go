package trust

import (
	"bytes"
	"crypto"
	"crypto/sha256"
	"crypto/x509"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// ErrRecord says that a record was not written by a core node of the cluster.
var ErrRecord = errors.New("record without a valid signature")

// Record is what core nodes tell each other of the cluster: an invitation, a certificate,
// a revocation. An issuer has signed it, and nothing changes it.
type Record struct {
	Name      string          `json:"name"` // what it is about; there is one record of a name
	Body      json.RawMessage `json:"body"`
	Issuer    []byte          `json:"issuer"` // certificate
	Signature []byte          `json:"signature"`
}

// signed is what the signature is over. The beginning tells it from all else that the
// same key signs.
func (r Record) signed() []byte {
	h := sha256.New()
	for _, part := range [][]byte{[]byte("causeway record 1"), []byte(r.Name), r.Body} {
		h.Write(binary.BigEndian.AppendUint64(nil, uint64(len(part)))) // a hash never returns an error
		h.Write(part)
	}
	return h.Sum(nil)
}

// Sign writes a record with the key of a core node's issuer.
func Sign(rand io.Reader, issuer Signer, name string, body json.RawMessage) (r Record, err error) {
	r = Record{Name: name, Body: body, Issuer: bytes.Clone(issuer.Certificate.Raw)}
	r.Signature, err = issuer.Key.Sign(rand, r.signed(), crypto.SHA256)
	return r, err
}

// SignJoined writes the record of a node that has joined.
func SignJoined(rand io.Reader, issuer Signer, invitation string, j Joined) (Record, error) {
	body, err := json.Marshal(j)
	if err != nil {
		return Record{}, fmt.Errorf("record of a node: %w", err)
	}
	return Sign(rand, issuer, useRecord+invitation+".0", body)
}

// Check reports which core node signed the record; [ErrRecord] if none of the cluster did. A map must be signed by the root.
func (r Record) Check(root *x509.Certificate) (core string, err error) {
	issuer, err := x509.ParseCertificate(r.Issuer)
	if r.isMap() {
		issuer = root
	} else if err == nil {
		core, err = IssuerOf(root, issuer)
	}
	if err == nil {
		err = checkSignature(issuer, r.signed(), r.Signature)
	}
	if err != nil {
		return "", fmt.Errorf("record %.80q: %w: %w", r.Name, ErrRecord, err)
	}
	return core, nil
}
