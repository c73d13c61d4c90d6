package health

// Near reports whether so much of a limit is used that the operator is told: three quarters.
func Near[N int | int64 | uint64](used, limit N) bool { return used >= limit-limit/4 }
