package check

// denials: a client that sends a version of a session is never told that there is no such session. The version
// proves that there is one, however far the node is behind.
//
// One case is excused, see [Call].Reused.
func denials(ix *index) Verdict {
	j := newJudge("a version proves its session", "I6")
	for i := range ix.h.Calls {
		c := &ix.h.Calls[i]
		if c.Last == "" || !c.missed() {
			continue
		}
		j.Examined++
		if !c.Away && !c.Reused {
			j.violate("", Violation{Node: c.Node, Session: c.Space + "/" + c.Session, At: c.End, Calls: []int{i}},
				"%s told call %d (%s) that there is no such session, although it came with version %s", c.Node, i, c.Do, c.Last)
		}
	}
	return j.done()
}

// missed reports whether the node did not have the session of a call.
func (c *Call) missed() bool {
	return c.Outcome == Refused && code(c.Code) == "session_not_found" ||
		c.Outcome == OK && c.Seen != nil && c.Seen.Gone == "unknown"
}
