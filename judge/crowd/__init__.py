"""Tests of the OpenAI endpoint under a crowd, at real nodes."""
