"""Follows the guides on machines with systemd. See judge/README.md."""
