"""Power cuts below the file system. See judge/powercut/README.md."""
