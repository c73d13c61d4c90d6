package process

import (
	_ "embed"
	"strings"
)

// This file has the release number of this source. The file VERSION is the only place where a person changes the
// number. The manifests of the Python and JavaScript clients get a copy by `UPDATE=1 go test ./integrations/install`.

//go:embed VERSION
var versionFile string

// Version returns the release number, such as "1.2.3". Between releases it is the number of the next release.
func Version() string { return strings.TrimSpace(versionFile) }
