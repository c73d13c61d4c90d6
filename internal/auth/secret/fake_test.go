package secret_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
)

// fakeVault answers the calls that the tests make as Vault does. TestVault runs against a
// real server too where there is one.
type fakeVault struct {
	mu      sync.Mutex // guards what follows
	sealed  bool
	secrets map[string]json.RawMessage // by path
	ids     map[string]bool            // secret ids
	tokens  map[string]bool
	wrapped map[string]string // secret ids by wrapping token
	keys    []*ecdsa.PrivateKey
	count   int
	mounts  map[string]string // the usual path of each engine and method, by the path where it was mounted
	// namespace is the only one that the server lets anybody into.
	namespace string
}

const fakeRole, fakeUnseal = "59d6d1ca-47bb-4e7e-a40b-8be3bc5a0ba8", "unseal"

func newFake(t *testing.T) *server { return newFakeIn(t, "") }

func newFakeIn(t *testing.T, namespace string) *server {
	f := &fakeVault{secrets: map[string]json.RawMessage{}, ids: map[string]bool{}, tokens: map[string]bool{rootToken: true},
		wrapped: map[string]string{}, mounts: map[string]string{}, namespace: namespace}
	s := httptest.NewServer(f)
	t.Cleanup(s.Close)
	return &server{address: s.URL, unseal: fakeUnseal, namespace: namespace}
}

// route gives the path that a call would have with the usual mounts; ok is false if nothing is mounted there.
func (f *fakeVault) route(path string) (usual string, ok bool) {
	for at, usual := range f.mounts {
		if rest, ok := strings.CutPrefix(path, at+"/"); ok {
			return usual + "/" + rest, true
		}
	}
	return path, !strings.HasPrefix(path, "auth/approle/") && !strings.HasPrefix(path, "transit/")
}

type object = map[string]any

func (f *fakeVault) next(prefix string) string {
	f.count++
	return prefix + strconv.Itoa(f.count)
}

func (f *fakeVault) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	defer f.mu.Unlock()
	var ask struct {
		Data      json.RawMessage `json:"data"`
		RoleID    string          `json:"role_id"`
		SecretID  string          `json:"secret_id"`
		Key       string          `json:"key"`
		Token     string          `json:"token"`
		Input     []byte          `json:"input"`
		Prehashed bool            `json:"prehashed"`
		Version   int             `json:"key_version"`
	}
	if r.ContentLength > 0 {
		if err := json.NewDecoder(r.Body).Decode(&ask); err != nil {
			f.refuse(w, 400, "failed to parse JSON input")
			return
		}
	}
	path, token := strings.TrimPrefix(r.URL.Path, "/v1/"), r.Header.Get("X-Vault-Token")
	if f.sealed && path != "sys/unseal" {
		f.refuse(w, 503, "Vault is sealed")
		return
	}
	path, mounted := f.route(path)
	if !mounted || r.Header.Get("X-Vault-Namespace") != f.namespace {
		f.refuse(w, 403, "permission denied")
		return
	}
	switch path {
	case "sys/unseal":
		f.sealed = ask.Key != fakeUnseal
		f.tell(w, nil)
		return
	case "auth/approle/login":
		if ask.RoleID != fakeRole || !f.ids[ask.SecretID] {
			f.refuse(w, 400, "invalid role or secret ID")
			return
		}
		given := f.next("s.token")
		f.tokens[given] = true
		f.answer(w, object{"auth": object{"client_token": given, "lease_duration": 1200, "renewable": true}})
		return
	case "sys/wrapping/unwrap":
		id, ok := f.wrapped[token]
		if !ok {
			f.refuse(w, 400, "wrapping token is not valid or does not exist")
			return
		}
		delete(f.wrapped, token)
		f.tell(w, object{"secret_id": id})
		return
	}
	if !f.tokens[token] || token != rootToken && strings.HasPrefix(path, "secret/") && !strings.HasPrefix(path, "secret/data/causeway/") {
		f.refuse(w, 403, "permission denied")
		return
	}
	switch {
	case path == "sys/seal":
		f.sealed = true
		w.WriteHeader(204)
	case strings.HasPrefix(path, "sys/auth/"):
		f.mounts[strings.TrimPrefix(path, "sys/")] = "auth/approle"
		w.WriteHeader(204)
	case strings.HasPrefix(path, "sys/mounts/"):
		f.mounts[strings.TrimPrefix(path, "sys/mounts/")] = "transit"
		w.WriteHeader(204)
	case path == "auth/token/revoke":
		delete(f.tokens, ask.Token)
		w.WriteHeader(204)
	case path == "auth/token/renew-self":
		f.answer(w, object{"auth": object{"client_token": token, "lease_duration": 1200, "renewable": true}})
	case path == "auth/approle/role/core/role-id":
		f.tell(w, object{"role_id": fakeRole})
	case path == "auth/approle/role/core/secret-id":
		id := f.next("84896a0c-1347-aa90-a4f6-")
		f.ids[id] = true
		if r.Header.Get("X-Vault-Wrap-TTL") == "" {
			f.tell(w, object{"secret_id": id})
			return
		}
		wrapping := f.next("hvs.CAES")
		f.wrapped[wrapping] = id
		f.answer(w, object{"wrap_info": object{"token": wrapping, "ttl": 60}})
	case strings.HasPrefix(path, "secret/data/"):
		f.kv(w, r.Method, path, ask.Data)
	case strings.HasPrefix(path, "transit/"):
		f.transit(w, r.Method, strings.TrimPrefix(path, "transit/"), ask.Input, ask.Version)
	default:
		f.tell(w, nil)
	}
}

func (f *fakeVault) kv(w http.ResponseWriter, method, path string, data json.RawMessage) {
	if method == http.MethodGet {
		text, ok := f.secrets[path]
		if !ok {
			f.refuse(w, 404)
			return
		}
		f.tell(w, object{"data": text, "metadata": object{"version": 1}})
		return
	}
	f.secrets[path] = data
	f.tell(w, object{"version": 1})
}

func (f *fakeVault) transit(w http.ResponseWriter, method, path string, digest []byte, version int) {
	switch {
	case method == http.MethodGet && path != "keys/root":
		f.refuse(w, 404)
	case method == http.MethodGet:
		keys := object{}
		for i, key := range f.keys {
			der, err := x509.MarshalPKIXPublicKey(key.Public())
			if err != nil {
				panic(err)
			}
			keys[strconv.Itoa(i+1)] = object{"name": "P-256", "public_key": string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der}))}
		}
		f.tell(w, object{"type": "ecdsa-p256", "latest_version": len(f.keys), "keys": keys})
	case strings.HasPrefix(path, "keys/"):
		key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		if err != nil {
			panic(err)
		}
		f.keys = append(f.keys, key)
		f.tell(w, nil)
	default:
		signature, err := ecdsa.SignASN1(rand.Reader, f.keys[version-1], digest)
		if err != nil {
			panic(err)
		}
		f.tell(w, object{"signature": fmt.Sprintf("vault:v%d:%s", version, base64.StdEncoding.EncodeToString(signature))})
	}
}

func (f *fakeVault) tell(w http.ResponseWriter, data any) { f.answer(w, object{"data": data}) }

func (f *fakeVault) refuse(w http.ResponseWriter, status int, errors ...string) {
	w.WriteHeader(status)
	f.answer(w, object{"errors": append([]string{}, errors...)})
}

func (f *fakeVault) answer(w http.ResponseWriter, body any) {
	if err := json.NewEncoder(w).Encode(body); err != nil {
		panic(err)
	}
}
