// Package streams moves frames through the streams of the core. [Packer] puts the frames of many edges into one
// message. [StreamReader] puts the messages of a stream in order, and [Stream] commits them to the store of a core
// node.
package streams
