package redisapi

// glob is a pattern of KEYS, SCAN or PSUBSCRIBE. As in Redis it matches bytes, not characters, so
// neither path.Match nor package regexp can read it.
type glob []globStep

// globStep is a star, or the bytes that may stand at one place.
type globStep struct {
	star  bool
	bytes [4]uint64
}

func (s *globStep) allow(from, to byte) {
	for c := int(min(from, to)); c <= int(max(from, to)); c++ {
		s.bytes[c/64] |= 1 << (c % 64)
	}
}

// pattern reads a glob. Every text within the limits is one.
func pattern(text string) (glob, error) {
	if len(text) > MaxPattern {
		return nil, errPattern
	}
	var g glob
	wildcards := 0
	for i := 0; i < len(text); i++ {
		var s globStep
		switch c := text[i]; {
		case c == '*':
			s.star, wildcards = true, wildcards+1
		case c == '?':
			s.allow(0, 255)
			wildcards++
		case c == '[':
			i += s.readClass(text[i+1:]) + 1
			wildcards++
		case c == '\\' && i+1 < len(text):
			i++
			s.allow(text[i], text[i])
		default:
			s.allow(c, c)
		}
		g = append(g, s)
	}
	if wildcards > MaxWildcards {
		return nil, errWildcards
	}
	return g, nil
}

// readClass reads what follows a bracket, and returns where the closing bracket is. The end of the text closes too.
func (s *globStep) readClass(text string) int {
	not := len(text) > 0 && text[0] == '^'
	i := boolean(not)
	for ; i < len(text) && text[i] != ']'; i++ {
		switch {
		case text[i] == '\\' && i+1 < len(text):
			i++
			s.allow(text[i], text[i])
		case i+2 < len(text) && text[i+1] == '-':
			s.allow(text[i], text[i+2])
			i += 2
		default:
			s.allow(text[i], text[i])
		}
	}
	for j := 0; not && j < len(s.bytes); j++ {
		s.bytes[j] = ^s.bytes[j]
	}
	return i
}

// matches goes back only to the last star, so it takes at most len(g) steps for each byte of the name.
func (g glob) matches(name string) bool {
	if name == "" { // Redis lets only the single star match the empty name
		return len(g) == 0 || len(g) == 1 && g[0].star
	}
	step, star, resume := 0, -1, 0
	for i := 0; i < len(name); {
		switch {
		case step < len(g) && g[step].star:
			star, resume, step = step, i, step+1
		case step < len(g) && g[step].bytes[name[i]/64]&(1<<(name[i]%64)) != 0:
			step, i = step+1, i+1
		case star < 0:
			return false
		default:
			resume++
			step, i = star+1, resume
		}
	}
	for step < len(g) && g[step].star {
		step++
	}
	return step == len(g)
}
