// Package modelview builds the prompt for a model: the last whole turns of a session that fit a budget, in the form of one model
// API, with exactly one result for each tool call. [Page] is the entry point. Package modelapi translates single messages.
package modelview
