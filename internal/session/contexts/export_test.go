package contexts

// Private names that the external tests use.

var PatchLeaves = patchLeaves
