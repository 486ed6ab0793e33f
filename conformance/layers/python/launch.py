"""Runs an adapter on this folder's layer, even if an older copy lies beside the adapter.

Arguments: the folder of paxos_host.py, and the adapter's file.
"""

import gc
import os
import sys
from types import ModuleType


def main(host_folder: str, adapter: str) -> None:
    gc.disable()  # the imports leave little garbage
    sys.path[:1] = [os.path.dirname(os.path.abspath(__file__)), host_folder]
    from paxos_program.tracebacks import format_error

    sys.path[:2] = [os.path.dirname(adapter)]
    sys.argv = [adapter]
    module = sys.modules["__main__"] = ModuleType("__main__")
    module.__file__ = adapter
    try:
        with open(adapter, "rb") as file:
            code = compile(file.read(), adapter, "exec", dont_inherit=True)
        exec(code, vars(module))  # noqa: S102
    except Exception as error:  # noqa: BLE001 (the adapter's own)
        sys.exit(format_error(error))
    sys.exit("The adapter has ended without calling serve_program.")


if __name__ == "__main__":
    main(*sys.argv[1:])
