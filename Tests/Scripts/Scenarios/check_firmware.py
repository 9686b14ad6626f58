"""scripts/check reads new C of the firmware with the flags and the libraries of its build."""

import shutil

from node import PROJECT, main, same, scenario
from small_project import SmallProject


@scenario
def the_c_of_the_firmware_would_pass_as_new(node):
    project = SmallProject(node)
    project.link(".build/board")
    for folder in ["Board", "Device/Include", "Device/CortexM", "Device/Network", "Device/Ports/mps2-an386"]:
        shutil.copytree(f"{PROJECT}/Firmware/{folder}", project.root / "Firmware" / folder)
    project.write("Firmware/Device/Ports/new/chip.c", '#include "port.h"\nvoid run(void) { int unused; }\n')
    same(project.problems("c-compile c-lint"), ["c-compile failed on Firmware/Device/Ports/new/chip.c"])


main()
