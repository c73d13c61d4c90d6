// Package panicfile fails a run of tests in which a node has survived a panic.
//
// Tests start nodes in many ways: in their own process, through a shell, or from Python. Not all of them keep the node's log.
// All those nodes inherit the environment, so they report to the file that [process.PanicFileVariable] names.
package panicfile

import (
	"errors"
	"fmt"
	"os"

	"github.com/causeway-sync/causeway/internal/run/process"
)

// Variable is the name under which the nodes of a run must get the path of the file.
const Variable = process.PanicFileVariable

// Watch calls run with the path of a new file. It returns the error of run, joined with the panics that nodes have reported there.
func Watch(run func(path string) error) error {
	file, err := os.CreateTemp("", "causeway-panics-")
	if err != nil {
		return err
	}
	err = errors.Join(file.Close(), run(file.Name()))
	reports, unread := os.ReadFile(file.Name())
	if len(reports) > 0 {
		err = errors.Join(err, fmt.Errorf("a node has survived a panic:\n%.8000s", reports))
	}
	return errors.Join(err, unread, os.Remove(file.Name()))
}
