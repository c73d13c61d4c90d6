package repair

var RemakeMethodOf = remakeMethodOf
var FillGapFrom = fillGapFrom

const NoRemake = noRemake
const RemakeHead = remakeHead
const RemakePack = remakePack
const RemakeFold = remakeFold
const RemakeSpace = remakeSpace
const DeleteRecord = deleteRecord
const WriteEmpty = writeEmpty
const ResetCursor = resetCursor
const MaxDamaged = maxDamaged
const MaxTries = maxTries

func (r *Repairer) Sound(key []byte) bool { return r.isSound(key) }

func RemadePrefixes() (prefixes []string) {
	for _, k := range remakes {
		prefixes = append(prefixes, k.prefix)
	}
	return prefixes
}
