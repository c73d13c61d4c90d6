package modelapi

// Bounds of the files that are put into one request for a model.
const (
	MaxFileBytes  = 5 << 20  // of one file; providers refuse bigger pictures
	MaxFilesBytes = 24 << 20 // of all files, each as often as it is named: 32 MiB in base64
)

// Shown puts the files of a session into one request for a model. It looks each file up once,
// however often messages name it, and shows at most [MaxFilesBytes]: of further files the model
// gets the name. It implements [Files].
type Shown struct {
	from    Files
	reserve func(bytes int) error
	found   map[string]*Kept
	bytes   int
	err     error
}

// Show returns the files for one request. reserve is asked before a content is read.
func Show(from Files, reserve func(bytes int) error) *Shown {
	return &Shown{from: from, reserve: reserve, found: map[string]*Kept{}}
}

// Err returns the first error of reserve. After one, no more files were read.
func (s *Shown) Err() error { return s.err }

// Find implements [Files].
func (s *Shown) Find(id string) *Kept {
	k, known := s.found[id]
	if known {
		return k
	}
	if k = s.from.Find(id); k != nil && k != named {
		k = new(*k)
		k.width, k.height = sizeOf(k.Head)
		k.Head, k.shown = nil, s
	}
	s.found[id] = k
	return k
}

// take counts n more bytes of files, and reports whether they fit. A nil Shown has no bound.
func (s *Shown) take(n int) bool {
	if s == nil {
		return true
	}
	if s.err != nil || s.bytes+n > MaxFilesBytes {
		return false
	}
	s.bytes += n
	s.err = s.reserve(n)
	return s.err == nil
}

// escapes returns how many more bytes the control characters of a text take in JSON.
func escapes(text []byte) (n int) {
	for _, c := range text {
		if c < ' ' && c != '\n' && c != '\r' && c != '\t' {
			n += len(`\u0000`) - 1
		}
	}
	return n
}
