"""The target and the include paths with which clang reads a C file. They follow from the file's folder."""

import os
import platform
import subprocess
from functools import cache
from pathlib import Path

from project_files import ProjectFile, require_debian_packages

WASM = ["--target=wasm32", "-std=c17", "-ffreestanding", "-mbulk-memory"]


@cache
def module_headers() -> list[str]:
    """Returns an -I flag for each folder called include in Sources."""
    return [f"-I{folder}" for folder in sorted(Path("Sources").rglob("include"))]


@cache
def firmware_flags(port: str, features: str = "") -> list[str]:
    """Runs scripts/checking/firmware-flags, and returns the compiler flags that it prints for a port."""
    command = ["scripts/checking/firmware-flags", port]
    environment = os.environ | {"FEATURES": features}
    return subprocess.run(command, env=environment, capture_output=True, text=True, check=True).stdout.splitlines()


def musl_flags() -> list[str]:
    """Returns the flags for compiling against musl. Only the kernel's headers come from /usr/include."""
    processor = platform.machine()
    return [
        "-nostdlibinc",
        f"-isystem/usr/include/{processor}-linux-musl",
        f"-idirafter/usr/include/{processor}-linux-gnu",
        "-idirafter/usr/include",
    ]


def flags_for(file: ProjectFile) -> list[str]:
    if file.matches("Firmware/Device/Ports/*/*"):
        return firmware_flags(Path(file.path).parts[3])
    if file.matches("Firmware/Device/Features/bluetooth/*"):
        return firmware_flags("mps2-an386", "apps bluetooth")
    if file.matches("Firmware/Device/Features/radio/*"):
        return firmware_flags("mps2-an386", "apps radio")
    if file.matches("Firmware/*"):
        return firmware_flags("mps2-an386")
    if file.matches("SDK/apps/*", "Examples/apps/*", "Examples/devices/*", "Tests/*/Scenarios/wasm/*"):
        return [*WASM, "-ISDK/apps/c"]
    if file.matches("*/wasm/*"):
        require_debian_packages()
        return [*WASM, "-D__wasi__", "-isystem.build/debian/usr/include/wasm32-wasi"]
    if file.matches("Sources/Node/aether-init/*", "Sources/Systems/Machines/guest-init/*"):
        return ["-std=gnu11", *musl_flags(), *module_headers()]
    # The daemon, and programs of tests and benchmarks. Some of those are apps, or ports of the firmware.
    return ["-std=gnu11", *module_headers(), "-ISDK/apps/c", "-IFirmware/Device/Include"]
