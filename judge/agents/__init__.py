"""A seeded tester of agent programs that ask staff before they pay. See README.md."""
