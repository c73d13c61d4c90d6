package main

import (
	"archive/tar"
	"archive/zip"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
)

// member is a file in an archive. Its mode and date never come from the disk, so archives are the same on all machines.
type member struct {
	name    string
	mode    fs.FileMode
	content []byte
}

// readMembers reads the named files of a directory. In the archive they are in the folder prefix.
func readMembers(dir, prefix string, names ...string) ([]member, error) {
	var members []member
	for _, name := range names {
		content, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return nil, err
		}
		members = append(members, member{path.Join(prefix, name), 0o644, content})
	}
	return members, nil
}

// readTree reads all files below a directory, in the order of their names.
func readTree(dir string) ([]member, error) {
	var names []string
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			names = append(names, name)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return readMembers(dir, "", names...)
}

// binary returns the binary of a target as an executable member with the given name.
func (r *release) binary(t target, name string) (member, error) {
	content, err := os.ReadFile(filepath.Join(r.dir, t.name))
	return member{name, 0o755, content}, err
}

func (r *release) tar(to io.Writer, members []member) error {
	w := tar.NewWriter(to)
	for _, m := range members {
		header := &tar.Header{Name: m.name, Mode: int64(m.mode), Size: int64(len(m.content)), ModTime: r.at}
		if err := w.WriteHeader(header); err != nil {
			return err
		}
		if _, err := w.Write(m.content); err != nil {
			return err
		}
	}
	return w.Close()
}

func (r *release) zip(to io.Writer, members []member) error {
	w := zip.NewWriter(to)
	for _, m := range members {
		header := &zip.FileHeader{Name: m.name, Method: zip.Deflate, Modified: r.at.UTC()}
		header.SetMode(m.mode)
		file, err := w.CreateHeader(header)
		if err != nil {
			return err
		}
		if _, err := file.Write(m.content); err != nil {
			return err
		}
	}
	return w.Close()
}
