"""Prints the metadata of the fence agents in an unpacked Debian root, as JSON by agent name.

Usage: python3 -I -S -B fence-metadata.py ROOT AGENT...

The only action run is `metadata`, which contacts no device. An agent that fails gives "".
"""
import glob
import json
import os
import runpy
import sys
import types
import warnings

# The agents import these at their start, but do not need them to print metadata.
STUBBED = """pexpect pipes pycurl requests requests.adapters requests.exceptions requests.packages
suds suds.client suds.sudsobject suds.transport suds.transport.http suds.xsd suds.xsd.doctor
urllib3""".split()


class Anything(type):
    """A class that can be called and subclassed, and has every attribute."""

    def __getattr__(cls, name):
        if name.startswith("__"):
            raise AttributeError(name)
        return cls


class Stub(metaclass=Anything):
    def __init__(self, *args, **keywords):
        pass


def stub_module(name):
    module = types.ModuleType(name)
    module.__getattr__ = lambda attribute: getattr(Stub, attribute)
    return module


def become_agent(root, path):
    arguments = [path, "-o", "metadata"]
    with open(path, "rb") as file:
        is_compiled = file.read(4) == b"\x7fELF"
    if is_compiled:
        # Use the release's own C library, which may be newer than this machine's.
        folders = glob.glob(f"{root}/usr/lib/*-linux-*") + glob.glob(f"{root}/lib/*-linux-*")
        loader = next(one for folder in folders for one in glob.glob(f"{folder}/ld*.so.*"))
        os.execv(loader, [loader, "--library-path", ":".join(folders), *arguments])
    sys.argv = arguments
    runpy.run_path(path, run_name="__main__")
    sys.exit()


def metadata(root, name):
    """Runs the agent in a fork, which is much cheaper than a new interpreter."""
    reader, writer = os.pipe()
    if os.fork() == 0:
        os.dup2(writer, 1)
        become_agent(root, f"{root}/usr/sbin/{name}")
    os.close(writer)
    with open(reader, encoding="utf8") as output:
        text = output.read()
    return text if os.wait()[1] == 0 else ""


def main(root, *names):
    warnings.simplefilter("ignore")
    sys.modules.update({name: stub_module(name) for name in STUBBED})
    sys.path.insert(0, f"{root}/usr/share/fence")
    __import__("fencing")  # compile the agents' library only once
    print(json.dumps({name: metadata(root, name) for name in names}))


main(*sys.argv[1:])
