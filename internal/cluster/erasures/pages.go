package erasures

import (
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/causeway-sync/causeway/internal/sync/erasure"
)

// questionsAtOnce is how many questions wait for one other node or region at a time.
const questionsAtOnce = 16

// Pages is [erasure.Pages] with several questions at a time.
func Pages(ask erasure.Ask, page func(erasure.Ask) (erasure.Told, error)) (erasure.Told, error) {
	return erasure.Pages(ask, together, page)
}

func together(count int, do func(int) error) error {
	var asking errgroup.Group
	var failed atomic.Bool
	asking.SetLimit(questionsAtOnce)
	for i := 0; i < count && !failed.Load(); i++ {
		asking.Go(func() error {
			err := do(i)
			if err != nil {
				failed.Store(true)
			}
			return err
		})
	}
	return asking.Wait()
}

// pager keeps an answer until its last page was asked for, so that the fleet is surveyed once for all pages.
type pager struct {
	mu   sync.Mutex // guards what follows
	ask  erasure.Ask
	told erasure.Told
}

// page returns one page of an answer. The first page always gets a new answer.
func (p *pager) page(ask erasure.Ask, answer func(erasure.Ask) (erasure.Told, error)) (_ erasure.Told, err error) {
	p.mu.Lock()
	told, kept := p.told, ask.After != "" && p.ask.SameBut(&ask)
	p.mu.Unlock()
	if !kept {
		if told, err = answer(ask); err != nil {
			return told, err
		}
	}
	page := told.Page(ask.After)
	p.mu.Lock()
	defer p.mu.Unlock()
	if page.More && !kept {
		p.ask, p.told = ask, told
	} else if !page.More && p.ask.SameBut(&ask) {
		p.ask, p.told = erasure.Ask{}, erasure.Told{}
	}
	return page, nil
}
