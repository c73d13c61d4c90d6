package transfer

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// withTriesJoined returns a ledger in which each retried claim that was taken over has only its earliest try, with the outcomes
// of all tries. An import cannot tell that claims are tries of one request, so another try would stand there as a rival.
func (c *copying) withTriesJoined(key string, l session.Ledger) (session.Ledger, error) {
	takesOver := func(claim session.StoredClaim) bool { return claim.Over != vclock.Dot{} }
	if session.IsApprovalKey(key) || len(l) < 3 || !slices.ContainsFunc(l, takesOver) {
		return l, nil
	}
	ops := make([]session.Op, len(l))
	for i := range l {
		var err error
		if ops[i], _, err = session.OpAt(c.Reader, c.Space, l[i].Dot); err != nil {
			return nil, err
		}
	}
	earliest := map[vclock.Dot]int{} // for each try of such a claim, the index of the earliest try
	for _, claim := range l {
		first, listed := l.Find(claim.Over)
		if !listed {
			continue
		}
		tries := []int{first}
		for i := range ops {
			if i != first && session.IsRepeat(&ops[i], &ops[first]) {
				tries = append(tries, i)
			}
		}
		first = slices.MinFunc(tries, func(i, j int) int { return session.RankOf(&ops[i]).Compare(session.RankOf(&ops[j])) })
		for _, i := range tries {
			earliest[l[i].Dot] = first
		}
	}
	joined := slices.Clone(l)
	for i, claim := range l {
		if first, joins := earliest[claim.Dot]; joins && first != i {
			joined[first].Done = slices.Concat(joined[first].Done, claim.Done)
		}
		if first, joins := earliest[claim.Over]; joins {
			joined[i].Over = l[first].Dot
		}
	}
	return slices.DeleteFunc(joined, func(claim session.StoredClaim) bool {
		first, joins := earliest[claim.Dot]
		return joins && l[first].Dot != claim.Dot
	}), nil
}
