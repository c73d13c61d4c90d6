// Package erase writes the ops that erase sessions on request: all sessions of a name ([Name]), all with a label ([Label]), and
// those that arrive after the request ([Due]). Package merge applies these ops and purges the content.
package erase
