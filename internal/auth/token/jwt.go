package token

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/asn1"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

const minRSABits = 2048

// algorithm is the only one that a key is for.
func algorithm(key crypto.PublicKey) (jwt.SigningMethod, error) {
	switch k := key.(type) {
	case *ecdsa.PublicKey:
		if k.Curve == elliptic.P256() {
			return jwt.SigningMethodES256, nil
		}
	case ed25519.PublicKey:
		return jwt.SigningMethodEdDSA, nil
	case *rsa.PublicKey:
		if k.N.BitLen() >= minRSABits {
			return jwt.SigningMethodRS256, nil
		}
	}
	return nil, fmt.Errorf("a key of type %T is none for tokens: want P-256, Ed25519, or RSA of %d bits", key, minRSABits)
}

// wire is what a token says, as it is encoded.
type wire struct {
	Subject string   `json:"sub"`
	Cluster string   `json:"aud"`
	Scope   string   `json:"scope"`
	Say     []string `json:"say,omitzero"`
	Actors  []string `json:"actors,omitempty"`
	ID      string   `json:"jti,omitempty"`
	Issued  int64    `json:"iat"`
	Expires int64    `json:"exp"`

	// Releases that do not know these members ignore them.
	Lineage []Ancestor `json:"lineage,omitempty"`
	Order   int64      `json:"ord,omitempty"`
}

// Sign makes a token with the claims, to the second. It returns [ErrInvalid] for claims that
// [Check] would not take. random is for keys that need it.
func Sign(c *Claims, key crypto.Signer, random io.Reader) (string, error) {
	if err := c.Validate(); err != nil {
		return "", err
	}
	method, err := algorithm(key.Public())
	if err != nil {
		return "", fmt.Errorf("sign token: %w", err)
	}
	var text []string
	header := map[string]string{"alg": method.Alg(), "typ": "JWT", "kid": keyID(key.Public())}
	claims := wire{Subject: c.Subject, Cluster: c.Cluster, Scope: c.Scope.String(), Say: c.Say, Actors: c.Actors, ID: c.ID,
		Issued: c.Issued.Unix(), Expires: c.Expires.Unix(), Lineage: c.Lineage, Order: c.Order}
	for _, part := range []any{header, claims} {
		b, err := json.Marshal(part)
		if err != nil {
			return "", fmt.Errorf("encode token: %w", err)
		}
		text = append(text, base64.RawURLEncoding.EncodeToString(b))
	}
	signed := strings.Join(text, ".")
	signature, err := sign(signed, key, random)
	if err != nil {
		return "", fmt.Errorf("sign token: %w", err)
	}
	made := signed + "." + base64.RawURLEncoding.EncodeToString(signature)
	if len(made) > MaxBytes {
		return "", invalid("it would have %d bytes, want at most %d", len(made), MaxBytes)
	}
	return made, nil
}

// sign works with any signer, also with one that keeps its key elsewhere: the library signs
// only with keys that it can see.
func sign(text string, key crypto.Signer, random io.Reader) ([]byte, error) {
	if _, whole := key.Public().(ed25519.PublicKey); whole {
		return key.Sign(random, []byte(text), crypto.Hash(0))
	}
	digest := crypto.SHA256.New()
	digest.Write([]byte(text)) // a hash never fails
	made, err := key.Sign(random, digest.Sum(nil), crypto.SHA256)
	if _, ok := key.Public().(*ecdsa.PublicKey); !ok || err != nil {
		return made, err
	}
	var point struct{ R, S *big.Int }
	if rest, err := asn1.Unmarshal(made, &point); err != nil || len(rest) > 0 || point.R.BitLen() > 256 || point.S.BitLen() > 256 ||
		point.R.Sign() < 0 || point.S.Sign() < 0 {
		return nil, errors.New("the key gave no ECDSA signature")
	}
	flat := make([]byte, 64) // RFC 7518, section 3.4
	point.R.FillBytes(flat[:32])
	point.S.FillBytes(flat[32:])
	return flat, nil
}

// Check reads a token that one of the keys signed for the cluster. Errors are [ErrInvalid] and
// [ErrExpired].
func Check(text string, keys []crypto.PublicKey, cluster string, now Clock) (Claims, error) {
	said, err := verify(text, keys)
	if err != nil {
		return Claims{}, err
	}
	c, err := said.claims(cluster)
	if err != nil {
		return Claims{}, err
	}
	if err := c.Validate(); err != nil {
		return Claims{}, err
	}
	return c, said.dated(&c, now, 0)
}

// verify gives the members of a token that one of the keys signed.
func verify(text string, keys []crypto.PublicKey) (members, error) {
	return parse(text, MaxBytes, func(alg, id string) (fitting []crypto.PublicKey) {
		for _, key := range keys {
			if method, err := algorithm(key); err == nil && method.Alg() == alg {
				fitting = append(fitting, key)
			}
		}
		if id != "" && len(fitting) > 1 { // it only says which one is tried first
			if i := slices.IndexFunc(fitting, func(key crypto.PublicKey) bool { return keyID(key) == id }); i > 0 {
				fitting[0], fitting[i] = fitting[i], fitting[0]
			}
		}
		return fitting
	})
}

// parse gives the members of a token of at most limit bytes. The token must be signed by one of
// the keys that choose gives for the algorithm and the key id in the token's header.
//
// The library only verifies the signature. Its parser would learn the name Ed25519 only through a
// table that the whole process shares, and does not refuse what RFC 7515 does (sections 4 and 4.1.11).
func parse(text string, limit int, choose func(alg, id string) []crypto.PublicKey) (members, error) {
	if len(text) > limit {
		return nil, invalid("it has %d bytes, want at most %d", len(text), limit)
	}
	header, said, signature, err := split(text)
	if err != nil {
		return nil, invalid("it is no signed JWT: %w", err)
	}
	if header["crit"] != nil {
		return nil, invalid("crit names members that are not known")
	}
	alg := header.word("alg")
	method := jwt.GetSigningMethod(classicName(alg))
	if _, shared := method.(*jwt.SigningMethodHMAC); shared || method == nil || method == jwt.SigningMethodNone {
		return nil, invalid("alg is %.20q, want a signature with a public key, such as RS256, ES256 or EdDSA", alg)
	}
	signed := text[:strings.LastIndexByte(text, '.')]
	for _, key := range choose(alg, header.word("kid")) {
		if method.Verify(signed, signature, key) == nil {
			return said, nil
		}
	}
	return nil, invalid("its signature (%s) fits no trusted key", alg)
}

// split decodes the three parts of a token. It does not check the signature.
func split(text string) (header, said members, signature []byte, err error) {
	parts := strings.SplitN(text, ".", 4)
	if len(parts) != 3 {
		return nil, nil, nil, errors.New("want three parts with dots between them")
	}
	var decoded [3][]byte
	for i, part := range parts {
		if decoded[i], err = base64.RawURLEncoding.Strict().DecodeString(part); err != nil {
			return nil, nil, nil, err
		}
	}
	if err := cmp.Or(json.Unmarshal(decoded[0], &header), json.Unmarshal(decoded[1], &said)); err != nil {
		return nil, nil, nil, err
	}
	return header, said, decoded[2], nil
}

// classicName gives the name under which the libraries know an algorithm. RFC 9864 has renamed EdDSA.
func classicName(alg string) string {
	if alg == "Ed25519" {
		return "EdDSA"
	}
	return alg
}

// keyID names a key in the headers of tokens; empty for one that cannot be encoded.
func keyID(key crypto.PublicKey) string {
	der, err := x509.MarshalPKIXPublicKey(key)
	if err != nil {
		return ""
	}
	sum := sha256.Sum256(der)
	return base64.RawURLEncoding.EncodeToString(sum[:6])
}

// members are those of a JSON object, by their exact names.
type members map[string]json.RawMessage

// UnmarshalJSON refuses a member that stands twice: others might read the other one.
func (m *members) UnmarshalJSON(b []byte) error {
	dec := json.NewDecoder(bytes.NewReader(b))
	if t, err := dec.Token(); err != nil || t != json.Delim('{') {
		return errors.New("want a JSON object")
	}
	*m = members{}
	for dec.More() {
		t, err := dec.Token()
		if err != nil {
			return err
		}
		name, ok := t.(string)
		if !ok {
			return errors.New("want the name of a member")
		}
		if _, twice := (*m)[name]; twice {
			return fmt.Errorf("%.40q stands twice", name)
		}
		var v json.RawMessage
		if err := dec.Decode(&v); err != nil {
			return err
		}
		(*m)[name] = v
	}
	return nil
}

// into decodes a member, if it is there.
func (m members) into(name string, v any) error {
	raw, there := m[name]
	if !there {
		return nil
	}
	if bytes.Equal(raw, []byte("null")) || json.Unmarshal(raw, v) != nil {
		return invalid("%s is %.60s", name, raw)
	}
	return nil
}

// word gives a member that is a string, and "" for any other.
func (m members) word(name string) (text string) {
	if json.Unmarshal(m[name], &text) != nil {
		return ""
	}
	return text
}

// claims reads those of our own tokens.
func (m members) claims(cluster string) (Claims, error) {
	var w wire
	if err := errors.Join(m.into("sub", &w.Subject), m.into("scope", &w.Scope), m.into("say", &w.Say),
		m.into("actors", &w.Actors), m.into("jti", &w.ID), m.into("lineage", &w.Lineage), m.into("ord", &w.Order)); err != nil {
		return Claims{}, err
	}
	if !m.isFor("aud", cluster) {
		return Claims{}, invalid("aud is %s, want %q", m.shown("aud"), cluster)
	}
	scope, err := ParseScope(w.Scope)
	if err != nil {
		return Claims{}, invalid("%w", err)
	}
	c := Claims{ID: w.ID, Subject: w.Subject, Scope: scope, Say: w.Say, Actors: w.Actors, Cluster: cluster, Lineage: w.Lineage, Order: w.Order}
	if c.Issued, err = m.date("iat"); err == nil {
		c.Expires, err = m.date("exp")
	}
	return c, err
}

// isFor reports whether a claim has one of the audiences. The claim is one name or a list (RFC 7519, section 4.1.3).
func (m members) isFor(claim string, audiences ...string) bool {
	named, err := m.list(claim)
	return err == nil && slices.ContainsFunc(named, func(a string) bool { return a != "" && slices.Contains(audiences, a) })
}

// shown gives a member for an error message. It leaves room for the long URLs and ids of identity providers.
func (m members) shown(name string) string {
	if m[name] == nil {
		return "missing"
	}
	return fmt.Sprintf("%.200s", m[name])
}

const lastSecond = 253402300799 // of the year 9999

// date reads a NumericDate, zero if it is absent.
func (m members) date(name string) (time.Time, error) {
	seconds := 0.0
	if err := m.into(name, &seconds); err != nil || m[name] == nil {
		return time.Time{}, err
	}
	if seconds < 1 || seconds > lastSecond {
		return time.Time{}, invalid("%s is %.60s", name, m[name])
	}
	return time.Unix(int64(seconds), 0).UTC(), nil
}

// clockError is how far ahead the clock of a token's maker may be.
const clockError = time.Hour

// dated compares the dates of a token with the time. The token holds from leeway before its nbf on.
func (m members) dated(c *Claims, now Clock, leeway time.Duration) error {
	from, err := m.date("nbf")
	// Most makers set nbf to the time of issue, and a node whose clock is behind must accept such a token. A token that was
	// made for later holds only once its time has certainly come.
	postdated := from.After(c.Issued.Add(ProviderLeeway))
	switch {
	case err != nil:
		return err
	case now.Passed(c.Expires):
		return fmt.Errorf("at %s: %w", c.Expires.Format(time.RFC3339), ErrExpired)
	case now.Before(c.Expires.Add(-MaxLife - clockError)):
		return invalid("it lives until %s, more than %v from now", c.Expires.Format(time.RFC3339), MaxLife)
	case !from.IsZero() && now.Before(from.Add(-leeway)), postdated && !now.Passed(from.Add(-leeway)):
		return invalid("it holds from %s on (nbf), and this node's time is %s", from.Format(time.RFC3339), now.Earliest().UTC().Format(time.RFC3339))
	}
	return nil
}
