"""Cuts two regions apart, heals them, and then loses one for good. See docs/internals/judge.md."""
