# The codes that this endpoint adds to those of package problem. The texts are Markdown, with links from docs/reference.
# UPDATE=1 go test ./internal/api/httpapi/problem -run Documented writes them into docs/reference/errors.md.

unsupported_parameter:
  status: 400
  text: |
    The node or the model server cannot honour the [field](openai.md#fields) that `param` names.
invalid_value:
  status: 400
  text: |
    The field that `param` names has a wrong type or value.
context_length_exceeded:
  status: 400
  text: |
    The history is too long for the model. Set `truncation` to `auto`, or shorten the input and the system messages.
item_already_in_conversation:
  status: 400
  text: |
    The conversation has an item with this id. Send only new items.
model_refused:
  status: 400
  text: |
    The model server has refused the request, and the message gives its reason. If the server gave a code, the answer has that code instead.
model_not_found:
  status: 404
  text: |
    No server in `models` offers this model for the space. `GET /models` lists the models that you can call.
taken_over:
  status: 409
  text: |
    A person has [taken over](../develop/serving.md#take-over) the conversation, so no model answers.
    The node stores the question, and lists the session as waiting.
overtaken:
  status: 409
  text: |
    The client had left, and the conversation has gone on, so the turn was not stored.
response_elsewhere:
  status: 409
  text: |
    Another node runs the response, and the message names it. Ask that node.
too_many_responses:
  status: 429
  text: |
    The token has [too many responses](openai.md#limits) in progress.
rate_limit_exceeded:
  status: 429
  text: |
    A model server has reported its rate limit, and no other server has answered. Try again after `Retry-After`.
    If the message says "Request too large", no wait helps: send less, or let the node [shorten the history](openai.md#what-a-model-server-gets).
model_broken:
  status: 502
  text: |
    The model server's answer broke off. Send the request again.
response_too_large:
  status: 502
  text: |
    The model's answer exceeds the [limit](openai.md#limits). Set `max_output_tokens`.
model_unavailable:
  status: 503
  text: |
    No model server has answered: see [`model_server_down`](#model_server_down). `param` names the field that kept a fallback from
    answering, if there is one.
response_timeout:
  status: 504
  text: |
    The answer took longer than the [limit](openai.md#limits). Ask for a shorter answer, or use a faster model.
interrupted:
  status: 200
  text: |
    A background response has failed, because its node has stopped or cannot be reached. Ask
    again.
