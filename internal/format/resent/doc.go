// Package resent decides what a session gets of a history that a program sends again.
//
// Most frameworks send the whole chat with each request. They trim it, reword it, and add turns of their own. The OpenAI
// endpoint reads the end of the session into an [Ending], and asks [Ending.Plan] which items of the request are new. The
// endpoint then stores those items, and builds the model's input.
//
// The laws that the plan follows are in docs/reference/openai.md, under "Resent histories". Comments here name them by
// their numbers, and the lower number wins. Law 2 is about erasures, and is decided in [session.Head.Departure].
//
// The plan looks for the border: the answer in the request behind which all is new.
//
//	session:  q1 a1 q2 a2
//	request:        q2 a2 q3 a3 q4      (the program has answered q3 itself)
//	                   ^ the border
//
// HAZARD: a removed message leaves no trace of its text, so nothing tells it from a turn of the program's own. If a
// removal may have taken something behind the session's last answer, the border is therefore the request's last answer, a3 in
// the example, whether the session has that answer or not.
package resent
