"""The programs under test. They run in integrations/python/.venv, and know nothing of the plan."""
