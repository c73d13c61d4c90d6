// Package token makes and checks the tokens by which clients show who they are and what
// they may do. It is pure: keys, time and randomness are arguments.
//
// A token is a JWT (RFC 7519) under a narrow profile. The key decides the algorithm: ES256
// for P-256, EdDSA for Ed25519; see [ProviderKey] for identity providers. exp, iat, aud and sub are
// required, header members that carry or locate keys are ignored, and a member that stands twice is an
// error. A token has at most [MaxBytes], a provider's [MaxProviderBytes], and lives at most [MaxLife].
//
// Time: a token has expired when that is certain. [Clock] says from when on it is.
package token
