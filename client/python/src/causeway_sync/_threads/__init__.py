"""How a LangGraph thread is kept in a session; docs/integrations/langgraph-threads.md describes the format."""
