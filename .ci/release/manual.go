package main

import (
	"fmt"
	"io"
	"path"
)

// manual writes the site that MkDocs has built into a zip file, inside one folder of the same name.
func (r *release) manual() error {
	members, err := readTree(r.site)
	if err != nil {
		return fmt.Errorf("read the manual, which make docs builds: %w", err)
	}
	name := "causeway-" + r.version + "-manual"
	for i := range members {
		members[i].name = path.Join(name, members[i].name)
	}
	return r.create(name+".zip", func(w io.Writer) error { return r.zip(w, members) })
}
