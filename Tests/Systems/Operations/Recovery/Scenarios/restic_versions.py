"""Runs a scenario once with the system's restic, and once with restic 0.18."""

import ctypes
import os
import subprocess

from node import PROJECT, Skipped, scenario

NEWER_RESTIC = PROJECT + "/.build/restic/bin"
# The daemon looks here before it looks in /usr/bin.
LOCAL_PROGRAMS = "/usr/local/bin"
CLONE_NEWNS = 0x20000


def use_private_mounts():
    """Keeps the mounts of this process and its children from the host. Call it before any thread is started."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS) != 0:
        raise OSError(ctypes.get_errno(), "unshare")
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)


def with_both_restics(function):
    def with_newer_restic(node):
        if not os.path.exists(NEWER_RESTIC):
            raise Skipped("restic 0.18 comes from conda-forge")
        node.sh(f"mount --bind {NEWER_RESTIC} {LOCAL_PROGRAMS}")
        try:
            function(node)
        finally:
            node.sh(f"umount -l {LOCAL_PROGRAMS}")

    with_newer_restic.__name__ = function.__name__ + "_with_restic_0_18"
    scenario(function)
    scenario(with_newer_restic)
    return function
