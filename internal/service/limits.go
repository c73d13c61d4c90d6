package service

const (
	// MaxPage is the number of items in one page; more is treated as this many.
	MaxPage = 1000
	// MaxConns is how many clients may stay connected, unless options say otherwise.
	MaxConns = 10_000
)
