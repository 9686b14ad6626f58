"""AuraeScript: scripts in the style of Aurae's, on Deno."""

import json
import os
import re
import signal
import subprocess
import sys

from aurae_suite import certificates
from node import (
    PATIENCE,
    PROGRAMS,
    PROJECT,
    Node,
    free_port,
    main,
    read,
    same,
    scenario,
    write,
)
from voting import approve, cell, found, held

IMPORTS = "".join(
    f'import * as {name} from "../auraescript/gen/{name}.ts";\n'
    for name in ["aurae", "cells", "cri", "discovery", "grpc_health", "observe", "vms"]
)
SHOW = """
const show = (value: unknown) => console.log(JSON.stringify(value));
async function failure(action: () => unknown) {
  try { await action(); } catch (error) { return show([error.code ?? error.name, error.message]); }
  show("no failure");
}
"""


def prepare(node: Node) -> None:
    node.sh(f"mkdir tmp bin; ln -s {os.path.dirname(sys.executable)}/deno bin; ln -s {PROGRAMS}/aether bin/auraescript")
    path = f"{node.folder}/bin:{node.environment['PATH']}"
    node.environment |= {"HOME": node.folder, "TMPDIR": node.folder + "/tmp", "NO_COLOR": "1", "PATH": path}


def start(node: Node) -> None:
    prepare(node)
    node.start()
    node.sh(f"aether user add nova --role admin; aether pki issue nova --aurae --to .aurae --socket {node.root}/run/aurae.sock")


def run(node: Node, text: str, prefix: str = "") -> list[object]:
    """What the script shows."""
    write(node.folder + "/script.ts", IMPORTS + SHOW + text)
    return [json.loads(line) for line in node.sh(f"{prefix} aether aurae script script.ts").splitlines()]


def failed(shown: object, code: str, text: str) -> None:
    assert isinstance(shown, list) and shown[0] == code and text in shown[1], shown


@scenario
def stop_waits_for_approval(node: Node) -> None:
    start(node)
    found(node)
    approve(node, held(node, "aether apply -f -", cell("shop", "sleep 991", "swarm/s")))
    node.sh("aether wait process shop/main")
    pid = node.get("process shop/main")["status"]["pid"]
    [shown] = run(node, 'await failure(() => new cells.CellServiceClient().stop({ cellName: "shop", executableName: "main" }));')
    failed(shown, "FAILED_PRECONDITION", "waits for a quorum")
    assert os.path.exists(f"/proc/{pid}")


@scenario
def every_service(node: Node) -> None:
    start(node)
    shown = run(
        node,
        """
        const client = await aurae.createClient();
        const service = new cells.CellServiceClient(client);
        const cell = cells.Cell.fromPartial({ name: "a", cpu: { weight: 7, max: 0 }, memory: { max: 2 ** 33 } });
        show(await service.allocate(<cells.CellServiceAllocateRequest>{ cell }));
        await Promise.all(["b", "c"].map((name) => service.allocate({ cell: { name: "a/" + name } })));
        const listed = await service.list({});
        show(listed);
        show(cells.CellServiceListResponse.fromJSON(listed).cells[0].cell);

        const command = "echo grüß >&2; echo dich >&2";
        const { pid } = await service.start({ cell_name: "a", executable: { name: "x", command } });
        const request = { processId: pid, channelType: "LOG_CHANNEL_TYPE_STDERR" };
        const lines = [];
        for await (const { item } of await new observe.ObserveServiceClient(client).getSubProcessStream(request)) {
          if (lines.push(item.line) == 2) await service.stop({ cellName: "a", executableName: "x" });
        }
        show(lines);
        show(await service.free({ cellName: "a" }));
        await failure(() => service.free({ cellName: "a" }));

        const health = new grpc_health.HealthClient();
        for await (const response of await health.watch({ service: "runtime.v1.RuntimeService" })) {
          show(response);
          break;
        }
        show((await new discovery.DiscoveryServiceClient().discover({})).healthy);
        show(await new vms.VmServiceClient(client).list({}));

        const runtime = new cri.RuntimeServiceClient(client);
        const namespaceOptions = { network: cri.NamespaceMode.NODE };
        const config = { metadata: { name: "p" }, labels: { a: "1", b: "" }, linux: { securityContext: { namespaceOptions } } };
        const pod = await runtime.runPodSandbox({ config: cri.PodSandboxConfig.fromPartial(config) });
        const { status } = await runtime.podSandboxStatus(pod);
        show([status.labels, status.linux.namespaces.options.network]);
        await runtime.removePodSandbox(pod);
        """,
    )
    cell = {"name": "a", "cpu": {"weight": "7", "max": "0"}, "memory": {"max": str(2**33)}}
    children = [{"cell": {"name": name}} for name in ["a/b", "a/c"]]
    numbers = {"cpu": {"weight": 7, "max": 0}, "memory": {"max": 2**33}, "isolateProcess": False, "isolateNetwork": False}
    same(
        shown,
        [
            {"cellName": "a", "cgroupV2": True},
            {"cells": [{"cell": cell, "children": children}]},
            cell | numbers,
            ["grüß", "dich"],
            {},
            ["NOT_FOUND", "Free: NOT_FOUND: cell 'a' not found"],
            {"status": "SERVING"},
            True,
            {},
            [{"a": "1", "b": ""}, "NODE"],
        ],
    )

    example = re.search(r"```ts\n(.*?)```", read(PROJECT + "/docs/reference/aurae.md"), re.DOTALL)
    assert example
    write(node.folder + "/demo.ts", example[1])
    same(node.sh("chmod +x demo.ts; ./demo.ts"), "hello")
    same((node.get("cells")["items"], os.listdir(node.folder + "/tmp")), ([], []))

    # A script that waits for a stream does not outlive a killed `aether`.
    watch = "for await (const { status } of await new grpc_health.HealthClient().watch({})) console.log(status);"
    write(node.folder + "/watch.ts", IMPORTS + watch)
    watching = node.spawn("auraescript watch.ts", stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    same(watching.stdout.readline(), "SERVING\n")
    watching.kill()
    assert "Error" in watching.communicate(timeout=PATIENCE)[1]


@scenario
def messages(node: Node) -> None:
    prepare(node)
    shown = run(
        node,
        """
        show(vms.RootDrive.fromPartial({ imagePath: "x", other: 1 }));
        show(cri.LinuxSandboxSecurityContext.toJSON({ supplementalGroups: [-1, "9223372036854775807", 0n], privileged: false }));
        show(cri.ExecSyncResponse.toJSON({ stdout: Uint8Array.of(0, 255), exitCode: -3 }));
        show([observe.workloadTypeFromJSON("WORKLOAD_TYPE_VM"), observe.workloadTypeToJSON(1), observe.workloadTypeFromJSON("x")]);
        const service = new cells.CellServiceClient();
        await failure(() => service.allocate({ cell: { nam: "a" } }));
        await failure(() => service.allocate({ cell: { cpu: { weight: -1 } } }));
        await failure(() => service.allocate({ cell: { cpu: { max: 0.5 } } }));
        await failure(() => service.allocate({ cell: "a" }));
        await failure(() => new observe.ObserveServiceClient().getSubProcessStream({ channelType: "OUT" }));
        await failure(() => new cells.CellServiceClient(5).list({}));
        """,
    )
    same(
        shown[:4],
        [
            {"imagePath": "x", "readOnly": False},
            {"supplementalGroups": ["-1", str(2**63 - 1), "0"]},
            {"stdout": "AP8=", "exitCode": -3},
            [3, "WORKLOAD_TYPE_CELL", -1],
        ],
    )
    failed(shown[4], "TypeError", "request.cell.nam is unknown; accepted: name, cpu")
    failed(shown[5], "TypeError", "request.cell.cpu.weight is -1; accepted: an integer from 0")
    failed(shown[6], "TypeError", "request.cell.cpu.max is 0.5")
    failed(shown[7], "TypeError", 'request.cell is "a"; accepted: an object')
    failed(shown[8], "TypeError", "accepted: LOG_CHANNEL_TYPE_UNSPECIFIED, LOG_CHANNEL_TYPE_STDOUT")
    failed(shown[9], "Error", "client is 5; accepted: the result of `await createClient()`")


@scenario
def configurations(node: Node) -> None:
    prepare(node)
    certificates(node)
    address = f"127.0.0.1:{free_port()}"
    node.start(aurae={"listen": [address, node.folder + "/a.sock"], "pki": node.folder + "/pki"})
    node.sh("aether user add ci; aether pki issue ci --aurae --to ci; mkdir -p .aurae etc/aurae")
    write(node.folder + "/.aurae/config", "[auth]\nca_crt = 'x'\n")
    write(node.folder + "/secret", "# first\npassword = hunter2 hunter2\n")
    write(
        node.folder + "/etc/aurae/config",
        f"""# As Aurae installs it.
        [auth]
        ca_crt = "~/pki/ca.crt"
        client_crt = '~/pki/_signed.client.nova.crt' # literal
        client_key = "{node.folder}/pki/client.nova.key"
        [system]
        socket = "{address}"
        """,
    )
    private = "unshare --mount sh -ec 'mount -t overlay -o lowerdir=etc:/etc none /etc; exec \"$@\" 2>errors' -"
    shown = run(
        node,
        """
        const nova = { ca_crt: "pki/ca.crt", client_crt: "pki/_signed.client.nova.crt", client_key: "pki/client.nova.key" };
        const allocate = async (name: string, options?: object) =>
          new cells.CellServiceClient(await aurae.createClient(options)).allocate({ cell: { name } });
        await allocate("default");
        await allocate("path", { path: "etc/aurae/config" });
        await allocate("socket", { kind: "opts", ...nova, socket: "a.sock" });
        await failure(() => allocate("x", { ...nova, client_crt: "ci/_signed.client.ci.crt", client_key: "ci/client.ci.key", socket: "a.sock" }));
        await failure(() => aurae.createClient({ ...nova, ca_crt: "ci/ca.crt", socket: "a.sock" }));
        await failure(() => aurae.createClient({ ...nova, socket: "none.sock" }));
        await failure(() => aurae.createClient({ ...nova, client_key: "none.key", socket: "a.sock" }));
        await failure(() => aurae.createClient(nova));
        await failure(() => aurae.createClient({ kind: "other" }));
        await failure(() => aurae.createClient({ path: "secret" }));
        """,
        private,
    )
    same([item["metadata"]["name"] for item in node.get("cells")["items"]], ["default", "path", "socket"])
    assert ".aurae/config: auth.client_crt is missing" in read(node.folder + "/errors")
    failed(shown[0], "PERMISSION_DENIED", "administrators")
    failed(shown[1], "UNAVAILABLE", "certificate")
    failed(shown[2], "UNAVAILABLE", "cannot connect to unix:none.sock")
    failed(shown[3], "Error", "none.key")
    failed(shown[4], "Error", "socket is missing")
    failed(shown[5], "Error", "accepted: default, path, opts")
    same(shown[6], ["Error", "createClient: secret:2: not valid TOML"])
    empty = "unshare --mount sh -ec 'mount -t tmpfs none /etc; mount -t tmpfs none /var/lib; exec \"$@\"' -"
    failed(run(node, "await failure(aurae.createClient);", empty)[0], "Error", "aether pki issue")


@scenario
def imports_resolve_wherever_the_script_is(node: Node) -> None:
    prepare(node)
    folder = node.folder + "/ü #1 %41 [x]"
    os.makedirs(folder + "/lib/deep")
    os.makedirs(folder + "/auraescript/gen")
    write(folder + "/auraescript/gen/cells.ts", "throw new Error('these need the engine of Aurae');")
    write(folder + "/name.json", '"json"')
    write(folder + "/lib/deep/two words.js", "export * from '../../elsewhere/auraescript/gen/vms.ts';")
    write(
        folder + "/main.ts",
        """#!/usr/bin/env auraescript
        // Aurae's own form: "a comment with 'quotes.
        import { createClient } from "../../auraescript/aurae.ts";
        import { Cell, CellServiceListRequest } from './auraescript/gen/cells.ts';
        import { protobufPackage } from "./lib/deep/two words.js";
        import name from "./name.json" with { type: "json" };
        const { HealthClient } = await import("/opt/aurae/auraescript/gen/grpc_health.ts");
        console.log(typeof createClient, Cell.fromPartial({ name }).name, protobufPackage, HealthClient.name, ...Deno.args);
        """,
    )
    node.sh(f"chmod +x '{folder}/main.ts'; ln -s '{folder}/main.ts' bin/linked")
    same(node.sh("linked --help -x"), "function json aurae.vms.v0 HealthClient --help -x")


@scenario
def scripts_have_no_permissions(node: Node) -> None:
    prepare(node)
    shown = run(
        node,
        f"""
        await failure(() => Deno.readTextFile("script.ts"));
        await failure(() => Deno.writeTextFile("written", ""));
        await failure(() => fetch("http://127.0.0.1:{node.port}"));
        await failure(() => Deno.env.get("HOME"));
        await failure(() => new Deno.Command("true").output());
        """,
    )
    same(len(shown), 5)
    for item in shown:
        failed(item, "NotCapable", "Requires")
    write(node.folder + "/remote.ts", f'import "http://127.0.0.1:{node.port}/x.ts";')
    node.refuses("auraescript remote.ts", "Requires import access")


@scenario
def exit_statuses_and_signals(node: Node) -> None:
    prepare(node)
    write(node.folder + "/throws.ts", "\nthrow new Error('boom' as string);")
    node.refuses("auraescript throws.ts", "throws.ts:2")
    write(node.folder + "/exits.ts", "Deno.exit(42);")
    node.sh("auraescript exits.ts", status=42)
    node.refuses("auraescript", "FILE is missing")
    node.refuses("auraescript none.ts", "none.ts is not a file")
    node.refuses("aether --owner ada aurae script exits.ts", "--owner does not apply")
    node.refuses(f"PATH=/none {PROGRAMS}/aether aurae script exits.ts", "pipx install deno")
    write(node.folder + "/waits.ts", "console.log(Deno.pid); setTimeout(() => {}, 120_000);")
    waiting = node.spawn("auraescript waits.ts", stdout=subprocess.PIPE)
    deno = int(waiting.stdout.readline())
    waiting.terminate()
    same(waiting.wait(PATIENCE), 128 + signal.SIGTERM)
    same((os.path.exists(f"/proc/{deno}"), os.listdir(node.folder + "/tmp")), (False, []))


main()
