// Package importer writes conversations from files into a space of a node, for causeway import.
//
// [Importer.ImportFiles] writes only what the node lacks, so an import can be repeated, and goes on where it was interrupted.
// A conversation that is damaged or refused does not stop the others: the [Result] lists it. [Importer.Write] and
// [Importer.Merge] write a single conversation.
//
// Package internal/chatfile parses the formats, and package exporter says where the attachments of an export lie. This
// package prints nothing.
package importer
