// Package timesync has the exchange by which a node asks the core for the time, and resets a hybrid clock that has run
// ahead. It also says what is certainly due while the time sources and the system clock disagree.
//
// A hybrid clock never goes back, so a node that wrote while its clock was ahead would stay ahead for ever. When the
// time sources agree and the clock is more than 2.5 s ahead, the node takes a new origin with a new clock.
package timesync
