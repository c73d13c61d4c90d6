"""How a LangGraph thread is kept in a session; docs/reference/langgraph-threads.md has the rules for users.

The context's key langgraph holds the last checkpoint of each unmerged branch, with its pending writes and values, as
compressed strings. A checkpoint refers to a chain of messages by the first and last id. For other growing lists,
except lists of numbers, it stores only the new items.

Earlier checkpoints are in the session's changes. Nodes keep them until they are pruned, and likewise the files of
large values under keys that begin with k. A new worker reads the context and the messages. It reads the changes only
for the history, time travel, a merge or a DeltaChannel. For a list with a limit it reads the last changes; see `tail`.

To prune, the checkpointer writes all that it keeps under keys with a new prefix, removes all earlier keys again, and
then sets and removes the key prune-PREFIX. Nodes free the earlier patches that have only checkpoints and no key with
that prefix. They free nothing if another site has continued the thread without having seen that key, because the merge
needs the common history.

When the checkpointer copies a message whose id has the reserved form k~… to another node or thread, the copy gets the
id was:k~…:. The state keeps the original id.
"""
