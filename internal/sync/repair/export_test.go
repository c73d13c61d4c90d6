package repair

var RemakingOf = remakingOf
var FillGapFrom = fillGapFrom

const NoRemake = noRemake
const HeadAgain = headAgain
const PackAgain = packAgain
const FoldAgain = foldAgain
const SpaceAgain = spaceAgain
const DropIt = dropIt
const EmptyAgain = emptyAgain
const CursorAgain = cursorAgain
const MaxDamaged = maxDamaged
const MaxTries = maxTries

var RestoreOpFrom = restoreOp

func (r *Repairer) Sound(key []byte) bool { return r.sound(key) }
func (r *Repairer) Busy() bool            { return r.busy }

func RemadePrefixes() (prefixes []string) {
	for _, k := range remakes {
		prefixes = append(prefixes, k.prefix)
	}
	return prefixes
}
