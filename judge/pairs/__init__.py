"""A random tester for faults between features. See judge/pairs/README.md."""
