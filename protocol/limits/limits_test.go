package limits_test

import (
	"testing"

	"github.com/causeway-sync/causeway/protocol/limits"
)

func TestNilSetHasTheConstants(t *testing.T) {
	var s *limits.Set
	if s.Of(limits.Wants, 8) != 8 || s.Full(limits.Wants, 7, 8) || !s.Full(limits.Wants, 8, 8) {
		t.Error("a nil set does not apply the constant")
	}
}

func TestSetShrinksAndCounts(t *testing.T) {
	s := &limits.Set{Small: map[limits.Name]int{limits.Wants: 2, limits.Marks: 100}}
	if s.Full(limits.Wants, 1, 8) || !s.Full(limits.Wants, 2, 8) || s.Reached[limits.Wants] != 1 {
		t.Errorf("the small limit does not apply, or the counts are wrong: %v", s.Reached)
	}
	if got := s.Of(limits.Marks, 64); got != 64 {
		t.Errorf("a limit has grown to %d", got)
	}
}
