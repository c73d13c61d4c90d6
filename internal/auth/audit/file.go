package audit

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// Suffixes of the files beside the audit file.
const (
	olderSuffix   = ".1"
	actsSuffix    = ".acts"
	tokensSuffix  = ".tokens"
	carriedSuffix = ".carried"
)

// file is the audit file with its rotation. A full FILE becomes FILE.1. Before that, the acts in the former FILE.1 move
// to FILE.acts, its tokens to FILE.tokens, and its lines about carried ops to FILE.carried. Each of those has one older file too.
type file struct {
	name  string
	limit int64

	failure  error // of the last rotation
	failedAt time.Time
}

// append adds a line, after a rotation if the line would not fit.
func (f *file) append(line []byte) error {
	// An error of Stat is reported by OpenFile, unless the file is only absent. Devices and pipes are not rotated.
	if info, err := os.Stat(f.name); err == nil && info.Mode().IsRegular() && info.Size()+int64(len(line)) > f.limit {
		if f.failure == nil || time.Since(f.failedAt) >= rotateAgain {
			f.failure, f.failedAt = f.rotate(info), time.Now()
		}
		if f.failure != nil {
			return fmt.Errorf("rotate the audit file: %w", f.failure)
		}
	}
	return appendTo(f.name, line)
}

func appendTo(name string, text []byte) error {
	out, err := os.OpenFile(name, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = out.Write(text) // one call, so that lines stay whole
	return errors.Join(err, out.Close())
}

func (f *file) rotate(info fs.FileInfo) error {
	name, err := filepath.EvalSymlinks(f.name)
	if err != nil {
		return err
	}
	if info.Size() > f.limit { // a version without the limit wrote it: the operator decides what becomes of it
		return os.Rename(name, name+"."+info.ModTime().UTC().Format("20060102T150405Z"))
	}
	if err := f.saveActs(name); err != nil {
		return err
	}
	return os.Rename(name, name+olderSuffix)
}

// saveActs copies the lines that outlive the older file.
func (f *file) saveActs(name string) (err error) {
	older, err := os.Open(name + olderSuffix)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	acts, tokens := &archive{name: name + actsSuffix, limit: f.limit}, &archive{name: name + tokensSuffix, limit: f.limit}
	carried := &archive{name: name + carriedSuffix, limit: f.limit}
	defer func() { err = errors.Join(err, acts.close(), tokens.close(), carried.close(), older.Close()) }()
	for lines := bufio.NewReader(older); ; {
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) { // a line without its end was cut by a crash
			return nil
		}
		if err != nil {
			return err
		}
		switch kindOf(line) {
		case KindRemoval, KindRead, KindRefusal, KindOmitted:
		case KindToken:
			err = tokens.add(line)
		case KindCarried:
			err = carried.add(line)
		default: // also the lines of versions that wrote no kind
			err = acts.add(line)
		}
		if err != nil {
			return err
		}
	}
}

// kindOf returns the kind of an encoded line. A value cannot hold the pattern, since JSON escapes its quotes.
func kindOf(line []byte) Kind {
	_, rest, _ := bytes.Cut(line, []byte(`"kind":"`))
	kind, _, _ := bytes.Cut(rest, []byte(`"`))
	return Kind(kind)
}

// archive appends to a file that replaces its older file when it is full.
type archive struct {
	name  string
	limit int64

	out  *os.File // nil: closed
	w    *bufio.Writer
	size int64
}

func (a *archive) add(line []byte) error {
	if err := a.open(); err != nil {
		return err
	}
	if a.size > 0 && a.size+int64(len(line)) > a.limit {
		if err := a.close(); err != nil {
			return err
		}
		if err := os.Rename(a.name, a.name+olderSuffix); err != nil {
			return err
		}
		return a.add(line)
	}
	a.size += int64(len(line))
	_, err := a.w.Write(line)
	return err
}

func (a *archive) open() error {
	if a.out != nil {
		return nil
	}
	out, err := os.OpenFile(a.name, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	a.out, a.w = out, bufio.NewWriter(out)
	a.size, err = out.Seek(0, io.SeekEnd)
	return err
}

// close makes the lines durable, since their other copy is about to be deleted.
func (a *archive) close() error {
	if a.out == nil {
		return nil
	}
	out := a.out
	a.out = nil
	return errors.Join(a.w.Flush(), out.Sync(), out.Close())
}
