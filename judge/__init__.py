"""Runs a real causeway cluster under faults, and judges it by its manual: see judge/README.md.

The judge imports nothing of the product. It knows the command line, the HTTP API and the manual.
"""
