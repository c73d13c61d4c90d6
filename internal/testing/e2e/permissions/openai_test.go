package permissions

import "net/url"

// modelName is the scripted model of the node. Its answers repeat what users have said.
const modelName = "assistant"

func openaiRequests(s *scene) []request {
	const base = shopPath + "/openai"
	conversation := base + "/conversations/" + url.PathEscape(s.address)
	call := func(method, path string, body any) func() answer {
		return func() answer { return s.user.call(method, path, body) }
	}
	items := []object{{"role": s.role, "content": s.mark}}
	respond := func(instructions any) func() answer {
		return call("POST", base+"/responses",
			object{"model": modelName, "conversation": s.address, "input": items, "instructions": instructions})
	}
	says, answers, asks := s.does(talk).as(s.role), s.does(talk).as("assistant"), effect{act: askModel, name: modelName}
	return []request{
		s.reading("get a conversation", false, call("GET", conversation, nil)),
		s.reading("list items", true, call("GET", conversation+"/items", nil)),
		{name: "add items", needs: []effect{says}, writes: true, send: call("POST", conversation+"/items", object{"items": items})},
		{name: "set metadata", needs: []effect{s.does(set).removing(true)}, writes: true,
			send: call("POST", conversation, object{"metadata": object{"user": s.mark}})},
		{name: "delete a conversation", needs: []effect{s.does(erase)}, send: call("DELETE", conversation, nil)},
		{name: "respond", needs: []effect{asks, says, answers}, writes: true, shows: true, send: respond(nil)},
		{name: "respond to instructions", needs: []effect{asks.as("system"), says, answers}, writes: true, send: respond("Be brief.")},
	}
}
