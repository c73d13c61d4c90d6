"""Tests of the four client libraries at real nodes. README.md describes them."""
