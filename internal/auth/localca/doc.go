// Package localca makes a certificate authority that can vouch for one local name, such as shop.local. Browsers trust
// it in place of the cluster's root, whose keys can vouch for any site.
//
// The root signs one issuer, and its key is never stored. Both certificates carry the same name constraints. RFC 5280
// lets a client ignore the constraints of a root, but not those of an issuer. So the only key that can be stolen is
// limited to the name, whatever the client does with roots.
//
// The package reads no file and no clock. Its caller stores the authority, and dates the certificates.
package localca
