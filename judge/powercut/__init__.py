"""Power cuts below the file system. See docs/internals/power-cuts.md."""
