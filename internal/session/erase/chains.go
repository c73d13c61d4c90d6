package erase

import (
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
)

// maxChainsRead bounds the cost of a report in a space with very many chains.
const maxChainsRead = 2000

// NamelessChains counts the chains of the OpenAI endpoint that name no person, and that no erasure by person can therefore find.
// more says that the space has further chains, which were not read.
func NamelessChains(r session.Reader, space string) (count int, more bool, _ error) {
	id := session.ChainPrefix
	for range maxChainsRead {
		next, err := session.SessionFrom(r, space, session.KeyAfter(space, id))
		if err != nil || !strings.HasPrefix(next, session.ChainPrefix) {
			return count, false, err
		}
		id = next
		m, err := session.HeadAt(r, space, id)
		if err != nil {
			return count, false, err
		}
		if m == nil || !m.Visible() || m.Messages == 0 {
			continue
		}
		if labels := m.AllLabels(); len(session.NamesIn(labels)) == 0 && !session.IsWorkingCopy(id, labels) {
			count++
		}
	}
	return count, true, nil
}
