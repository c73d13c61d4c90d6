"""How a LangGraph thread is kept in a session; docs/integrate/langgraph-threads.md describes the format."""
