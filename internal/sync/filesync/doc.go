// Package filesync moves the files of sessions between nodes. [Uploader] sends files to a core node, and [Download]
// gets one from there. [Prefetch] knows which files a node lacks, and downloads them before a client asks.
package filesync
