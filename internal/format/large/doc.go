// Package large keeps JSON that is too large for an op in a file of its session.
//
// A [Packer] cuts the longest values out of the JSON, puts them one behind the other into a file, and leaves a
// reference in the place of each. [Expand] puts the values back. The JSON around the references keeps its shape, so
// a message still shows which tools it calls, and a patch of the context still has its paths.
//
// A reference is a JSON string:
//
//	"\u0010causeway:FILE:OFFSET:SIZE:SUM[:NAMED…]"
//
// FILE is the id of the file, and SUM is the beginning of the value's SHA-256. NAMED are the ids of other files that
// the value mentions. Every release keeps the files whose ids stand in a message or a context, so a node that does not
// know references keeps these files too. A reference does not name a session: it is always read in the session of its op.
//
// A client's string that begins like a reference is stored with that beginning twice, and [Expand] removes one. The
// first character, U+0010, has only one spelling in JSON, so no other escape can get a reference past the [Packer].
//
// The package does no IO.
package large
