package secret

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
)

// transitType is the kind of key that the cluster's root has.
const transitType = "ecdsa-p256"

// transitKey signs with a key that stays in Vault.
type transitKey struct {
	vault   *Vault
	name    string
	version int
	public  *ecdsa.PublicKey
}

// signer finds the version of a key in Vault's transit engine that belongs to of, or the
// latest one if that is nil.
func (v *Vault) signer(ctx context.Context, name string, of crypto.PublicKey) (crypto.Signer, error) {
	a, err := v.ask(ctx, v.cfg.TransitMount+"/keys/"+name, nil)
	if refused(err, http.StatusNotFound) {
		return nil, fmt.Errorf("Vault has no transit key %s at the mount %s; make it with the type %s", name, v.cfg.TransitMount, transitType)
	}
	if err != nil {
		return nil, fmt.Errorf("transit key %s: %w", name, err)
	}
	if kind, _ := a.Data["type"].(string); kind != transitType {
		return nil, fmt.Errorf("transit key %s: it has the type %q, want %s", name, kind, transitType)
	}
	versions, _ := a.Data["keys"].(map[string]any)
	for version, about := range versions {
		n, err := strconv.Atoi(version)
		if err != nil || of == nil && version != fmt.Sprint(a.Data["latest_version"]) {
			continue
		}
		public, err := transitPublic(about)
		if err != nil {
			return nil, fmt.Errorf("transit key %s: %w", name, err)
		}
		if of == nil || public.Equal(of) {
			return &transitKey{v, name, n, public}, nil
		}
	}
	return nil, fmt.Errorf("transit key %s: %w", name, errOther)
}

// transitPublic reads the public key from Vault's description of one version of a key.
func transitPublic(about any) (*ecdsa.PublicKey, error) {
	fields, _ := about.(map[string]any)
	text, _ := fields["public_key"].(string)
	block, _ := pem.Decode([]byte(text))
	if block == nil {
		return nil, errors.New("no public key")
	}
	parsed, err := x509.ParsePKIXPublicKey(block.Bytes)
	if err != nil {
		return nil, err
	}
	public, ok := parsed.(*ecdsa.PublicKey)
	if !ok {
		return nil, fmt.Errorf("a public key of type %T", parsed)
	}
	return public, nil
}

// Public implements [crypto.Signer].
func (k *transitKey) Public() crypto.PublicKey { return k.public }

// Sign implements [crypto.Signer]. Vault has its own randomness.
func (k *transitKey) Sign(_ io.Reader, digest []byte, opts crypto.SignerOpts) ([]byte, error) {
	if opts.HashFunc() != crypto.SHA256 || len(digest) != crypto.SHA256.Size() {
		return nil, fmt.Errorf("transit key %s: asked to sign a digest of %s, want SHA-256", k.name, opts.HashFunc())
	}
	ctx, cancel := context.WithTimeout(context.Background(), vaultTimeout)
	defer cancel()
	a, err := k.vault.ask(ctx, k.vault.cfg.TransitMount+"/sign/"+k.name, map[string]any{
		"input": base64.StdEncoding.EncodeToString(digest), "prehashed": true, "hash_algorithm": "sha2-256",
		"marshaling_algorithm": "asn1", "key_version": k.version,
	})
	if err != nil {
		return nil, fmt.Errorf("sign with transit key %s: %w", k.name, err)
	}
	signature, err := parseSignature(a.Data, k.version)
	if err == nil && !ecdsa.VerifyASN1(k.public, digest, signature) {
		err = errors.New("the signature does not belong to the key")
	}
	if err != nil {
		return nil, fmt.Errorf("sign with transit key %s: %w", k.name, err)
	}
	return signature, nil
}

// parseSignature reads vault:vVERSION:BASE64.
func parseSignature(data map[string]any, version int) ([]byte, error) {
	signature, _ := data["signature"].(string)
	text, ok := strings.CutPrefix(signature, fmt.Sprintf("vault:v%d:", version))
	if !ok {
		return nil, errors.New("no signature of the wanted version in the answer")
	}
	return base64.StdEncoding.DecodeString(text)
}
