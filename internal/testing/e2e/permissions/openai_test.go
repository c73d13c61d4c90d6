package permissions

import "net/url"

// modelName is the scripted model of the node. Its answers repeat what users have said.
const modelName = "assistant"

func openaiRequests(s *scene) []request {
	const base = shopPath + "/openai"
	conversation := base + "/conversations/" + url.PathEscape(s.address)
	call := func(method, path string, body any, headers ...string) func() answer {
		return func() answer { return s.user.call(method, path, body, headers...) }
	}
	items := []object{{"role": s.role, "content": s.mark}}
	respond := func(instructions any) func() answer {
		return call("POST", base+"/responses",
			object{"model": modelName, "conversation": s.address, "input": items, "instructions": instructions})
	}
	chat := func(session string, tools any) func() answer {
		return call("POST", base+"/chat/completions", object{"model": modelName, "messages": items, "tools": tools},
			"Causeway-Session", url.PathEscape(session))
	}
	tools := []object{{"type": "function", "function": object{"name": "pay"}}}
	says, asks := s.does(talk).as(s.role), effect{act: askModel, name: modelName}
	tells := asks // a model that is told the drawn message
	if s.role == "system" {
		tells = asks.as("system")
	}
	return []request{
		s.reading("get a conversation", false, call("GET", conversation, nil)),
		s.reading("list items", true, call("GET", conversation+"/items", nil)),
		{name: "add items", needs: []effect{says}, writes: true, send: call("POST", conversation+"/items", object{"items": items})},
		{name: "set metadata", needs: []effect{s.does(set).removing(true)}, writes: true,
			send: call("POST", conversation, object{"metadata": object{"user": s.mark}})},
		{name: "delete a conversation", needs: []effect{s.does(erase)}, send: call("DELETE", conversation, nil)},
		{name: "respond", needs: []effect{asks, says}, writes: true, answers: true, shows: true, send: respond(nil)},
		{name: "respond to instructions", needs: []effect{asks.as("system"), says}, writes: true, answers: true, send: respond("Be brief.")},
		{name: "chat in a session", needs: []effect{asks, says}, writes: true, answers: true, send: chat(s.address, nil)},
		{name: "chat with tools", needs: []effect{asks, says, says.as("assistant")}, writes: true, send: chat(s.address, tools)},
		s.unstored("chat", tells, chat("", nil)),
		s.unstored("compact", tells, call("POST", base+"/responses/compact", object{"model": modelName, "input": items})),
		s.unstored("embed", asks, call("POST", base+"/embeddings", object{"model": modelName, "input": s.mark})),
	}
}

// unstored gives a call of a model that names no session.
func (s *scene) unstored(name string, asks effect, send func() answer) request {
	return request{name: name, needs: []effect{asks, {act: enter, space: shop}}, apart: true, send: send}
}
