package redisapi

import (
	"bufio"
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/service/limits/limitstest"
)

//test:norace parses large inputs
func TestParsersOfCommands(t *testing.T) {
	limitstest.Check(t, limitstest.Parser{
		Name: "Redis command", Usual: 100, Past: MaxArgs + 1,
		Input: func(n int) []byte {
			return fmt.Appendf(nil, "*%d\r\n%s", n, strings.Repeat("$1000\r\n"+strings.Repeat("x", 1000)+"\r\n", n))
		},
		Parse: func(b []byte) error {
			_, err := reader{Reader: bufio.NewReader(bytes.NewReader(b)), memory: &meter{}}.command()
			return err
		},
	})
}
