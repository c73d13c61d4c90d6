// Package health has what a node says about its own state: degraded modes ([Problem]), and the reports that edges send
// to the core.
package health
