"""The ports for boards that people can buy, each on its emulator, from the file that a user puts on the board."""

import base64
import json
import os
import re
import select
import shutil
import struct
import subprocess
from pathlib import Path

import host_functions
import wasmtime
from bench import PATIENCE, Bench, eventually
from board_network import TOKEN, build_gateway, echoes
from boards import BUILT, Console
from emulators import NRF52840DK, NucleoH753ZI, Pico
from node import PROJECT, Collected, free_port, main, same, scenario, write

GUIDE = Path(PROJECT, "docs/guides/thermostat.md").read_text()


def follow_the_guide(node, kind):
    bench = Bench(node, kind)
    port = bench.fleet.ports["mqtt"]
    manifest = re.findall(r"```yaml\n(.*?)```", GUIDE, re.DOTALL)[1]
    commands = re.search(r"```sh\n(.*?)```", GUIDE, re.DOTALL)[1].splitlines()
    same(manifest, Path(PROJECT, "Examples/devices/thermostat.yaml").read_text())
    assert len(manifest.splitlines()) <= 30 and len(commands) == 3
    assert re.search(rf"`{kind.name}`.* \| {kind.relay_pin} \|", GUIDE)
    write(node.folder + "/thermostat.yaml", manifest.replace("pin: 15", f"pin: {kind.relay_pin}").replace("localhost", f"127.0.0.1:{port}"))

    node.sh(commands[0].replace("pico /media/$USER/RPI-RP2", f"{kind.name} drive --firmware {BUILT}"))
    bench.plug_in()
    board = bench.board
    board.set_temperature(15)
    node.sh(commands[1])
    reader = node.spawn(commands[2].replace("localhost", f"127.0.0.1 -p {port}"), stdout=subprocess.PIPE)
    eventually(board.is_relay_on)
    states = Collected(reader.stdout)
    states.until(lambda line: line.strip() == "true")
    reader.terminate()
    assert [line.strip() for line in states.seen] in [["true"], ["false", "true"]], states.seen
    entity = json.loads(node.sh(f"mosquitto_sub -p {port} -t 'homeassistant/binary_sensor/+/config' -C 1"))
    same(entity["device_class"], "heat")

    def becomes(celsius, is_on):
        board.set_temperature(celsius)
        eventually(lambda: board.is_relay_on() == is_on)

    becomes(22, False)
    node.sh("aether automaton set thermostat target=25")
    eventually(board.is_relay_on)
    eventually(lambda: "values" in bench.shell("files list sys.automaton"))

    print("      without the daemon, without the sensor, after a power cut", flush=True)
    node.kill()
    becomes(26, False)
    becomes(22, True)
    becomes(None, False)
    becomes(22, True)
    board.power_cut()
    same(board.is_relay_on(), False)
    # 22 degrees are too cold only for the target that was set.
    eventually(board.is_relay_on)
    node.start()
    before = bench.online()

    print("      with firmware for another board, and with firmware that hangs", flush=True)
    code, output, levels = bench.update(bench.hanging_release("8.0.0", "another"))
    assert code != 0 and f"its board is {kind.name}, and the image is for another" in output, output
    code, output, more = bench.update(bench.hanging_release("8.1.0", ""))
    assert code != 0 and "not for this board" in output, output
    assert all(levels + more) and bench.status()["instance"] == before["instance"]
    code, output, levels = bench.update(bench.hanging_release("9.0.0", kind.name))
    assert code != 0 and "started but not confirmed" in output, output
    eventually(board.is_relay_on)
    assert re.fullmatch("1*0+1*", "".join(str(int(level)) for level in levels)), levels
    same(bench.online()["firmware"]["version"], before["firmware"]["version"])
    assert "target: 25" in node.sh("aether automaton state thermostat")
    same(board.faults(), [])


PROBE = """(module
  (import "env" "printf" (func $printf (param i32 i32) (result i32)))
  (import "env" "delay" (func $delay (param i32) (result i32)))
  (import "env" "sensor_read" (func $sensor (param i32) (result i32)))
  (import "env" "adc_read_mv" (func $millivolts (param i32) (result i32)))
  (import "env" "i2c_read_reg" (func $i2c (param i32 i32 i32 i32 i32) (result i32)))
  (import "env" "gpio_configure" (func $configure (param i32 i32) (result i32)))
  (import "env" "pwm_set" (func $pwm (param i32 i32 i32) (result i32)))
  (import "env" "input_poll_event" (func $event (param i32) (result i32)))
  (import "env" "display_clear" (func $clear (param i32) (result i32)))
  (import "env" "display_rect" (func $rect (param i32 i32 i32 i32 i32) (result i32)))
  (memory (export "memory") 1)
  (data (i32.const 16) "probe %%d %%d %%d %%x %%d %%d\\n\\00") (data (i32.const 64) "button %%d %%d\\n\\00")
  (func (export "main") (result i32)
    (drop (call $event (i32.const 256)))
    (drop (call $clear (i32.const 0x001F)))
    (drop (call $rect (i32.const 10) (i32.const 20) (i32.const 30) (i32.const 40) (i32.const 0xF800)))
    (i32.store (i32.const 128) (call $sensor (i32.const 13)))
    (i32.store (i32.const 132) (call $millivolts (i32.const 0)))
    (i32.store (i32.const 136) (call $i2c (i32.const 0) (i32.const 0x76) (i32.const 0xD0) (i32.const 140) (i32.const 1)))
    (i32.store (i32.const 144) (call $configure (i32.const %d) (i32.const 2)))
    (i32.store (i32.const 148) (call $pwm (i32.const 0) (i32.const 1000) (i32.const 25)))
    (drop (call $printf (i32.const 16) (i32.const 128)))
    (loop $ever
      (if (call $event (i32.const 256)) (then (drop (call $printf (i32.const 64) (i32.const 256)))))
      (drop (call $delay (i32.const 100000)))
      (br $ever))
    (i32.const 0)))"""


def app(node, name, text, capabilities, **spec):
    source = {"data": base64.b64encode(wasmtime.wat2wasm(text)).decode()}
    node.apply("App", name, wait=None, device={"name": "heater-1"}, source=source, capabilities=capabilities, **spec)


def use_the_hardware(node, kind):
    bench = Bench(node, kind)
    display = "--set display=st7735,17,20,21" if kind is Pico else ""
    bench.start(f"--link serial --set sensors=bme280 --set buttons=,{kind.button} {display}")
    board = bench.board
    same(set(re.findall(r": (\w+)", bench.shell(f"board test {kind.free_pin}"))), {"ok"})
    board.set_temperature(18)
    board.press(False)
    same(bench.shell("i2c transfer 0x76 d0 1"), "60")
    node.refuses("aether device shell heater-1 i2c transfer 0x77 d0 1 >&2", "nothing answers at 0x77")
    if kind.select_pin:
        # The identifier of a flash chip.
        same(bench.shell(f"spi transfer {kind.select_pin} 9f0000")[2:], "c228")
    # Renode has no pull resistors for the STM32, and for the nRF52840 only on a pin that was never an output.
    for pin in {NRF52840DK: [35], Pico: [7], NucleoH753ZI: []}[kind]:
        for mode, level in [("input_pullup", "1"), ("input_pulldown", "0")]:
            bench.shell(f"pins mode {pin} {mode}")
            same(bench.shell(f"pins read {pin}"), level)

    # Renode's nRF52840 asks for each byte separately, which these models cannot answer.
    if kind is NucleoH753ZI:
        assert "clock: 400 MHz from the debug probe's clock" in bench.shell("board info")
        for model, setting, address in [("I2C.SHT45", "sht4x", 0x44), ("Sensors.TMP108", "tmp102", 0x48)]:
            board.run(f"{board.plug(model, address)} Temperature -7")
            bench.shell("settings set sensors " + setting)
            assert abs(int(bench.shell("pins sensor 13")) + 7000) < 20, setting
        bench.shell("settings set sensors bme280")

    # An app with 64 KiB of memory runs beside an automaton with scripts, and cannot have its pin.
    manifest = Path(PROJECT, "Examples/devices/thermostat.yaml").read_text().partition("---")[0]
    node.sh("aether apply -f -", manifest.replace("pin: 15", f"pin: {kind.relay_pin}"))
    eventually(board.is_relay_on)
    app(node, "probe", PROBE % kind.relay_pin, ["sensor.read", "adc", "i2c", "gpio.write", "pwm", "input.read", "display.write"])
    celsius, millivolts, rest = eventually(lambda: re.search(r"probe (\d+) (\d+) (.*)", bench.log())).groups()
    assert abs(int(celsius) - 18000) < 20 and abs(int(millivolts) - 1650) < 5, (celsius, millivolts)
    same(rest, "1 60 -16 0")
    hertz, duty = board.pulses()
    assert abs(hertz - 1000) < 1 and abs(duty - 0.25) < 0.001, (hertz, duty)
    for is_pressed in [True, False]:
        board.press(is_pressed)
        eventually(lambda is_pressed=is_pressed: f"button 1 {int(is_pressed)}" in bench.log())
    if display:
        # The model looks at the panel from the other side.
        pixels = [0xF800 if 10 <= x < 40 and 20 <= y < 60 else 0x001F for y in range(128) for x in range(160)]
        eventually(lambda: board.picture() == struct.pack(">20480H", *reversed(pixels)).hex())
    same(bench.status()["healthy"], True)
    print("      " + bench.shell("board info").replace("\n", "; "), bench.shell("sys info").splitlines()[-2:], flush=True)
    same(board.faults(), [])
    return bench


def survive_crashes_and_an_update(bench):
    for how in ["fault", "hang"]:
        before = bench.status()["instance"]
        shell = bench.node.spawn(f"aether device shell heater-1 board crash {how} 2>/dev/null")
        bench.online(besides=before)
        shell.kill()
        # Renode's STM32 lacks the register that tells of a reset by the watchdog.
        cause = "fault at" if how == "fault" else "none" if bench.kind is NucleoH753ZI else "watchdog"
        assert "last crash: " + cause in bench.shell("board info")
    bench.shell("settings set ota.confirm 1s")
    code, output, _ = bench.update(bench.sign(f"{BUILT}/{bench.kind.name}/application.bin", "2.0.0"))
    assert (code, bench.status()["firmware"]["version"]) == (0, "2.0.0"), output
    eventually(bench.board.is_relay_on)


@scenario
def the_guide_on_an_nrf52840dk(node):
    follow_the_guide(node, NRF52840DK)


@scenario
def the_guide_on_a_nucleo(node):
    follow_the_guide(node, NucleoH753ZI)


@scenario
def the_guide_on_a_pico(node):
    follow_the_guide(node, Pico)


@scenario
def the_hardware_of_an_nrf52840dk(node):
    survive_crashes_and_an_update(use_the_hardware(node, NRF52840DK))


@scenario
def the_hardware_of_a_nucleo(node):
    survive_crashes_and_an_update(use_the_hardware(node, NucleoH753ZI))


@scenario
def the_hardware_of_a_pico(node):
    use_the_hardware(node, Pico)


def shows_prompt(console):
    """Presses Enter, which a board ignores while it starts."""
    os.write(console.line, b"\r")
    while select.select([console.line], [], [], 1)[0]:
        console.text += os.read(console.line, 4096).decode(errors="replace")
    return "aether> " in console.text


def scan_the_bus(node, kind):
    """This uses the console, because Renode's controllers report no NACK, and the daemon would not wait for all the timeouts."""
    os.mkdir(node.folder + "/drive")
    node.sh(f"aether device image {kind.name} drive --firmware {BUILT} --no-enrol")
    (file,) = Path(node.folder, "drive").iterdir()
    port = Path(node.folder, "port")
    board = kind(node, file, port)
    eventually(port.exists)
    console = Console(port, PATIENCE)
    eventually(lambda: shows_prompt(console))
    board.set_temperature(18)
    board.plug_in_silent_sht4x()
    assert "nothing answers at 0x44" in console.run("i2c transfer 0x44 - 1")
    same(console.run("i2c scan").split(), ["0x44", "0x76"])
    # The controller gets its pins back after the probes.
    same(console.run("i2c transfer 0x76 d0 1"), "60")
    same(board.faults(), [])


@scenario
def a_scan_on_an_nrf52840dk_finds_a_chip_that_refuses_reads(node):
    scan_the_bus(node, NRF52840DK)


@scenario
def a_scan_on_a_nucleo_finds_a_chip_that_refuses_reads(node):
    scan_the_bus(node, NucleoH753ZI)


@scenario
def a_scan_on_a_pico_finds_a_chip_that_refuses_reads(node):
    scan_the_bus(node, Pico)


@scenario
def a_nucleo_with_one_half_of_release_0_2_0(node):
    """The bootloader of that release starts today's image at 400 MHz, and today's bootloader starts its image."""
    name = NucleoH753ZI.name
    released = node.sh(f"BOARD={name} {PROJECT}/scripts/testing/released-firmware")
    today = f"{BUILT}/{name}"
    for index, (bootloader, application) in enumerate([(released, today), (today, released)]):
        folder = Path(node.folder, f"firmware-{index}")
        folder.mkdir()
        shutil.copy(bootloader + "/bootloader.bin", folder)
        shutil.copy(application + "/application.bin", folder)
        node.sh(f"aether device image {name} {folder}/first.bin --firmware {folder} --no-enrol")
        board = NucleoH753ZI(node, folder / "first.bin", folder / "port")
        console = Console(folder / "port", PATIENCE)
        console.expect("cause: power")
        same("clock: 400 MHz" in console.run("board info"), application == today)
        same(set(re.findall(r": (\w+)", console.run("board test"))), {"ok"})
        board.run("pause")


@scenario
def flashing_a_pico_whose_port_vanishes(node):
    bench = Bench(node, Pico)
    node.sh(f"aether device image pico . --firmware {BUILT} --no-enrol")
    port = Path(node.folder, "port")
    board = Pico(node, "pico.uf2", port)
    eventually(port.exists)
    image = bench.sign(f"{BUILT}/pico/application.bin", "2.0.0")
    command = f"aether device flash port {image} --no-enrol --timeout {PATIENCE}s"
    process = node.spawn(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    eventually(lambda: process.poll() is not None)
    output = process.stdout.read()
    assert process.returncode == 0 and output.endswith("The board runs 2.0.0.\n"), output
    same(board.count_usb_connections(), 2)
    same(board.faults(), [])


@scenario
def the_file_for_a_pico2(node):
    """No emulator runs it, so its blocks are compared with what the boot ROM of the RP2350 accepts."""
    image = f"aether device image pico2 . --firmware {BUILT} --no-enrol"
    node.refuses(f"{image} --set ip=192.168.1.50/24", "--set ip needs firmware that is built with the feature wifi")
    node.sh(image)
    blocks = list(struct.iter_unpack("<8I476xI", Path(node.folder, "pico2.uf2").read_bytes()))
    addresses = [block[3] for block in blocks]
    for number, (block, address) in enumerate(zip(blocks, addresses)):
        # Magic, the flag for a family, address, size, number, count, the family "RP2350, Arm, secure", and magic.
        same(block, (0x0A324655, 0x9E5D5157, 0x2000, address, 256, number, len(blocks), 0xE48BFF59, 0x0AB16F30))
    same(addresses[0], 0x10000000)
    same(addresses, sorted(set(addresses)))
    assert all(address % 256 == 0 and address < 0x10400000 for address in addresses)


@scenario
def every_host_function_on_a_cortex_m0(node):
    bench = Bench(node, Pico)
    bench.start()
    host_functions.compare(bench.fleet, "heater-1", eventually, has_screen=False)
    same(bench.board.faults(), [])


@scenario
def the_ethernet_of_a_nucleo(node):
    node.sh("ip tuntap add mode tap nucleo && ip address add 10.9.0.1/24 dev nucleo && ip link set nucleo up")
    write(node.folder + "/dhcp.conf", f"interface nucleo\nstart 10.9.0.2\nend 10.9.0.2\noption subnet 255.255.255.0\nlease_file {node.folder}/leases\n")
    node.spawn("busybox udhcpd -f dhcp.conf >>log 2>&1")
    port = free_port()
    bench = Bench(node, type("Connected", (NucleoH753ZI,), {"network": "nucleo"}), devices={"udp": f"10.9.0.1:{port}"})
    same(bench.start(f"--link udp --set secret.http={TOKEN}")["transport"], "udp")
    request = f"curl -sSf -H 'Authorization: Bearer {TOKEN}' http://10.9.0.2:8080"
    same(json.loads(node.sh(request + "/api/v1/info"))["chip"], "nucleo-h753zi")
    module = build_gateway(node, [])
    node.sh(f"{request}/api/apps/install --data-binary @{module} && {request}/api/v1/apps/stop?name=gateway -d ''")
    bench.shell("settings delete secret.http")
    bench.shell("app start gateway")
    eventually(lambda: "gateway listens: 0" in bench.log())
    echoes(("10.9.0.2", 8080), 50_000)


if __name__ == "__main__":
    main()
