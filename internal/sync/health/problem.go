package health

// Problem is a degraded mode to put in force. Name is stable, Detail for people.
type Problem struct{ Name, Detail string }
