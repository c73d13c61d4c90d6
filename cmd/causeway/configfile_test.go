package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/core"
)

func TestFilesBesideConfiguration(t *testing.T) {
	etc := t.TempDir()
	t.Chdir(t.TempDir())
	file, beside := filepath.Join(etc, "core.yaml"), filepath.Join(etc, "beside")
	const text = `
data: beside
gossip_key: beside
store_key: file:both
root_key: credential:beside
tls: {certificate: beside, key: nowhere}
vault: {ca: beside, secret_id: "file:beside"}
tokens: {issuers: [{keys: beside}, {keys: "https://login.example/keys"}]}
models: {assistant: [{key: "file:beside"}, {model: local}]}
`
	for _, name := range []string{file, beside, filepath.Join(etc, "both"), "both"} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var cfg core.Config
	if err := loadConfig(file, &cfg); err != nil {
		t.Fatal(err)
	}
	for key, c := range map[string]struct{ got, want string }{
		"data":             {cfg.Data, "beside"},
		"gossip_key":       {cfg.GossipKey, beside},
		"store_key":        {cfg.Privacy.StoreKey, "file:both"},
		"root_key":         {cfg.RootKey, "credential:beside"},
		"tls.certificate":  {cfg.TLS.Certificate, beside},
		"tls.key":          {cfg.TLS.Key, "nowhere"},
		"vault.ca":         {cfg.Vault.CA, beside},
		"vault.secret_id":  {cfg.Vault.SecretID, "file:" + beside},
		"an issuer's file": {cfg.Tokens.Issuers[0].Keys, beside},
		"an issuer's URL":  {cfg.Tokens.Issuers[1].Keys, "https://login.example/keys"},
		"a model's key":    {cfg.Models["assistant"][0].Key, "file:" + beside},
		"an absent key":    {cfg.Models["assistant"][1].Key, ""},
	} {
		if c.got != c.want {
			t.Errorf("%s is %q, want %q", key, c.got, c.want)
		}
	}
}
