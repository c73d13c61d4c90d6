package arbiter

const SlotTries = slotTries
