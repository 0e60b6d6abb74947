"""The Python host. Each experiment has a module, which gets the row and the arguments."""

import sys
from importlib import import_module

import_module(f"hosts.python.{sys.argv[1]}").main(*sys.argv[2:])
