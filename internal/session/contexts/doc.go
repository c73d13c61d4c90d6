// Package contexts computes the context of a session: a JSON object whose leaves are stored as registers, counters and sets.
// [Render] builds the object from the leaves, and lists its conflicts. [Patch] and [Adjust] work out which leaves a write
// changes, and [Touched] reads only those. [ContextSizes] keeps a context within its limit.
package contexts
