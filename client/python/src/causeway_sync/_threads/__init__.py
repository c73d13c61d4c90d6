"""How a LangGraph thread is kept in a session; docs/reference/langgraph-threads.md describes the format."""
