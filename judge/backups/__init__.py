"""A random test of backups, restores and a small file cache while large values are overwritten."""
