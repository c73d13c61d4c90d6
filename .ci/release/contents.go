package main

import (
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/CycloneDX/cyclonedx-go"
)

// contents lists what the binaries are made of, as CycloneDX: the modules that the linker named.
func (r *release) contents() error {
	self := component(cyclonedx.ComponentTypeApplication, r.builds[0].Main.Path, "v"+r.version, "")
	self.Licenses = &cyclonedx.Licenses{{License: &cyclonedx.License{ID: "Apache-2.0"}}}
	parts := make(map[string]cyclonedx.Component)
	for _, b := range r.builds {
		library := &debug.Module{Path: "stdlib", Version: strings.TrimPrefix(b.GoVersion, "go")}
		for _, m := range append([]*debug.Module{library}, b.Deps...) {
			if m.Replace != nil {
				m = m.Replace
			}
			c := component(cyclonedx.ComponentTypeLibrary, m.Path, m.Version, m.Sum)
			parts[c.BOMRef] = c
		}
	}
	refs := slices.Sorted(maps.Keys(parts))
	list := make([]cyclonedx.Component, len(refs))
	for i, ref := range refs {
		list[i] = parts[ref]
	}
	bom := cyclonedx.NewBOM()
	id := sha256.Sum256([]byte(r.version + r.revision + strings.Join(refs, "\n")))
	id[6], id[8] = id[6]&0x0f|0x80, id[8]&0x3f|0x80 // UUID version 8: made of what it names
	bom.SerialNumber = fmt.Sprintf("urn:uuid:%x-%x-%x-%x-%x", id[:4], id[4:6], id[6:8], id[8:10], id[10:16])
	bom.Metadata = &cyclonedx.Metadata{Timestamp: r.at.UTC().Format(time.RFC3339), Component: &self}
	bom.Components = &list
	bom.Dependencies = &[]cyclonedx.Dependency{{Ref: self.BOMRef, Dependencies: &refs}}
	return r.create("causeway-"+r.version+".cdx.json", func(w io.Writer) error {
		return cyclonedx.NewBOMEncoder(w, cyclonedx.BOMFileFormatJSON).SetPretty(true).Encode(bom)
	})
}

func component(kind cyclonedx.ComponentType, path, version, sum string) cyclonedx.Component {
	url := "pkg:golang/" + path + "@" + strings.ReplaceAll(version, "+", "%2B")
	c := cyclonedx.Component{BOMRef: url, Type: kind, Name: path, Version: version, PackageURL: url}
	if sum != "" {
		c.Properties = &[]cyclonedx.Property{{Name: "go:sum", Value: sum}}
	}
	return c
}
