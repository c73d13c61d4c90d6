"""A random tester for faults between features. See docs/internals/pairs.md."""
