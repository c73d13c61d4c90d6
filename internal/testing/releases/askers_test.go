package releases

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

const askersSince = "0.7.0" // the first release that can write the cluster "askers"

// The people who ask in the session "family". Each person asks one question, which is that person's name.
var askers = []string{"ann", "bo", "cy"}

// Today's nodes show a release's conversation of several askers. The turn that the release erased stays erased, and
// a new erasure takes only the turn of its own person.
func TestStoredAskers(t *testing.T) {
	t.Parallel()
	Each(t, Since(askersSince), func(t *testing.T, r Release) {
		nodes := rememberedNodes(t, r.Unpack(t, "askers"))
		was := r.shown(t, "askers")
		for _, n := range nodes { // alone, so that no other node can fill a gap
			n.Start(today(t))
			for _, fault := range lost(n.Node.Node, was[n.Node.Node], value(t, marshal(t, showAskers(t, n)))) {
				t.Error(fault)
			}
			n.Stop()
		}
		startAll(today(t), nodes...)
		eraseAsker(t, nodes, "cy")
		awaitQuestions(t, nodes, "ann")
	})
}

// writeAskers stores a turn of each asker, and erases one asker in all spaces. It returns what the API shows, by the
// name of each node.
func writeAskers(t *testing.T, r Release, dir string) object {
	nodes := rememberedNodes(t, dir)
	startAll(r.Binary(t), nodes...)
	till := nodes[1]
	awaitClearingInPlace(t, till.URL)
	for _, person := range askers {
		request := object{"model": "assistant", "messages": []object{{"role": "user", "content": person}}}
		e2etest.Call(t, "POST", till.URL+openAI+"/chat/completions", request, 200, nil,
			"Causeway-Session", "family", "Causeway-User", person, "Causeway-History", "stored")
	}
	eraseAsker(t, nodes, "bo")
	awaitQuestions(t, nodes, "ann", "cy")

	converge(t, nodes...)
	shown := object{}
	for _, n := range nodes {
		shown[n.Node.Node] = showAskers(t, n)
	}
	stopAll(nodes...)
	return shown
}

// eraseAsker erases a person in all spaces, at the core node.
func eraseAsker(t *testing.T, nodes []*Node, person string) {
	t.Helper()
	converge(t, nodes...)
	hub := nodes[0]
	run(t, "", hub.Binary, "erase", "--label", "user="+person, "--all-spaces", "--yes", "--node", hub.URL)
}

// awaitQuestions waits until each node shows exactly these questions in the session "family".
func awaitQuestions(t *testing.T, nodes []*Node, want ...string) {
	t.Helper()
	for _, n := range nodes {
		e2etest.Await(t, n.Node.Node+" to show only the questions of the people who are not erased", func() bool {
			var questions []string
			for _, m := range e2etest.Messages(t, n.URL, "default", "family") {
				for _, person := range askers {
					if m.Role == "user" && strings.Contains(string(m.Content), strconv.Quote(person)) {
						questions = append(questions, person)
					}
				}
			}
			return slices.Equal(questions, want)
		})
	}
}

func showAskers(t *testing.T, n *Node) object {
	t.Helper()
	session := view(t, n.URL, "family")
	if n.Role != "core" {
		dropDurability(session)
	}
	labelled := object{}
	for _, person := range askers {
		labelled[person] = sessionsOf(t, n.URL, "label=user="+person)
	}
	return object{"session": session, "labelled": labelled}
}
