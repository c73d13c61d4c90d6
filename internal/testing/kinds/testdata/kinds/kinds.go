// Package kinds has a type switch that forgets a kind.
package kinds

//sumtype:decl
type shape interface{ isShape() }

type (
	circle struct{}
	square struct{}
)

func (circle) isShape() {}
func (square) isShape() {}

func round(s shape) bool {
	switch s.(type) {
	case circle:
		return true
	default:
		return false
	}
}
