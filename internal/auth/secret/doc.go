// Package secret reads the secrets that a configuration refers to:
//
//	/etc/causeway/x.key, file:x.key   a file that others cannot read
//	credential:NAME                   a credential of systemd, in $CREDENTIALS_DIRECTORY
//	env:NAME                          an environment variable; with a warning
//	vault:PATH#FIELD                  a field in HashiCorp Vault, KV version 2; at core nodes
//	vault-transit:NAME                a key that stays in Vault; see [Reader.Key]
//
// No error, log line or answer shows what was read.
package secret
