package releases

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// testerPorts is the number of ports that the random tester chooses from: PORTS in judge/pairs/network.py.
const testerPorts = 100

// The latest release and today's build answer the same random requests alike, except where differences.txt gives a reason.
func TestSameAnswers(t *testing.T) {
	t.Parallel()
	released, root := All[len(All)-1].Binary(t), need.Repository(t)
	python := need.Tool(t, "python3")
	need.Tool(t, "setpriv")
	reasons, err := filepath.Abs("testdata/differences.txt")
	must(t, err)

	// Go caches a test's result until a file that the test itself has read changes.
	readFile(t, reasons)
	_, err = os.ReadDir(filepath.Join(root, "judge", "pairs"))
	must(t, err)

	offsets := make([]int, testerPorts)
	for i := range offsets {
		offsets[i] = i
	}
	port := strconv.Itoa(porttest.Base(t, offsets...))
	t.Logf("%s", run(t, root, python, "-m", "judge.pairs.differential", released, today(t), reasons, "--exact", "--first-port", port))
}
