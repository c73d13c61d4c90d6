"""Restores a core from an old backup, and checks what the edges give back. See judge/README.md."""
