"""Cuts two regions apart, heals them, and then loses one for good. See judge/README.md."""
