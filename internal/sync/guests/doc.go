// Package guests decides which spaces an edge carries beyond its configuration, because a visiting client uses them.
// [Guests] has the rules, and [Carrier] connects them to a node. When a visit has ended, [Departure] deletes its copy.
//
// The edge fetches a whole space and not one session, because feeds are chained per space and have no gaps. Each change
// of the carried spaces restarts the deliveries, so the edge takes ten spaces at once and then one a second.
package guests
