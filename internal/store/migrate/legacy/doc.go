// Package legacy reads and upgrades what earlier releases stored. It has the single steps of migrations 1 to 4,
// and the notices of replaced values that the sweep adds.
package legacy
