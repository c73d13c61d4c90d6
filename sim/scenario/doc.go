// Package scenario reads what a simulation is to do from YAML, and writes it
// back.
//
// A scenario file has one document of our own, which names nodes, links,
// workload, calls, faults and expectations, and any number of Chaos Mesh
// NetworkChaos documents beside it. [Load] turns them into a [plan.Plan]. The plan
// is a function of the text and the seed: the seed chooses where a NetworkChaos
// document leaves a choice (mode one, fixed, …). sim/scenario/README.md lists every
// key.
//
// Reading is strict, as that of internal/run/config: everything that is wrong is
// reported at once, each fault as a *config.FieldError with file and line.
// Beyond types and ranges that covers what cannot be meant: a node that does not
// exist, a selector that matches nothing, faults that contradict each other, a
// time beyond the length. A plan that was drawn and not written by a person may
// contain such things; [Write] marks it as drawn, and Load lets them through.
//
// A NetworkChaos document begins when a faults entry names it ({at: 2m, chaos: NAME}), at its annotation causeway.at,
// or at once. It lasts for its duration, the entry's for, or to the healing. A node is a pod in namespace default (label
// causeway.namespace: prod for another). All selectors work but nodes, nodeSelectors and annotationSelectors; one that
// matches nothing is refused. All modes work; the seed and the document's name choose. All actions work, with the rates
// of Chaos Mesh; of bandwidth only rate and limit count. externalTargets are nodes. scheduler and other kinds of
// document are refused.
//
// Scenarios that ship lie in sim/scenarios; see [Names] and [Shipped].
package scenario
