package luascript

import (
	"bytes"
	"crypto/sha1"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	lua "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/parse"
)

// chunkName is what error messages call a script.
const chunkName = "user_script"

// Script is a compiled script. It never changes, and any number of goroutines may run it.
type Script struct {
	SHA      string // of its text
	ReadOnly bool   // its first line has the flag no-writes
	Bytes    int    // an estimate of its memory

	proto *lua.FunctionProto
}

// SHA returns the name that Redis gives to a script.
func SHA(source []byte) string {
	sum := sha1.Sum(source)
	return hex.EncodeToString(sum[:])
}

// CompileBytes estimates the memory that [Compile] needs for a while.
func CompileBytes(source []byte) int {
	source = source[:min(len(source), MaxSource)]
	return 128*len(source) + 16<<10*min(2+bytes.Count(source, []byte("function")), MaxFunctions)
}

// Compile compiles the text of a script.
func Compile(source []byte) (*Script, error) {
	if len(source) > MaxSource {
		return nil, fmt.Errorf("%w: at most %d bytes", ErrTooLarge, MaxSource)
	}
	s := &Script{SHA: SHA(source)}
	if bytes.HasPrefix(source, []byte("#!")) {
		end := bytes.IndexByte(source, '\n')
		if end < 0 {
			return nil, errors.New("invalid script shebang")
		}
		if err := s.readShebang(string(source[:end])); err != nil {
			return nil, err
		}
		source = source[end:] // the line break stays, so that lines keep their numbers
	}
	var err error
	if s.proto, err = translate(source); errors.Is(err, ErrTooLarge) {
		return nil, err
	} else if err != nil {
		return nil, fmt.Errorf("%s: %.200s", compileFailure, strings.Join(strings.Fields(err.Error()), " "))
	}
	s.Bytes = trim(s.proto) + len(source)
	return s, nil
}

// compileFailure begins the error for a script that is not Lua, as in Redis.
const compileFailure = "Error compiling script (new function)"

// readShebang reads a first line such as "#!lua flags=no-writes".
func (s *Script) readShebang(line string) error {
	words := strings.Fields(line)
	if words[0] != "#!lua" {
		return fmt.Errorf("unexpected engine in script shebang: %.80s", words[0])
	}
	for _, word := range words[1:] {
		flags, ok := strings.CutPrefix(word, "flags=")
		if !ok {
			return fmt.Errorf("unknown lua shebang option: %.80s", word)
		}
		for flag := range strings.SplitSeq(flags, ",") {
			switch flag {
			case "no-writes":
				s.ReadOnly = true
			case "", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys": // about states that a node does not have
			default:
				return fmt.Errorf("unexpected flag in script shebang: %.80s", flag)
			}
		}
	}
	return nil
}

// translate parses, rewrites and compiles. The rewriter refuses by a panic, and gopher-lua panics on some scripts too.
func translate(source []byte) (proto *lua.FunctionProto, err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case error:
			err = r
		default:
			err = fmt.Errorf("%v", r)
		}
	}()
	chunk, err := parse.Parse(bytes.NewReader(source), chunkName)
	if err != nil {
		return nil, err
	}
	return lua.Compile(rewrite(chunk), chunkName)
}

// trim frees the spare room that the compiler leaves in a function, and returns an estimate of the remaining bytes.
func trim(p *lua.FunctionProto) int {
	p.IsVarArg &^= lua.VarArgNeedsArg // the table "arg" of Lua 5.0 would be allocated without being counted
	p.Code, p.DbgSourcePositions = slices.Clone(p.Code), slices.Clone(p.DbgSourcePositions)
	size := 2<<10 + 16*len(p.Code) + 96*len(p.Constants) + 64*(len(p.DbgLocals)+len(p.DbgCalls)+len(p.DbgUpvalues))
	for _, inner := range p.FunctionPrototypes {
		size += trim(inner)
	}
	return size
}
