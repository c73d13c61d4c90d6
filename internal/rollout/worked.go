package rollout

import "slices"

// The rollouts that edges follow themselves.
const (
	Settings = "settings"
	// Models sets values of model servers. It is no part of Settings, because edges up to release 0.6.0 refuse a version
	// of that with a key that they do not know.
	Models = "settings.models"
)

// maxWorked is how many versions a node can go back by itself.
const maxWorked = 8

// Worked lists the versions that a node has tried and put in force, with their content. The last one is in force. The
// node keeps that one while a newer version is untried or refused, also if the rollout cannot be read.
type Worked []Tried

// Tried is a version that has worked at a node.
type Tried struct {
	ID   string `json:"id"`
	Text string `json:"text"`
}

// InForce returns the last version, or the zero value if there is none.
func (w Worked) InForce() Tried {
	if len(w) == 0 {
		return Tried{}
	}
	return w[len(w)-1]
}

// With returns a copy in which t is in force.
func (w Worked) With(t Tried) Worked {
	return append(slices.Clone(w[max(len(w)+1-maxWorked, 0):]), t)
}

// Toward returns what holds without a new trial when the node is to use the version given, which is empty for none.
// That is the given version if it has worked. Otherwise it is the last one that the rollout has not given up.
func (w Worked) Toward(given string, list []Version) Worked {
	if given == "" {
		return nil
	}
	if i := slices.IndexFunc(w, func(t Tried) bool { return t.ID == given }); i >= 0 {
		return w[:i+1]
	}
	for len(w) > 0 && givenUp(w.InForce().ID, list) {
		w = w[:len(w)-1]
	}
	return w
}

// givenUp reports whether a version was taken back, or another one came before it had reached all edges.
func givenUp(id string, list []Version) bool {
	i := slices.IndexFunc(list, func(v Version) bool { return v.ID == id })
	return i >= 0 && (list[i].Back != "" || i < len(list)-1 && !list[i].Everywhere())
}
