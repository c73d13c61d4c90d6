// Package modelapi knows the forms in which the APIs of model servers give and
// take messages: chat completions, Responses, Anthropic's Messages and Gemini's
// generateContent and Interactions. [Read] reads a stored message, whichever of them it came from;
// [Write] puts a history into the form that one of them takes.
//
// What an API returned goes back to that API as it is, whatever types and members it
// has. A reader keeps each part, call and result as an original beside what it
// understood of it. A writer sends the originals of its own API, and translates the
// rest from what was understood: text, files, calls and results. What was not
// understood is left out of a translation if the model wrote it, and is text if a
// user or a tool did.
//
// The package is pure. It decides nothing about which messages are shown.
//
// # What is changed because an API would refuse it
//
//   - All APIs: a call whose id is repeated, too long or has unusual characters gets another id. A file of a user or a
//     tool that the API does not take becomes a note.
//   - OpenAI and Anthropic: what the Python SDKs add is removed. That is parsed, parsed_output, parsed_arguments, and
//     null for status, caller and names such as async_.
//   - Chat Completions: empty fields and those that only answers have, such as annotations, are removed. Audio keeps
//     only its id. A refusal or a transcript becomes the content if there is none. Names of tools, and arguments that
//     are not a JSON object, are repaired. A picture or a file in an answer is replaced by its name.
//   - Responses: reasoning is left out if no item follows it. A call of a built-in tool that the client runs, such as
//     computer_call, is sent as a function call until its own output item is stored. A user's message goes back
//     without its id and status. After a piece of an answer was edited, redacted or cut off, later messages and
//     function calls of that answer lose their ids, and its calls of tools that ran at OpenAI are left out.
//   - Anthropic: blank text is left out, and so is thinking that has no signature, ends a message or follows a changed
//     history. A picture or a file in an answer is replaced by its name. At most four cache_control marks stay. The
//     use of a server tool and its result are left out when one of them is missing, but a paused turn keeps its last
//     use.
//   - Interactions: a thought is left out if it has no signature or ends the model's turn. A turn with calls that does
//     not begin with a thought gets one with Google's placeholder. The call and the result of a tool that ran at
//     Google are left out when one of them is missing.
//   - generateContent: an empty text without a signature is left out. If the first call of an answer has no signature,
//     it gets Google's placeholder.
package modelapi

// API names the form of messages that a model server takes.
type API string

// The forms that are known.
const (
	OpenAI    API = "openai" // chat completions, as many servers take them
	Responses API = "responses"
	Anthropic API = "anthropic"
	Gemini    API = "gemini" // generateContent

	Interactions API = "interactions" // of Gemini
)

// The roles of messages that are read.
const (
	System    = "system"
	User      = "user"
	Assistant = "assistant"
	Tool      = "tool"
)

// RoleFor gives the role that a message has for a model.
func RoleFor(role string) string {
	switch role {
	case System, "developer":
		return System
	case Assistant, "model", "ai", "bot":
		return Assistant
	case Tool, "function":
		return Tool
	}
	return User
}
