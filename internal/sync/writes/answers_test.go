package writes_test

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/sync/writes"
)

func TestKeptAnswersAreSmallAndExact(t *testing.T) {
	t.Parallel()
	for _, size := range []int{100, 1200, 12_000, writes.MaxAnswerBytes - 200} {
		noise := func() (text string) {
			for len(text) < size {
				text += rand.Text()
			}
			return text
		}
		const steps = 300
		var sent [][]byte
		err := memstore.New().Update(func(tx session.Tx) error {
			var profile string
			for step := range steps {
				if step%(steps/2) == 0 { // a large write
					profile = noise()
				}
				sent = append(sent, fmt.Appendf(nil, `{"version":"a:%d","context":{"profile":%q,"step":%d}}`, step, profile, step))
				if err := writes.KeepAnswer(tx, "shop", "s", fmt.Sprint("step-", step), sent[step]); err != nil {
					return err
				}
			}
			for step, want := range sent {
				if got, err := writes.StoredAnswer(tx, "shop", "s", fmt.Sprint("step-", step)); err != nil || !bytes.Equal(got, want) {
					return fmt.Errorf("answer %d is %.80q, %v", step, got, err)
				}
			}
			stored := -2 * size
			for e, err := range tx.Scan(writes.AnswersPrefix("shop", "s"), nil, false) {
				if err != nil {
					return err
				}
				stored += len(e.Value)
			}
			if stored/steps > 200 {
				return fmt.Errorf("an answer to a small write takes %d bytes", stored/steps)
			}
			// Without its base, or with another one, a delta gives no answer and no wrong one.
			if err := tx.Put(writes.AnswerKey("shop", "s", "step-0"), sent[steps-1]); err != nil || size < writes.SmallAnswer {
				return err
			}
			if err := tx.Delete(writes.AnswerKey("shop", "s", fmt.Sprint("step-", steps/2))); err != nil {
				return err
			}
			for _, step := range []int{1, steps - 1} {
				if got, err := writes.StoredAnswer(tx, "shop", "s", fmt.Sprint("step-", step)); err != nil || got != nil {
					return fmt.Errorf("without its base answer %d is %.80q, %v", step, got, err)
				}
			}
			return nil
		})
		if err != nil {
			t.Errorf("context of %d bytes: %v", size, err)
		}
	}
}
