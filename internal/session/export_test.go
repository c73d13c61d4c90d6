package session

// Private names that the external tests use.

const (
	FieldBodyMax   = fieldBodyMax
	FieldLast      = fieldLast
	LabelPrefixAll = labelPrefixAll
	PackPrefixAll  = packPrefixAll
	RecCallID      = recCallID
	RecEpoch       = recEpoch
	RecResults     = recResults
	RecSettled     = recSettled
)

type PackedOp = packedOp

var (
	AppendBody    = Body.append
	OpFields      = (*Op).fields
	ChainAfter    = chainAfter
	CheckJSON     = checkJSON
	DecodeBody    = decodeBody
	DecodeChecked = decodeChecked
	DecodePack    = decodePack
	EncodePack    = encodePack
	FoldKey       = foldKey
	FoldPrefix    = foldPrefix
	LabelledKey   = labelledKey
	PackKey       = packKey
)

func (p *ParsedPatch) Plain() []Leaf { return p.plain }

var RunsKey = runsKey
