"""How a LangGraph thread is kept in a session; docs/reference/langgraph-threads.md has the rules for users.

The context's key langgraph holds the last checkpoint of each unmerged branch, with its pending writes and values, as
compressed strings. A checkpoint refers to a chain of messages by the first and last id. For other growing lists,
except lists of numbers, it stores only the new items.

Earlier checkpoints are in the session's changes. Nodes keep them until they are pruned, and likewise the files of
large values under keys that begin with k. A new worker reads the context and the messages. It reads the changes only
for the history, time travel, a merge or a DeltaChannel.

A checkpoint's member top is the highest id of all checkpoints before it, in any namespace. Clocks differ, so that need
not be its parent's id. A list with a limit reads only the last changes, and learns from top that no unread checkpoint
sorts among the listed ones. A checkpoint can also pass straight into the history, or leave the context without a
successor. So the context holds an entry of the kind bound, which has the highest id when no checkpoint there has it.
A worker that may not know the highest id, like any release up to 0.7.0, writes no top and removes the bound. Lists
then read the whole history, until a worker that has read it writes both again. The removal goes unnoticed if
another site writes a new bound at the same time, and the removing worker leaves no checkpoint in the context.

To prune, the checkpointer writes all that it keeps under keys with a new prefix, removes all earlier keys again, and
then sets and removes the key prune-PREFIX. Nodes free the earlier patches that have only checkpoints and no key with
that prefix. They free nothing if another site has continued the thread without having seen that key, because the merge
needs the common history.

When the checkpointer copies a message whose id has the reserved form k~… to another node or thread, the copy gets the
id was:k~…:. The state keeps the original id.
"""
