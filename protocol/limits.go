package protocol

import (
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Version is the latest protocol version: this package reads messages of it and of
// every earlier one, and writes each for the earliest that understands it.
const Version = 2

// LeastVersion is what others have to understand to deal with a node of this version: all
// that they cannot do without is written for it.
const LeastVersion = 1

// Bounds on bytes and counts. Encoders and decoders refuse what exceeds them.
const (
	MaxFrameOps       = 256                   // ops in one frame
	MaxFrameBytes     = 512 << 10             // encoded frame, compressed or not
	MaxFrameRawBytes  = 1 << 20               // a frame's entries after decompression
	MaxOpBytes        = session.MaxOpBytes    // one op
	MaxMessageBytes   = 1<<20 - 8<<10         // encoded message; leaves NATS room for headers
	FrameBytesBudget  = 448 << 10             // op bytes to put into one frame: fits MaxFrameBytes uncompressed
	FirstFrameBytes   = 64 << 10              // the same as long as a link has not shown that it is quick
	MaxDeliverFrames  = 64                    // frames in one delivery to a neighbour, or on a link that may be thin
	MaxDeliverOps     = 512                   // ops to put into one delivery
	MaxReceipts       = 512                   // receipts in one message
	MaxSpacesPerNode  = 1024                  // spaces in one part of an attach, and spaces that a node carries by name
	MaxFeedsPerSpace  = vclock.MaxWidth       // origins that one part lists of a space
	MaxFeedsPerAttach = vclock.MaxWidth       // feeds of all spaces in one part; its answer may have twice as many
	MaxFeedsPerStep   = 8 * MaxFeedsPerAttach // with those that checkpoints stand for: a part ends before the next space
	MaxParts          = 2048                  // of one list of heads
	MaxFeedsPerAsk    = 256                   // feeds in one HeadsAsk
	MaxOpsPerAsk      = 32                    // ops that one OpAsk is for
	MaxSeqsPerAsk     = 64                    // numbers in one ChainsAsk
	MaxSessionOps     = 2048                  // ops in one SessionOps
	MaxFilePart       = 256 << 10             // bytes of a file in one message
	MaxFileVersion    = 16 << 10              // bytes of [FilePart.Uploaded]
	MaxFileBytes      = 1 << 40               // a file
	MaxFilesListed    = 1024                  // files in one FileList
	MaxModes          = 64                    // degraded modes in one NodeReport
	MaxRollouts       = 64                    // rollouts in one NodeReport
	MaxDigests        = 256                   // sessions in one Digest
	MaxDetailBytes    = 512                   // text for people in a refusal
	MaxNameBytes      = session.MaxNameBytes  // node, cluster, space, instance
	MaxSeq            = 1 << 62               // no feed gets there; keeps sums from wrapping
	MaxCount          = 1 << 16               // stores, partitions
)

// CompressAbove is the number of bytes of ops in one delivery from which on the delivery is compressed.
const CompressAbove = 16 << 10

// Bounds on what the machines keep.
const (
	CreditWindow     = 64      // deliveries sent and not yet credited, per attachment
	FirstWindow      = 4       // the same for large ones, as long as a link has not shown that it is quick
	CreditBytes      = 4 << 20 // with so many bytes of ops not yet credited no delivery follows: they wait in the node's memory
	MaxAttachments   = 8192    // per core node, unless CoreConfig.Attachments is set
	MaxInFlight      = 32      // feeds with a question or a frame on its way, per edge half
	MaxReadsInFlight = 16      // reads of the store under way, per core node
	MaxWants         = 4096    // feeds with a gap that a core node asks for at a time
	MaxRetired       = 8       // former incarnations remembered per store, instances per node
	MaxMarks         = 64      // chains of our own that the uplink remembers per feed
	MaxClaims        = 16      // chains of others that wait for ours, per feed
	MaxStores        = 64      // stores whose receipts are counted
)

// Times that both halves share, unless their configurations say otherwise.
const (
	HeartbeatEvery = time.Second      // core to edge, when nothing else was sent
	KeepaliveEvery = 3 * time.Second  // edge to core, when nothing else was sent
	QuietFor       = 30 * time.Second // edge to core, once nothing happens at all; see quiet.go
	IdleDrop       = 10 * time.Second // silence after which a core node drops an attachment
	PartPatience   = 2 * time.Minute  // without a further part or its answer, until a list of heads is given up
)
