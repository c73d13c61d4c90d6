package erase

// Private names that the external tests use.

const ErasureBatch = erasureBatch
